// Raft's messages, independent of any implementation. Log indices start at 1, and index 0 has term
// 0; a decoder converts other conventions. It leaves out any value of which it is not sure.
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/check.hpp"

namespace squall::checker::rules {

using history::Duration;
using history::NodeId;
using history::Time;
using Term = std::uint64_t;
using Index = std::uint64_t;

/// Identifies an entry. The order is that of "more up to date" (§5.4.1).
struct LogId {
    Term term = 0;
    Index index = 0;

    friend auto operator<=>(const LogId&, const LogId&) = default;
};

struct Entry {
    Term term = 0;                    ///< 0: unknown.
    std::uint64_t digest = 0;         ///< Of content that is equal on all nodes. 0: unknown.
    std::optional<Duration> lease{};  ///< Of a configuration that sets the length of leases.
};

enum class Kind : std::uint8_t {
    vote_request,
    vote_response,
    append_request,  ///< Also an empty one that serves as a heartbeat.
    append_response,
    heartbeat,  ///< Makes no claim about the log, except for the commit index.
    heartbeat_response,
    snapshot,  ///< Or a chunk of one.
    snapshot_response,
    transfer,      ///< TimeoutNow.
    read_request,  ///< A follower asks for a read index.
    read_response,
    /// It was not decoded and may carry entries or acknowledge them. Forwarded client requests and
    /// other harmless messages are left out instead.
    unknown,
};

/// The first entry of an append carries an index that does not follow the request's position.
struct Misplacement {
    Index own = 0;
    Index previous = 0;
};

struct Message {
    Kind kind = Kind::unknown;
    NodeId from = 0;
    NodeId to = 0;
    bool pre_vote = false;
    bool transfer = false;  ///< A vote request that claims a leadership transfer.
    bool granted = false;   ///< A vote was granted, an append accepted or a snapshot installed.
    /// The sender's; for a pre-vote the proposed one. A response with a token may have 0: unknown.
    Term term = 0;
    /// The last entry of a candidate or a snapshot, or the entry before `entries`.
    std::optional<LogId> log{};
    std::optional<Index> commit{};
    /// The last index that a successful response acknowledges, or a read index.
    std::optional<Index> index{};
    /// Pairs a response with its request: a message id or an echoed field. It need not be unique.
    /// Requests have one only if their responses do.
    std::optional<std::uint64_t> token{};
    std::vector<Entry> entries{};  ///< All of them, if `log` is set.
    Time sent{};                   ///< On the clock of the run.
    /// The original, abridged, for quotes. Null: findings describe the fields above.
    std::shared_ptr<const std::string> text{};
    /// An entry that it names although none can exist: only one of index and term is 0.
    std::optional<LogId> impossible{};
    std::int64_t origin = 0;                   ///< As Setup::origin, for diagrams.
    std::shared_ptr<const Message> request{};  ///< Of a kept acknowledgement, if it is known.
    std::optional<Misplacement> misplaced{};   ///< If it is set, `log` is not.
};

/// Returns whether only a leader sends it.
[[nodiscard]] constexpr bool is_leader_request(Kind kind) {
    return kind == Kind::append_request || kind == Kind::heartbeat || kind == Kind::snapshot;
}

[[nodiscard]] constexpr bool is_follower_response(Kind kind) {
    return kind == Kind::append_response || kind == Kind::heartbeat_response ||
           kind == Kind::snapshot_response;
}

/// Returns "append request (term 3, after entry 7 of term 2, 1 entry, commit 7)".
[[nodiscard]] std::string describe(const Message& message);

}  // namespace squall::checker::rules
