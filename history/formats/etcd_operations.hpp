// Translates the calls of an etcd report into operations of the workload `key-value`, for
// `convert`, the page and explanations. Where those cannot express a call, they permit more than
// etcd does.
#pragma once

#include <vector>

#include "history/etcd_report.hpp"
#include "history/formats/porcupine.hpp"

namespace squall::history::formats {

/// `times` has the line, client and times of each call of the report. Throws BadInput.
[[nodiscard]] std::vector<TimedOperation> translate_etcd_calls(
    const etcd::Report& report, const std::vector<TimedOperation>& times);

}  // namespace squall::history::formats
