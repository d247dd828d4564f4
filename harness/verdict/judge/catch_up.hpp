// A node that returns under load and latency becomes a voter before either ends.
#pragma once

#include <optional>

#include "checker/check.hpp"
#include "harness/run/record.hpp"

namespace squall::harness {

/// Returns the check "catch-up", if the run had that fault class.
[[nodiscard]] std::optional<checker::Check> catch_up_check(const RunRecord& record);

}  // namespace squall::harness
