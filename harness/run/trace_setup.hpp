// Tells a TraceChecker what a plan says about the traced system. Pure.
#pragma once

#include "checker/trace/trace.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// Passes on what the plan's system promises about its traces and disks.
void require_conventions(const Plan& plan, checker::TraceChecker& checker);

/// Passes on the plan's conventions, variants and ignored cases. Call it before the first record.
void set_up_for(const Plan& plan, checker::TraceChecker& checker);

}  // namespace squall::harness
