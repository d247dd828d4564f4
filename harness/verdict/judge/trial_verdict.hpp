// The one definition of failed, passed and inconclusive for commands that run many plans. Pure.
//
// The absence of a violation is evidence only if the run could have shown one, so an inconclusive
// run must never be counted as a clean run.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness {

enum class TrialVerdict : std::uint8_t { failed, passed, inconclusive };

using FaultClassSet = std::set<std::string>;

/// Returns the fault classes that took effect in the run.
[[nodiscard]] FaultClassSet effective_classes(const Results& results);

/// With an empty `check`, an invalid run failed and a valid one passed.
///
/// Otherwise the run failed if that check is violated. It passed if the check was judged and holds,
/// coverage was sufficient, and the run was complete: not void or interrupted, without a crashed
/// node, and with a cluster that recovered. Other violations do not matter.
///
/// A replay of a known failure passes the classes that took effect in the failing run as `needed`.
/// Coverage then requires only those, because a shrunk or realised plan can name more.
[[nodiscard]] TrialVerdict trial_verdict(const Results& results,
                                         const std::string& check = "",
                                         const std::optional<FaultClassSet>& needed = std::nullopt);

}  // namespace squall::harness
