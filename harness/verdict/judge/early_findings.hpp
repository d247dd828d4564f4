// What becomes of findings of a run that were made before its end: the judgement of the whole run
// decides, and says so where it does not agree.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"

namespace squall::harness {

/// What the nodes did wrong so far, of checks that do not need the history: breaches of the
/// protocol and crashes.
[[nodiscard]] std::vector<checker::Check> node_violations(const Plan& plan,
                                                          std::vector<NodeExited> exits,
                                                          std::vector<checker::Check> wiring);

/// For a run that was ended at a violation: what only a complete run can show is not judged. Where
/// no other check found a violation, the run has shown too little, and the check is *unknown*.
[[nodiscard]] checker::Check coverage_of_ended_run(std::span<const checker::Check> checks,
                                                   bool at_limit = false);

/// A sentence for each finding that no *invalid* check of the whole run repeats.
[[nodiscard]] std::vector<std::string> unconfirmed(std::span<const LiveFinding> findings,
                                                   std::span<const checker::Check> checks);

}  // namespace squall::harness
