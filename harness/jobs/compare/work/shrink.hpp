// Cuts the failures of the patch down, by replaying smaller plans where they failed: in the patch's
// own simulator, or on real processes.
#pragma once

#include <chrono>
#include <string>

#include "harness/jobs/compare/work/confirm.hpp"
#include "harness/jobs/compare/work/session.hpp"
#include "harness/jobs/compare/work/sides.hpp"

namespace squall::harness::compare::work {

/// Shrinks one failure of the patch, runs the result on the base, and records both in `failure`.
/// Throws Interrupted.
void shrink_failure(CompareSession& session,
                    const SideExecutors& sides,
                    compare::KeptFailure& failure,
                    std::chrono::nanoseconds budget);

/// Those that were kept and that the verdict names, one after the other within the budget, those of
/// the simulator first. What is left goes to shrunk/ in the directory of each, as the patch and,
/// beside it, as the base runs it.
void shrink_failures(CompareSession& session,
                     const ComparedSides& sides,
                     std::chrono::nanoseconds budget);

}  // namespace squall::harness::compare::work
