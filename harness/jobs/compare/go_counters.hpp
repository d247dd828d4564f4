// Reads the files that a program built with `go build -cover` writes to GOCOVERDIR, in version 1 of
// their format (Go 1.20 and later). Starting `go tool covdata` would cost more than a run.
#pragma once

#include <string_view>

#include "harness/jobs/compare/line_profile.hpp"

namespace squall::harness::compare {

/// Adds every block of a `covmeta` file, with its count in a `covcounters` file. Throws Failure if
/// either is malformed, or if they belong to different programs.
void add_go_counters(std::string_view meta, std::string_view counters, LineProfile& profile);

}  // namespace squall::harness::compare
