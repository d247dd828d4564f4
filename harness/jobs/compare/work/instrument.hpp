// The steps of a grafted build that add coverage counters to it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/jobs/compare/graft.hpp"
#include "harness/jobs/compare/probes.hpp"

namespace squall::harness::compare::work {

/// Returns why a build cannot have counters, or an empty string.
[[nodiscard]] std::string obstacle_to_counters(const std::string& compiler_version, bool can_graft);

/// Before the target `assembly` is built: overwrites the patched files in `source`, and writes the
/// source of the counters into `build`.
void write_counted_sources(const compare::PatchSites& patch,
                           const std::filesystem::path& source,
                           const std::filesystem::path& build);

/// Afterwards: writes the instrumented copies of the assembly. Throws Failure.
[[nodiscard]] std::vector<compare::Probe> insert_counters(const compare::PatchSites& patch,
                                                          const compare::Graft& graft,
                                                          const std::filesystem::path& build);

}  // namespace squall::harness::compare::work
