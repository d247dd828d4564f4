// The coverage of a patch as plain text, for the terminal and for compare.md.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/compare/comparison.hpp"

namespace squall::harness::compare {

/// Returns one sentence, or an empty string if nothing was measured.
[[nodiscard]] std::string coverage_summary(const Comparison& comparison);

/// Returns the weaknesses that do not prevent a pass, a sentence each.
[[nodiscard]] std::vector<std::string> coverage_limits(const Coverage& coverage);

/// Returns the patch with the counts of each line and branch, of bounded size. It contains the
/// user's text unescaped. Empty if no line has to run.
[[nodiscard]] std::string annotated_patch(const Coverage& coverage);

}  // namespace squall::harness::compare
