// Completes stacks with what the tested program's files say: the lines of native addresses, and the
// text of each line.
#pragma once

#include <span>

#include "harness/run/plan/plan.hpp"
#include "harness/run/stack.hpp"

namespace squall::harness::experiment {

/// Leaves a frame as it is if its debug information or its source is missing, or if the source is
/// newer than the program.
void add_source_lines(const Plan& plan, std::span<Stack* const> stacks);

}  // namespace squall::harness::experiment
