// Packs a run into one archive for an upstream bug report: an issue text, the reports, the logs,
// and all files that a replay needs apart from Squall and installed programs.
#pragma once

#include <atomic>
#include <string>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::experiment {

/// Writes a gzipped tar file for the run in `results.directory`, and returns the list of its
/// contents. The archive replaces an earlier one only after it was read back. Runs tar, and so
/// needs a reaper. Throws Failure, UsageError and, after a stop request, os::Interrupted.
[[nodiscard]] std::string write_bundle(const Results& results,
                                       const std::string& archive,
                                       const std::atomic<int>& stop_requests);

}  // namespace squall::harness::experiment
