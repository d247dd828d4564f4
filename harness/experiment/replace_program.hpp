// Runs a stored plan on another build of the user's system: to try a fix, or because the stored
// program is gone, as the temporary builds of `squall compare` are.
#pragma once

#include "harness/experiment/make_plan.hpp"
#include "harness/plan/plan.hpp"

namespace squall::harness::experiment {

/// Applies --bin to the plan of a Maelstrom program or a host, and --system to that of a service.
/// Operations, faults, timeouts and chosen settings stay. Throws UsageError if a flag does not
/// match the plan.
void replace_program(const PlanOptions& options, Plan& plan);

}  // namespace squall::harness::experiment
