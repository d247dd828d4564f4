// Large messages must not cost a leader its office while its links are only narrow.
#pragma once

#include <optional>

#include "checker/check.hpp"
#include "harness/run/record.hpp"

namespace squall::harness {

/// Returns the check "stable-leader", if the run had the fault class `bandwidth` and the system
/// makes that promise (SystemFacts::link_bytes_per_timeout).
[[nodiscard]] std::optional<checker::Check> stable_leader_check(const RunRecord& record);

/// Returns the lowest bandwidth for which the promise holds, or 0 if there is none.
[[nodiscard]] std::uint32_t sufficient_kbit_per_s(const Plan& plan);

}  // namespace squall::harness
