// What servers say to each other. Every message carries the sender's term; the transport may lose,
// duplicate, delay and reorder them freely.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/limits.hpp"
#include "raft/membership.hpp"
#include "raft/types.hpp"

namespace squall::raft {

/// RequestVote (§5.2) and its trial run (dissertation §9.6, pre-vote).
struct VoteRequest {
    Term term = 0;  ///< Pre-vote: the term that the sender *would* use.
    LogId last;     ///< The candidate's last entry.
    bool pre_vote = false;
    /// The leader wants the sender to follow it (dissertation §3.10): nobody has to wait for the
    /// leader's silence.
    bool transfer = false;
    friend bool operator==(const VoteRequest&, const VoteRequest&) = default;
};

struct VoteReply {
    Term term = 0;          ///< The voter's current term.
    Term request_term = 0;  ///< Echo: which request this answers.
    bool pre_vote = false;
    bool granted = false;
    friend bool operator==(const VoteReply&, const VoteReply&) = default;
};

/// AppendEntries (§5.3). Empty `entries` is a probe.
struct AppendRequest {
    Term term = 0;
    LogId previous;
    std::vector<Entry> entries;
    Index commit = 0;
    friend bool operator==(const AppendRequest&, const AppendRequest&) = default;
};

/// Sent once what it promises is durable.
struct AppendReply {
    Term term = 0;
    bool success = false;
    Index previous = 0;  ///< Echo of the request's previous.index.
    /// success: previous.index + number of entries, or the commit index if that is more; durable
    /// here.
    Index match = 0;
    /// failure: term and first index to retry from (§5.3, fast backtracking). With `previous` 0,
    /// the sender has lost entries that it acknowledged, and its log ends before this index.
    LogId conflict;
    friend bool operator==(const AppendReply&, const AppendReply&) = default;
};

/// Keeps authority, advances commit, confirms ReadIndex rounds (§8; dissertation §6.4). `commit`
/// never exceeds what the receiver is known to match. `level`: the newest that the leader knows. It
/// travels in the highest byte of `round`, which older programs send back as it is.
struct Heartbeat {
    Term term = 0;
    Index commit = 0;
    std::uint64_t round = 0;  ///< Below 2^56.
    Level level = newest_level;
    StateHash
        state{};  ///< From `determinism_level` on: a state that a quorum is known to have had.
    friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};

struct HeartbeatReply {
    Term term = 0;
    /// Echo: the sender accepted this leader in this term, after it began the round.
    std::uint64_t round = 0;
    Level level = newest_level;  ///< The newest that the sender knows.
    DiskId disk = 0;             ///< The sender's; told to leaders that know of them.
    StateHash state{};           ///< From `determinism_level` on: the sender's latest.
    friend bool operator==(const HeartbeatReply&, const HeartbeatReply&) = default;
};

/// InstallSnapshot in chunks (§7).
struct SnapshotChunk {
    Term term = 0;
    LogId last;  ///< Identifies the snapshot, with the sender.
    SharedMembership members;
    std::uint64_t offset = 0;
    std::uint64_t total = 0;
    std::string data;
    friend bool operator==(const SnapshotChunk&, const SnapshotChunk&) = default;
};

struct SnapshotReply {
    Term term = 0;
    LogId last;
    std::uint64_t offset = 0;  ///< Next byte wanted.
    bool installed = false;    ///< The snapshot (or something newer) is durable here.
    /// installed: what the sender may take as matched. Otherwise 0, or `last.index` if the whole
    /// snapshot arrived and was unusable.
    Index match = 0;
    friend bool operator==(const SnapshotReply&, const SnapshotReply&) = default;
};

/// A leader hands over to the receiver, which is to campaign at once (dissertation §3.10). This and
/// what follows is for members of the second level only.
struct TimeoutNow {
    Term term = 0;
    friend bool operator==(const TimeoutNow&, const TimeoutNow&) = default;
};

/// A follower asks from which index on it may serve reads that it has (dissertation §6.4).
struct ReadRequest {
    Term term = 0;
    std::uint64_t nonce = 0;  ///< Never used again, not even by a later life of the sender.
    friend bool operator==(const ReadRequest&, const ReadRequest&) = default;
};

struct ReadReply {
    Term term = 0;
    std::uint64_t nonce = 0;
    Index index = 0;
    friend bool operator==(const ReadReply&, const ReadReply&) = default;
};

/// What a follower was asked and only a leader can do: exactly one of the three.
struct Forward {
    Term term = 0;
    std::uint64_t nonce = 0;  ///< As in ReadRequest.
    std::vector<std::string> commands;
    std::vector<MemberChange> changes;
    Settings settings;
    friend bool operator==(const Forward&, const Forward&) = default;
};

enum class ForwardOutcome : std::uint8_t {
    appended,    ///< From `first` on; index 0: there was nothing to do.
    not_leader,  ///< Nothing was appended, as with all that follow but `lost`.
    overloaded,
    busy,  ///< As MembersError, and so are the next two.
    impossible,
    unknown,
    lost,      ///< No answer came. Never sent.
    no_quorum  ///< As in MembersError. Sent as `busy` below `identity_level`.
};

struct ForwardReply {
    Term term = 0;
    std::uint64_t nonce = 0;
    ForwardOutcome outcome = ForwardOutcome::appended;
    LogId first;
    friend bool operator==(const ForwardReply&, const ForwardReply&) = default;
};

using Message = std::variant<VoteRequest,
                             VoteReply,
                             AppendRequest,
                             AppendReply,
                             Heartbeat,
                             HeartbeatReply,
                             SnapshotChunk,
                             SnapshotReply,
                             TimeoutNow,
                             ReadRequest,
                             ReadReply,
                             Forward,
                             ForwardReply>;

[[nodiscard]] Term term_of(const Message& message);
[[nodiscard]] const char* name_of(const Message& message);

struct Envelope {
    NodeId from = no_node;
    NodeId to = no_node;
    Message message;
    /// The receiver's, if it has told the members: whoever lost its own is not meant.
    DiskId disk = 0;
    /// The rest of the sender's identity, from `identity_level` on. A response has it if its
    /// request had, and then names the requester in `disk`.
    DiskId from_disk = 0;
    ClusterId cluster = 0;

    [[nodiscard]] bool identified() const { return from_disk != 0 || cluster != 0; }
};

/// Returns whether the message is a vote, or one that only a leader receives.
[[nodiscard]] bool is_from_follower(const Message& message);

inline constexpr std::size_t max_message_bytes = limits::peer_frame_bytes;

/// Binary form, little-endian; docs/reference/protocol.md is the reference.
[[nodiscard]] std::string encode(const Message& message);

/// Nothing when the bytes are not exactly one well-formed message. Never throws, never over-reads,
/// allocates no more than a small multiple of the input.
[[nodiscard]] std::optional<Message> decode(std::string_view bytes);

/// The message, and for whose disk it is.
[[nodiscard]] std::string encode(const Envelope& envelope);
[[nodiscard]] std::optional<Envelope> decode(std::string_view bytes, NodeId from, NodeId to);
/// Returns `disk` of an encoded envelope that is identified, and otherwise 0.
[[nodiscard]] DiskId addressed_disk(std::string_view bytes);

}  // namespace squall::raft
