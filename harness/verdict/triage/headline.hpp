// The line above a failed run: what users suffer, and which node did what. Pure.
#pragma once

#include <optional>
#include <span>

#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/triage/evidence.hpp"
#include "history/event.hpp"

namespace squall::harness::triage {

/// "Stale read: n5 answered from its own state, although it did not lead". Nothing: no check is
/// violated. `evidence`: of the same run.
[[nodiscard]] std::optional<Headline> headline_of(const Results& results,
                                                  std::span<const history::Event> events,
                                                  const Evidence& evidence);

}  // namespace squall::harness::triage
