// The verdict on a report of etcd's robustness tests.
#pragma once

#include "harness/jobs/check/check_workload.hpp"

namespace squall::harness::check {

/// etcd's own model decides. The translated history only gives a shorter explanation.
[[nodiscard]] checker::Check check_etcd(const WorkloadJudge& translated,
                                        const history::formats::Imported& imported,
                                        const checker::Budget& budget,
                                        CheckedFile& checked);

}  // namespace squall::harness::check
