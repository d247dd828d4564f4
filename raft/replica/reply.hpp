// What a replica answers to a command or a question.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "raft/types.hpp"

namespace squall::raft::replica {

enum class ReplyStatus : std::uint8_t {
    ok = 0,
    not_leader = 1,  ///< Nothing was appended. `leader` names the leader if known.
    unknown = 2,     ///< May or may not take effect: leadership was lost after the append.
    overloaded = 3,  ///< Nothing was appended; try again later.
    session_expired =
        4,  ///< Nothing was applied by this request: the session is not (or no longer) known.
    malformed = 5  ///< The request made no sense; nothing was appended.
};

/// The message of an `overloaded` reply for MembersError::no_quorum.
inline constexpr const char* no_quorum_message =
    "no majority of the remaining voters is reachable; start or remove the unreachable ones first";

struct Reply {
    ReplyStatus status = ReplyStatus::ok;
    NodeId leader = no_node;
    bool applied = true;  ///< Whether it changed anything: its condition may have failed.
    std::optional<std::string> value;  ///< Of the state machine's outcome, or answer.
    LogId position;  ///< Commands: the entry. Questions: {term, index that the answer reflects}.
    std::string message;
    friend bool operator==(const Reply&, const Reply&) = default;
};

/// What is answered when there is no room for a reply's value: a question was not served, of a
/// command no more is told than that it may have happened.
[[nodiscard]] inline Reply without_value(bool question) {
    Reply bare;
    bare.status = question ? ReplyStatus::overloaded : ReplyStatus::unknown;
    bare.applied = false;
    bare.message = "no room for the value";
    return bare;
}

}  // namespace squall::raft::replica
