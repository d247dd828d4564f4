// Files that the user names: read in bounds, and whatever is wrong with them is a UsageError that
// names the file, the line or field, and what to do.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

/// A whole text file.
[[nodiscard]] std::string read_document(const std::string& path, std::size_t bytes_max);

/// Warnings go to stderr. Also refuses what no recorder writes: a client with two operations open,
/// a completion of what did not begin.
[[nodiscard]] std::vector<history::Event> read_history(const std::string& path);

[[nodiscard]] Plan read_plan(const std::string& path);  ///< Or the plan that a report.html has.

[[nodiscard]] Results read_results(const std::string& path, const Plan& plan);

}  // namespace squall::harness::experiment
