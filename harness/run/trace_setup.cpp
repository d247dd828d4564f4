#include "harness/run/trace_setup.hpp"

#include <algorithm>

namespace squall::harness {

namespace {

bool damages_disk(const nemesis::PlannedFault& fault) {
    const auto* power = fault.action ? std::get_if<nemesis::PowerFault>(&*fault.action) : nullptr;
    return power != nullptr ? power->corrupts()
                            : fault.name == "corrupt" || fault.shape == "bit-flip";
}

}  // namespace

void require_conventions(const Plan& plan, checker::TraceChecker& checker) {
    if (plan.has(Ability::strict_traces)) {
        checker.require_strict_conventions();
    }
    // Simulations of our own Raft and of hosts have rules for this.
    if (plan.has(Ability::emulation) && !plan.declared_limits.log_in_memory &&
        std::ranges::none_of(plan.faults, damages_disk) &&
        std::ranges::count(plan.fault_classes, "corrupt") == 0) {
        checker.require_intact_disks();
    }
}

void set_up_for(const Plan& plan, checker::TraceChecker& checker) {
    require_conventions(plan, checker);
    checker::Variants variants;
    variants.add(plan.variants);
    checker.allow(variants);
    checker.ignore(plan.ignored_checks);
}

}  // namespace squall::harness
