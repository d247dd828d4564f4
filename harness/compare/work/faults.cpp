#include "harness/compare/work/faults.hpp"

#include <algorithm>
#include <utility>

#include "harness/experiment/plan_check.hpp"
#include "harness/systems/system.hpp"
#include "harness/tier.hpp"

namespace squall::harness::compare::work {

std::optional<std::vector<std::string>> chosen_faults(const CompareOptions& options) {
    if (options.faults.empty() || options.described()) {
        return std::nullopt;
    }
    constexpr std::uint32_t usual_nodes = 5;
    const experiment::PlanSource flags;
    return experiment::read_fault_classes(flags,
                                          options.faults,
                                          experiment::require_system(flags, options.system),
                                          options.simulates() ? Tier::simulation : Tier::processes,
                                          usual_nodes);
}

void keep_to_faults(const std::optional<std::vector<std::string>>& classes, bool real, Plan& plan) {
    if (!classes) {
        return;
    }
    // What a drawn plan has to reach stays as it was drawn.
    std::vector<std::string> required = std::exchange(plan.fault_classes, *classes);
    const systems::System& system =
        experiment::require_system(experiment::PlanSource(), plan.system);
    const std::vector<std::string> possible = experiment::possible_fault_classes(
        system, real ? Tier::processes : Tier::simulation, plan.nodes);
    std::erase_if(plan.fault_classes, [&](const std::string& name) {
        return std::ranges::find(possible, name) == possible.end();
    });
    materialise_faults(plan, real ? Tier::processes : Tier::simulation);
    plan.fault_classes = std::move(required);
}

}  // namespace squall::harness::compare::work
