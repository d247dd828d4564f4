// The files that make up a program under test, so that its versions can be told apart.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"

namespace squall::harness::experiment {

/// Returns the files that a command line names, also behind an interpreter, after `=` or inside
/// `sh -c`, and the scripts and programs that those scripts name or import from their directory.
/// Relative names are looked up in the working directory and in `folder`.
[[nodiscard]] std::vector<std::filesystem::path> files_of_command(
    const std::vector<std::string>& words, const std::filesystem::path& folder);

/// Returns the files of the node's command, the program first. For a service, placeholders are
/// expanded, and the files of its client program and its hooks follow.
[[nodiscard]] std::vector<std::filesystem::path> program_files(const Plan& plan);

}  // namespace squall::harness::experiment
