// The command line of a raft-node that an operator has restarted with other flags. Pure.
#pragma once

#include <span>

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// Returns the plan by which such a node is started. Every value stays within the range of its
/// flag, and timeouts within half and twice the plan's, which the checks assume.
[[nodiscard]] Plan with_flags(Plan plan, std::span<const nemesis::FlagChange> flags);

}  // namespace squall::harness
