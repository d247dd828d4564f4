// Checks a report of etcd's robustness tests as strictly as etcd's own model and validators. Pure.
#pragma once

#include <vector>

#include "checker/check.hpp"
#include "history/etcd_report.hpp"

namespace squall::checker::etcd {

/// Returns whether a response has a key that was written before the report begins.
[[nodiscard]] bool shows_earlier_data(const history::etcd::Report& report);

/// Returns the check of the requests, which is `linearizable` or `claimed-order`. The check `watch`
/// follows if the report has watches, and they can be judged.
[[nodiscard]] std::vector<Check> check_report(const history::etcd::Report& report,
                                              const Budget& budget = {});

}  // namespace squall::checker::etcd
