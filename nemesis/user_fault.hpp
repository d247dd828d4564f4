// Fault classes that a service definition adds. Their names have a prefix, so that they never
// collide with a class of a later version.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nemesis/fault_class.hpp"

namespace squall::nemesis {

inline constexpr std::string_view user_prefix = "user:";

/// Returns "user:compact n1".
[[nodiscard]] std::string describe(const HookFault& fault);

struct UserFaultSpec {
    std::string name;                        ///< With the prefix.
    std::vector<std::string> shapes{"one"};  ///< As choose_targets knows them.
    Duration duration{};                     ///< Zero: drawn, as for a pause.
    bool usual = true;                       ///< Part of `--faults all`.
};

class UserFault final : public FaultClass {
  public:
    explicit UserFault(UserFaultSpec spec) : spec_(std::move(spec)) {}

    [[nodiscard]] std::string_view name() const override { return spec_.name; }

    [[nodiscard]] std::string_view description() const override {
        return "runs the hooks of a fault that the service defines";
    }

    [[nodiscard]] Needs needs() const override { return {.abilities = {Ability::definition}}; }

    [[nodiscard]] bool only_when_asked() const override { return !spec_.usual; }

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override;

    /// Depends on the entry alone, so any instance resolves the entries of every user fault.
    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override;

  private:
    UserFaultSpec spec_;
};

}  // namespace squall::nemesis
