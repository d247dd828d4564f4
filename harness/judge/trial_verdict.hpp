// The one definition of failed, passed and inconclusive for commands that run many plans. Pure.
//
// The absence of a violation is evidence only if the run could have shown one, so an inconclusive
// run must never be counted as a clean run.
#pragma once

#include <cstdint>
#include <string>

#include "harness/judge/results.hpp"

namespace squall::harness {

enum class TrialVerdict : std::uint8_t { failed, passed, inconclusive };

/// With an empty `check`, an invalid run failed and a valid one passed.
///
/// Otherwise the run failed if that check is violated. It passed if the check was judged and holds,
/// coverage was sufficient, and the run was complete: not void or interrupted, without a crashed
/// node, and with a cluster that recovered. Other violations do not matter.
[[nodiscard]] TrialVerdict trial_verdict(const Results& results, const std::string& check = "");

}  // namespace squall::harness
