// The checks of a healed cluster, `progress` and `convergence`, and the circumstances that explain
// their verdicts. Pure.
#pragma once

#include <vector>

#include "harness/verdict/judge/judge.hpp"

namespace squall::harness {

[[nodiscard]] std::vector<checker::Check> recovery_checks(const Evidence& evidence);

/// Adds the load and the timeouts to the reason of the first check that they may have left
/// undecided.
void explain_slowness(const RunRecord& record,
                      const Timeouts& timeouts,
                      std::vector<checker::Check>& checks);

/// States the restarts, assumptions and extra time on which the verdict rests.
void remark_on_recovery(const RunRecord& record, Results& results);

}  // namespace squall::harness
