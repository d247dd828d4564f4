// Sends one message through the wire format of docs/reference/protocol.md, whole and damaged.
#pragma once

#include <string>

#include "harness/plan/draws.hpp"
#include "raft/message.hpp"

namespace squall::harness::sim {

/// Describes the first mistake, with the receiver as the subject of the sentence, or returns
/// nothing.
[[nodiscard]] std::string drill_wire(const raft::Envelope& sent, Draws& draws);

}  // namespace squall::harness::sim
