// Packs a run into one archive for an upstream bug report: an issue text, the reports, the logs,
// and all files that a replay needs apart from Squall and installed programs.
#pragma once

#include <string>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::experiment {

/// Writes a gzipped tar file for the run in `results.directory`, and returns the list of its
/// contents. Runs tar, and so needs a reaper. Throws Failure and UsageError.
[[nodiscard]] std::string write_bundle(const Results& results, const std::string& archive);

}  // namespace squall::harness::experiment
