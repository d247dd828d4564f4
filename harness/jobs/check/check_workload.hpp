// Histories of workloads that have no sequential model, such as locks, watches and unique ids. They
// get the same checks as in a run, from harness/verdict/judge/workload_checks.
#pragma once

#include <optional>
#include <string>

#include "checker/check.hpp"
#include "harness/jobs/check/check_file.hpp"
#include "harness/verdict/judge/workload_checks.hpp"
#include "history/formats/format.hpp"

namespace squall::harness::check {

/// Returns nothing unless this is the name of a workload with checks of its own.
[[nodiscard]] std::optional<WorkloadJudge> judge_of_workload(const std::string& name);

/// Returns the check with the worst verdict, which is unknown if no check had any input.
[[nodiscard]] checker::Check check_workload(const WorkloadJudge& judge,
                                            const history::formats::Imported& imported,
                                            CheckedFile& checked);

/// Returns the worst check of the audit in a run's directory, or nothing if the run has none.
/// Throws UsageError if its history cannot be read.
[[nodiscard]] std::optional<checker::Check> check_audit(const Plan& plan,
                                                        const std::string& directory,
                                                        CheckedFile& checked);

}  // namespace squall::harness::check
