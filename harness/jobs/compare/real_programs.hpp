// Chooses the programs, disk faults and budget of real pairs, by the files that a patch changes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/jobs/compare/changes.hpp"
#include "harness/jobs/compare/decider.hpp"

namespace squall::harness::compare {

/// The directory of the API's example programs in a build.
inline constexpr const char* examples_directory = "examples";

/// Returns the names of the example services if the patch changes code that only they run, and
/// otherwise none. Those that are named after a changed file come first.
[[nodiscard]] std::vector<std::string> api_programs_for(const std::vector<ChangedFile>& changes);

/// Returns the program of real pair `number`, or an empty string for raft-node. Programs that have
/// reached the change are preferred; the others get a turn each, at once if coverage has gaps. The
/// decider's tallies must use the programs' names as profiles.
[[nodiscard]] std::string next_api_program(const std::vector<std::string>& programs,
                                           const std::vector<ChangedFile>& changes,
                                           const Decider& decider,
                                           bool has_gaps,
                                           std::uint64_t number);

/// Return whether any changed code runs only in raft-node as a whole, or only in whole programs.
[[nodiscard]] bool changes_node_program(const std::vector<ChangedFile>& changes);
[[nodiscard]] bool changes_outside_core(const std::vector<ChangedFile>& changes);

/// Returns whether all changed code is outside the simulator. This only divides the budget;
/// measured coverage decides the verdict.
[[nodiscard]] bool needs_only_processes(const std::vector<ChangedFile>& changes);

/// Whether the patch changes code whose behaviour depends on a real disk.
[[nodiscard]] bool needs_disk_faults(const std::vector<ChangedFile>& changes);

}  // namespace squall::harness::compare
