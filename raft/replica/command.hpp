// How a command of the state machine stands in the replicated log: with the client session that
// makes it exactly-once (dissertation §6.3).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/types.hpp"

namespace squall::raft::replica {

/// A client uses a session of its own, numbers its commands 1, 2, 3... and sends one again under
/// the same number. Session 0: none, a command that is sent twice may be applied twice.
struct CommandId {
    std::uint64_t session = 0;
    std::uint64_t sequence = 0;
    friend bool operator==(const CommandId&, const CommandId&) = default;
};

struct Command {
    CommandId id;
    std::string_view body;  ///< What the state machine gets; a view into the entry.
};

/// An entry by which a leader makes room for new sessions. Only from `identity_level` on.
struct SessionExpiry {
    Index idle_to = 0;       ///< Only sessions that were last used up to this entry are forgotten.
    std::uint64_t room = 0;  ///< The number of free places that is wanted.
};

[[nodiscard]] std::string encode_expiry(const SessionExpiry& expiry);
[[nodiscard]] std::optional<SessionExpiry> decode_expiry(std::string_view bytes);

/// The bytes before the body.
void put_command_id(std::string& out, const CommandId& id);

[[nodiscard]] std::string encode_command(const CommandId& id, std::string_view body);

/// Nothing when the bytes do not begin as a command does.
[[nodiscard]] std::optional<Command> decode_command(std::string_view bytes);

}  // namespace squall::raft::replica
