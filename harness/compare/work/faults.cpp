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
    return experiment::read_fault_classes(experiment::PlanSource(),
                                          options.faults,
                                          Plan(),
                                          options.simulates() ? Tier::simulation : Tier::processes);
}

void keep_to_faults(const std::optional<std::vector<std::string>>& classes, bool real, Plan& plan) {
    if (!classes) {
        return;
    }
    // What a drawn plan has to reach stays as it was drawn.
    std::vector<std::string> required = std::exchange(plan.fault_classes, *classes);
    const std::vector<std::string> possible =
        experiment::possible_fault_classes(plan, real ? Tier::processes : Tier::simulation);
    std::erase_if(plan.fault_classes, [&](const std::string& name) {
        return std::ranges::find(possible, name) == possible.end();
    });
    if (std::ranges::count(plan.fault_classes, "clock") > 0) {
        plan.lease = {};  // It is unsafe beyond the agreed drift.
    }
    materialise_faults(plan, real ? Tier::processes : Tier::simulation);
    plan.fault_classes = std::move(required);
}

void add_disk_faults(Plan& plan) {
    // One other class is kept, so that a short run has room for the disk faults.
    std::vector<std::string> classes{"power", "disk"};
    if (!plan.fault_classes.empty() &&
        std::ranges::count(classes, plan.fault_classes.front()) == 0) {
        classes.push_back(plan.fault_classes.front());
    }
    keep_to_faults(classes, true, plan);
    std::erase_if(plan.fault_classes,
                  [&](const std::string& name) { return std::ranges::count(classes, name) == 0; });
}

}  // namespace squall::harness::compare::work
