// Transactions on their way to a node and back. In histories they are lists of steps, as Maelstrom
// writes them: ["r", key, null], ["w", key, value], ["append", key, element], and ["=", key, value]
// for what a key must hold. Nodes of Squall's own Raft get and give the bytes of
// docs/reference/protocol.md.
#pragma once

#include <optional>
#include <string>

#include "history/value.hpp"

namespace squall::harness {

/// Throws Failure if it is no list of steps.
[[nodiscard]] std::string steps_to_wire(const history::Value& steps);

/// What was asked, with what the reads returned. `answer` is the same list from a program, or the
/// bytes from a node. Nothing: it does not answer these steps.
[[nodiscard]] std::optional<history::Value> answered_steps(const history::Value& asked,
                                                           const history::Value& answer);

}  // namespace squall::harness
