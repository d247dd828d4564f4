// Shrinks a stored run. The result replaces shrunk/ in the run's directory in one step, and the
// reports of both runs link to each other.
#pragma once

#include "harness/jobs/campaign/shrink.hpp"

namespace squall::harness::campaign {

/// Prints the result unless the options are quiet. Throws Failure.
shrink::Shrunk shrink_run(Executor& executor, const FailedRun& run, const ShrinkOptions& options);

}  // namespace squall::harness::campaign
