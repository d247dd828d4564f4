// What a run adds to findings about locks: which faults were in force meanwhile, and whether the
// machine alone may have cost a client its lock.
#pragma once

#include <vector>

#include "checker/check.hpp"
#include "harness/run/record.hpp"

namespace squall::harness {

[[nodiscard]] std::vector<checker::Check> explained_by_run(std::vector<checker::Check> checks,
                                                           const RunRecord& record);

}  // namespace squall::harness
