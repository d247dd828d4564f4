// Examines a failure that only the patch showed in a pair: whether it repeats, and whether the base
// has it too. Inconclusive runs count for neither side.
#pragma once

#include <string>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/compare/work/session.hpp"

namespace squall::harness::compare::work {

struct SideExecutors {
    campaign::Executor& base;
    campaign::Executor& patch;
};

struct PairResults {
    const Results& base;
    const Results& patch;
    std::string group = {};  ///< If set, failures of other groups are inconclusive.
};

/// Runs the pair's `plan`, or plans around it if the executors are deterministic, on both sides,
/// and reports the result to the session's decider.
void confirm(CompareSession& session,
             const SideExecutors& sides,
             const std::string& check,
             const Plan& plan,
             const PairResults& pair);

}  // namespace squall::harness::compare::work
