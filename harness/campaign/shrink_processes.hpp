// Shrinks a run on real processes: carries out side by side what shrink::Search asks for, each run
// in a directory of its own.
#pragma once

#include "harness/campaign/failed_run.hpp"
#include "harness/campaign/shrink_run.hpp"

namespace squall::harness::campaign {

/// As shrink_run. Under a reaper only.
[[nodiscard]] int shrink_on_processes(const FailedRun& run, const ShrinkOptions& options);

}  // namespace squall::harness::campaign
