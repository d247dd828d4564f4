// Applies --ignore-check to the results of a finished run.
#pragma once

#include <span>
#include <string>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::experiment {

/// Updates the verdict and its reasons. If they change, the cause must be named again.
void exclude_from_verdict(std::span<const std::string> names, Results& results);

}  // namespace squall::harness::experiment
