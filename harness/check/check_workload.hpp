// Histories of workloads that have no sequential model, such as locks, watches and unique ids. They
// get the same checks as in a run, from harness/judge/workload_checks.
#pragma once

#include <optional>
#include <string>

#include "checker/check.hpp"
#include "harness/judge/workload_checks.hpp"
#include "history/formats/format.hpp"

namespace squall::harness::check {

/// Returns nothing unless this is the name of a workload with checks of its own.
[[nodiscard]] std::optional<WorkloadJudge> judge_of_workload(const std::string& name);

/// Returns the check with the worst verdict, which is unknown if no check had any input.
[[nodiscard]] checker::Check check_workload(const WorkloadJudge& judge,
                                            const history::formats::Imported& imported,
                                            const std::string& file);

}  // namespace squall::harness::check
