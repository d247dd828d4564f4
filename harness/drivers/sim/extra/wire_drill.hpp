// Sends one message through the wire format of docs/reference/protocol.md, whole and damaged.
#pragma once

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/run/plan/draws.hpp"
#include "raft/message.hpp"

namespace squall::harness::sim {

/// Reports mistakes of the decoders as those of `node`.
void drill_wire(const raft::Envelope& sent,
                Draws& draws,
                const ObservedNode& node,
                Findings& findings);

}  // namespace squall::harness::sim
