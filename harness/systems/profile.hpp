// The abilities of one system on one tier, and the faults that follow from them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/systems/machine.hpp"
#include "harness/systems/system.hpp"

namespace squall::harness::systems {

/// Returns the abilities of the system's kind on this tier. They lack the tier if the kind does.
[[nodiscard]] Abilities abilities_on(const System& system, Tier tier);

/// Refers to its plan and machine, which must outlive it. An empty obstacle means none.
struct Profile {
    /// The plan must name a known system.
    Profile(const Plan& described, Tier on, const Machine& facts);

    /// Returns the first missing ability, with its remedy.
    [[nodiscard]] std::string obstacle(Abilities needs) const;
    [[nodiscard]] std::string obstacle(const nemesis::FaultClass& fault) const;

    /// Returns null for a name that is not in `fault_names`.
    [[nodiscard]] const nemesis::FaultClass* find_fault(const std::string& name) const;

    [[nodiscard]] bool is_possible(const std::string& fault) const;

    /// Returns the meaning of `all`.
    [[nodiscard]] std::vector<std::string> usual_faults() const;

    const Plan& plan;
    Tier tier;
    const Machine& machine;
    const System& system;
    Abilities abilities;
    std::vector<Addition> additions;  ///< Of two for one ability, the last one counts.
    std::map<std::string, std::string> left_out{};  ///< Fault classes, each with its obstacle.
    std::vector<std::string> fault_names;  ///< The built-in classes, then the user-defined ones.
    NamedFaultClasses faults;              ///< In the same order.
};

}  // namespace squall::harness::systems
