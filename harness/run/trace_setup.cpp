#include "harness/run/trace_setup.hpp"

namespace squall::harness {

void set_up_for(const Plan& plan, checker::TraceChecker& checker) {
    if (plan.has(Ability::strict_traces)) {
        checker.require_strict_conventions();
    }
    checker::Variants variants;
    variants.add(plan.variants);
    checker.allow(variants);
    checker.ignore(plan.ignored_checks);
}

}  // namespace squall::harness
