// A plan of the search consists of bursts of faults. The last burst before a violation usually
// caused it, and each repetition of that burst is another chance to hit a narrow window. Pure.
#pragma once

#include <optional>

#include "harness/search/shrink/observed_run.hpp"

namespace squall::harness::shrink {

/// Returns the run's plan with only that burst, moved to the start, or nothing if there is none.
/// The background latency stays.
[[nodiscard]] std::optional<Plan> last_burst(const ObservedRun& run);

/// As above, with two to five copies. Returns nothing if they would take much longer than the run,
/// or if a fault has lasting effects, whose sum a correct cluster need not survive.
[[nodiscard]] std::optional<Plan> last_burst_repeated(const ObservedRun& run);

}  // namespace squall::harness::shrink
