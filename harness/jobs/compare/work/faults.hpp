// `squall compare --faults`: the faults of every plan of a comparison are of these classes, instead
// of those that the search draws.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/compare/work/options.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::compare::work {

/// Nothing where the flag was not given. Throws UsageError on a fault that neither side can suffer.
[[nodiscard]] std::optional<std::vector<std::string>> chosen_faults(const CompareOptions& options);

/// Draws the plan's faults anew, of these classes only. `real`: on real processes.
void keep_to_faults(const std::optional<std::vector<std::string>>& classes, bool real, Plan& plan);

}  // namespace squall::harness::compare::work
