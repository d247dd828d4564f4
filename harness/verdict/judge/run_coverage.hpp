// The check `coverage` of a run: whether its faults and operations could have revealed a
// violation. Pure.
#pragma once

#include <vector>

#include "harness/verdict/judge/judge.hpp"

namespace squall::harness {

[[nodiscard]] std::vector<checker::Check> run_coverage(const Evidence& evidence);

}  // namespace squall::harness
