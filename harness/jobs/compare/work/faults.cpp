#include "harness/jobs/compare/work/faults.hpp"

#include <algorithm>
#include <utility>

#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare::work {

std::optional<std::vector<std::string>> chosen_faults(const CompareOptions& options) {
    if (options.faults.empty() || options.described()) {
        return std::nullopt;
    }
    Plan plan;
    const systems::Profile profile(
        plan, options.simulates() ? Tier::simulation : Tier::processes, experiment::this_machine());
    request::at_place("--faults", [&] {
        plan.fault_classes = request::read_fault_classes(options.faults, profile);
        request::require_fault_classes(profile);
    });
    return plan.fault_classes;
}

void keep_to_faults(const std::optional<std::vector<std::string>>& classes, bool real, Plan& plan) {
    if (!classes) {
        return;
    }
    // What a drawn plan has to reach stays as it was drawn.
    std::vector<std::string> required = std::exchange(plan.fault_classes, *classes);
    const systems::Profile profile(
        plan, real ? Tier::processes : Tier::simulation, experiment::this_machine());
    std::erase_if(plan.fault_classes,
                  [&](const std::string& name) { return !profile.is_possible(name); });
    if (std::ranges::count(plan.fault_classes, "clock") > 0) {
        plan.lease = {};  // It is unsafe beyond the agreed drift.
    }
    materialise_faults(plan, profile.tier);
    plan.fault_classes = std::move(required);
}

}  // namespace squall::harness::compare::work
