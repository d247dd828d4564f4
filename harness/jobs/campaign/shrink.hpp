// The one entry to shrinking. A deterministic executor gets shrink::Shrinker, for which one run
// decides a candidate. Any other gets shrink::Search, which repeats plans in parallel.
//
// Only a failed trial lets a candidate replace the current plan. An inconclusive trial counts as a
// run that did not reproduce the failure, which can only lower the reported rate.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/campaign/failed_run.hpp"
#include "harness/search/shrink/session.hpp"

namespace squall::harness::campaign {

/// The file in which a search records its results, so that it can resume.
inline constexpr const char* attempts_file = "attempts.log";

struct ShrinkOptions {
    /// Includes the runs that confirm the result of a search.
    std::chrono::nanoseconds budget = std::chrono::nanoseconds::max();
    std::uint64_t confirm_runs = 10;      ///< For an executor that is not deterministic.
    std::uint64_t attempts_max = 20'000;  ///< For a deterministic executor.
    std::uint64_t runs_max = UINT64_MAX;  ///< Confirming runs may exceed it.
    /// After a request, the smallest plan so far is the result.
    const std::atomic<int>* stop_requests = nullptr;
    bool quiet = false;  ///< Print neither progress nor a summary.
    unsigned jobs = 0;   ///< Parallel runs of a searched plan. 0: as many as the machine carries.
    /// If set, smaller plans must stay in this group, so that one defect cannot turn into another.
    std::string group = {};
    bool abandons_late_runs = false;  ///< Otherwise, real runs may finish after the budget.
};

/// If the failure was reproduced, the existing `directory` receives plan.json and, if there is one,
/// a failing run of that plan. It may be empty for a deterministic executor. Throws Failure.
[[nodiscard]] shrink::Shrunk shrink_plan(Executor& executor,
                                         const FailedRun& run,
                                         const std::string& directory,
                                         const ShrinkOptions& options);

}  // namespace squall::harness::campaign
