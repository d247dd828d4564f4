// The files that make up a program under test, so that its versions can be told apart.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::experiment {

/// Returns whether the file stands for an installed interpreter, as with pyenv, rbenv and asdf.
[[nodiscard]] bool is_version_shim(const std::filesystem::path& file);

/// Returns the files that node_words names, also behind an interpreter, after `=` or inside `sh
/// -c`, and the code that those scripts name or import from their directory. For a service, the
/// files of its client program and its hooks follow. Those of a model program come last.
[[nodiscard]] std::vector<std::filesystem::path> program_files(const Plan& plan);

}  // namespace squall::harness::experiment
