// Which version of somebody's program a run tests, so that results of different builds can be told
// apart.
#pragma once

#include <optional>
#include <string>

#include "harness/run/plan/plan.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::experiment {

struct TestedSystem {
    std::optional<Tested> tested;  ///< Nothing: Squall's own nodes, or nobody can tell.
    std::string problem;           ///< Why a command that was to tell did not.
};

/// Returns the library and its version as the plan's host or shipped service names them, or an
/// empty string.
[[nodiscard]] std::string library_of(const Plan& plan);

/// The first line with a number that the program's own command says; else the commit of the
/// checkout in which the program is tracked or ignored; else a hash of it. `directory` takes a
/// temporary file. Under a reaper only.
[[nodiscard]] TestedSystem find_tested_system(const Plan& plan, const std::string& directory);

/// The line that tells a version; empty: there is none.
[[nodiscard]] std::string version_line(const std::string& output);

}  // namespace squall::harness::experiment
