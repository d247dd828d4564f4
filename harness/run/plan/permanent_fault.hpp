// The fault of a node that stays broken when only a quorum is healed.
#pragma once

#include <cstdint>

#include "history/event.hpp"
#include "history/random.hpp"

namespace squall::harness {

/// Stored plans depend on this order.
enum class PermanentFault : std::uint8_t { down, deaf, unheard, cut_off };

[[nodiscard]] inline PermanentFault permanent_fault(std::uint64_t seed, history::NodeId node) {
    return static_cast<PermanentFault>(history::Stream(seed, "for-ever").below(4, node, 0));
}

}  // namespace squall::harness
