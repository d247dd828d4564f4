// Violations in runs that cannot be judged in full: those that were killed, and those that only
// measure a failover. Such a run can prove a system wrong, but never right.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::experiment {

/// Holds the first violation of a run until its results exist: the check, a newline, the reason.
inline constexpr const char* violation_file = "/violation.txt";

/// Other work waits for these verdicts.
inline constexpr checker::Budget partial_run_budget{.steps = 5'000'000,
                                                    .bytes = std::uint64_t{256} << 20U};

/// As `judge`, but a violation that depends on timing is only *unknown*: such a run lacks the
/// realised faults and the lag, or has timeouts that the user did not choose.
[[nodiscard]] Results judge_safety(const RunRecord& record, const checker::Budget& budget);

/// Judges the files of a run that has no results. The verdict is *invalid* or *void*.
[[nodiscard]] Results judge_remains(const std::string& directory,
                                    const Plan& plan,
                                    const std::vector<history::Event>& events,
                                    const NodeTraces& traces,
                                    const checker::Budget& budget = {});

/// Returns whether the directory holds a run with a violation, finished or not. If so, it writes
/// the results and reports for this location, as far as possible. Never throws.
bool recover_violation(const std::string& directory);

}  // namespace squall::harness::experiment
