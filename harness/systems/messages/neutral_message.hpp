// Translates the messages of Squall's own Raft for checker/rules, on both tiers.
#pragma once

#include "checker/rules/message.hpp"
#include "harness/run/backup.hpp"
#include "raft/message.hpp"

namespace squall::harness::sim {

/// Forwarded requests and their responses, which no rule concerns, have Kind::unknown.
[[nodiscard]] checker::rules::Message neutral_message(const raft::Envelope& envelope,
                                                      bool with_entries);

/// The same without entries, into a default-constructed message.
void translate(const raft::Envelope& envelope, checker::rules::Message& to);

[[nodiscard]] RollbackGate::Message gate_message(const raft::Envelope& envelope);

/// Returns the kind for triggers (nemesis/armed_triggers.hpp), in static storage.
[[nodiscard]] std::string_view message_kind(const raft::Message& message);

}  // namespace squall::harness::sim
