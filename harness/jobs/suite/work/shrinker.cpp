#include "harness/jobs/suite/work/shrinker.hpp"

#include <exception>
#include <limits>
#include <sys/wait.h>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/suite/process_shrink.hpp"
#include "harness/jobs/suite/summary.hpp"
#include "harness/jobs/suite/work/failure.hpp"
#include "harness/jobs/suite/work/outputs.hpp"
#include "harness/support/os/child.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::suite::work {
namespace {

/// Returns the length of the failing run.
double seconds_of(const suite::Cell& cell, const store::AttemptEnd& ended) {
    return cell.sweeps() ? ended.failures.front().cost_s
                         : static_cast<double>(ended.duration_ms) / 1000;
}

}  // namespace

SuiteShrinker::SuiteShrinker(const ShrinkBudgets& budgets,
                             std::vector<Quarantine> quarantine,
                             const std::vector<store::FailureRow>& past)
    : budgets_(budgets), quarantine_(std::move(quarantine)) {
    for (const store::FailureRow& row : past) {
        if (row.kept && row.failure.shrunk) {
            groups_.add({row.cell, row.program.identity},
                        row.failure,
                        is_quarantined(row.cell, row.failure));
        }
    }
}

double SuiteShrinker::budget_s(const suite::Cell& cell) const {
    return cell.tier == Tier::simulation ? budgets_.simulated_s : budgets_.processes_s;
}

bool SuiteShrinker::is_quarantined(const std::string& cell,
                                   const store::NewFailure& failure) const {
    return !failure_counts(quarantine_, cell, failure, today());
}

bool SuiteShrinker::takes(const suite::Cell& cell,
                          store::AttemptEnd& ended,
                          bool suite_ends,
                          double left_s) {
    if (ended.failures.empty()) {
        return false;
    }
    store::NewFailure& failure = ended.failures.front();
    failure.whole_signature = failure.signature;
    const bool simulated = cell.tier == Tier::simulation;
    const bool quarantined = is_quarantined(cell.name, failure);
    const auto group =
        groups_.group_of({cell.name, ended.program.identity}, failure.whole_signature, quarantined);
    if (simulated && !group && budgets_.simulated_s <= 0) {
        return false;
    }
    // Simulated runs take seconds to shrink, which every suite has for every cell.
    const std::string tried = (simulated     ? cell.name + "\n"
                               : quarantined ? "quarantined\n"
                                             : "") +
                              failure.whole_signature;
    const suite::FailureToShrink facts{.run_s = simulated ? 0 : seconds_of(cell, ended),
                                       .group_was_had = group || had_.contains(tried),
                                       .suite_ends = suite_ends && !simulated};
    const std::string obstacle = suite::why_not_shrunk(
        facts, budget_s(cell), simulated ? std::numeric_limits<double>::max() : left_s);
    if (obstacle.empty()) {
        had_.insert(tried);
    }
    if (group) {
        failure.signature = *group;
    }
    say_not_shrunk(failure, obstacle.empty() ? "shrinking was interrupted" : obstacle);
    return obstacle.empty();
}

ShrinkOrder SuiteShrinker::order(const suite::Cell& cell,
                                 const std::string& directory,
                                 const store::AttemptEnd& ended) const {
    const bool simulated = cell.tier == Tier::simulation;
    const double needed = suite::shrinking_needs_s(
        {.run_s = simulated ? 0 : seconds_of(cell, ended)}, budget_s(cell));
    constexpr double slack_s = 60;
    return {
        .arguments = {"shrink",
                      directory + "/run",
                      "--budget",
                      fmt::format("{:.3f}s", budget_s(cell)),
                      "--confirm",
                      std::to_string(suite::process_confirm_runs)},
        .log = directory + "/shrink.log",
        .timeout = std::chrono::milliseconds(static_cast<std::int64_t>((needed + slack_s) * 1000)),
        .expected_s = needed};
}

std::optional<store::NewFailure> SuiteShrinker::result(const suite::FailedIn& where,
                                                       const std::string& directory,
                                                       const std::string& whole_signature,
                                                       int wait_status,
                                                       bool timed_out) {
    try {
        store::NewFailure failure = failure_of(directory + "/run");
        failure.whole_signature = whole_signature;
        if (!failure.shrunk) {
            const bool unknown = WIFEXITED(wait_status) && WEXITSTATUS(wait_status) == 2;
            say_not_shrunk(failure,
                           timed_out ? "shrinking took too long"
                           : unknown ? "it did not fail again"
                                     : "shrinking ended with " + os::describe_exit(wait_status));
        }
        open_report_with_group(directory + "/run");
        groups_.add(where, failure, is_quarantined(where.cell, failure));
        return failure;
    } catch (const std::exception&) {
        return std::nullopt;  // It was killed while it wrote.
    }
}

}  // namespace squall::harness::suite::work
