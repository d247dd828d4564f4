// Why a cluster cannot suffer a fault, by its system, its definition, the tier and this machine.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/systems/system.hpp"
#include "harness/tier.hpp"

namespace squall::harness::experiment {

/// Returns why real processes cannot get disk faults here, or nothing.
[[nodiscard]] std::string obstacle_to_disk_faults();

class FaultObstacles {
  public:
    /// `plan` must name a known system, and outlive it.
    FaultObstacles(const Plan& plan, Tier tier);

    /// Returns the built-in classes, and then the user-defined ones.
    [[nodiscard]] const std::vector<const nemesis::FaultClass*>& classes() const {
        return classes_.all();
    }

    /// Returns null for an unknown name.
    [[nodiscard]] const nemesis::FaultClass* find(const std::string& name) const;

    /// Both return nothing if there is no obstacle. Of an entry, only restarts and hooks are
    /// judged.
    [[nodiscard]] std::string to(const nemesis::FaultClass& fault) const;
    [[nodiscard]] std::string to(const nemesis::PlannedFault& fault) const;

  private:
    [[nodiscard]] std::string to_members(std::string_view name) const;

    const Plan& plan_;
    Tier tier_;
    const systems::System& system_;
    NamedFaultClasses classes_;
    bool members_;
    bool transfers_;
};

}  // namespace squall::harness::experiment
