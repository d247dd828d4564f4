// One replica of any state machine, without I/O: core + state machine + client sessions + waiters
// and read queues. Drivers (raft-node's threads, the simulator's event heap, raft/api) feed inputs
// and carry out outputs.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/core.hpp"
#include "raft/replica/reply.hpp"
#include "raft/replica/state_machine.hpp"

namespace squall::raft::replica {

/// As a `snapshot_interval`: a snapshot is due after 10,000 entries, but not before the log is as
/// large as the previous snapshot. The cost of a write is then independent of the state's size.
inline constexpr Index snapshots_by_size = limits::numbers_end;

struct ReplicaConfig {
    CoreConfig core;
    /// Applied entries between snapshots.
    Index snapshot_interval = snapshots_by_size;
    /// Sessions remembered; the least recently used (by log position) goes first. It must be the
    /// same on every replica until the cluster has `determinism_level`. The leader then logs its
    /// value, and only Setting::max_sessions changes it.
    std::size_t max_sessions = limits::default_max_sessions;
    /// A session used within so many entries is not forgotten; a new one is refused instead. It is
    /// logged like `max_sessions`.
    Index session_guard = limits::session_guard_entries;
    /// Requests waiting for an answer; more are refused as overloaded.
    std::size_t max_waiting = 65536;
    /// The driver makes snapshots (Output::snapshot), while the replica goes on. Only of state
    /// machines that can be copied.
    bool snapshots_aside = false;
    /// From `identity_level` on, a session that was idle for this long gives way to a new one, even
    /// within `session_guard`. Duration::max(): never.
    Duration session_idle_time = std::chrono::seconds(60);
    /// From `determinism_level` on, `step` throws Diverged if a quorum got other results from the
    /// same entries. Switch it off on all replicas if the results of `apply` may differ.
    bool compares_states = true;
};

/// The replica's state differs from that of a quorum, so it must not continue.
class Diverged : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

class AppliedState;

/// A state that is to become a snapshot.
struct SnapshotOrder {
    std::shared_ptr<const AppliedState> state;
    Membership members;
    OpenSnapshotSink open_sink{};  ///< Empty: the snapshot is a string.
};

/// Takes time in proportion to the state; on any thread.
[[nodiscard]] Snapshot make_snapshot(const SnapshotOrder& order);

/// The driver's name for a client request that awaits its reply.
using RequestToken = std::uint64_t;

struct PeerInput {
    Envelope envelope;
};

/// A command for the log, as encode_command makes it.
struct Proposal {
    std::string command;
    /// A follower has the leader carry it out. Of a session only, so that it is safe to send it
    /// twice.
    bool forward = false;
    /// Only a cluster of this level can take it: older members would not understand the command.
    Level level = first_level;
    /// The replica keeps the result until the next such proposal, so that a retry gets it even if
    /// it is too long for the session table.
    bool keeps_result = false;
};

/// Which state a question is put to.
enum class Freshness : std::uint8_t {
    current,           ///< That of now, by the leader (linearizable).
    current_anywhere,  ///< The same, but followers answer, too.
    stale              ///< What this replica has applied, however long ago that was current.
};

struct Question {
    std::string text;
    Freshness freshness = Freshness::current;
};

/// Makes no sense; the problem is a literal.
struct Malformed {
    std::string_view problem;
};

struct ClientInput {
    RequestToken token = 0;
    std::variant<Proposal, Question, Malformed> request;
};

/// Somebody wants other members (§6), or other settings. Answered once the change has begun for
/// good; it goes on by itself, and `members_settled` tells when it is done. A follower hands it on.
struct MembersInput {
    RequestToken token = 0;
    std::vector<MemberChange> changes;
    Settings settings{};  ///< If there are some, only they change.
};

/// Every persist up to and including `id` is durable.
struct PersistedInput {
    PersistId id = 0;
};

/// Time has passed.
struct TickInput {};

/// What was ordered last is made.
struct SnapshotInput {
    Snapshot snapshot;
    bool stored = false;  ///< By storage::store_snapshot.
};

using Input =
    std::variant<PeerInput, ClientInput, PersistedInput, TickInput, MembersInput, SnapshotInput>;

struct ClientReply {
    RequestToken token = 0;
    Reply reply;
};

/// Carry out in this order: start `persist` (without waiting; confirm with PersistedInput), write
/// `trace`, then send `messages` and `replies`.
struct Output {
    std::vector<Persist> persist;
    std::vector<TraceEvent> trace;
    std::vector<Envelope> messages;
    std::vector<ClientReply> replies;
    std::size_t values_withheld = 0;  ///< Replies that did not fit into the reply room.
    /// Make it, and say so with SnapshotInput. There is no other before that.
    std::optional<SnapshotOrder> snapshot;
    /// The positions of the inputs that were dropped because of their identity or back pressure.
    std::vector<std::size_t> dropped_inputs{};
};

class Replica {
  public:
    /// Throws std::runtime_error when the recovered snapshot cannot be read.
    Replica(const ReplicaConfig& config,
            MakeStateMachine make_state_machine,
            Recovered recovered,
            Time now);
    ~Replica();
    Replica(Replica&&) noexcept;
    Replica& operator=(Replica&&) noexcept;

    /// Handles a batch at once: client commands of one batch share one append, one write and one
    /// message per peer; questions share one round. The first call also delivers what start-up
    /// produced (the init trace). Values in replies take up no more than `reply_room` bytes; beyond
    /// that a question is refused as overloaded and a command answered as unknown.
    [[nodiscard]] Output step(Time now,
                              std::vector<Input> inputs,
                              std::size_t reply_room = std::numeric_limits<std::size_t>::max());

    /// The same for a driver that uses its vectors again and again. What was in the inputs and in
    /// `output` is gone.
    void step(Time now,
              std::span<Input> inputs,
              Output& output,
              std::size_t reply_room = std::numeric_limits<std::size_t>::max());

    /// Adds a plain Proposal to the next step, at less cost than an Input.
    void offer(RequestToken token, std::string command);

    [[nodiscard]] Time next_deadline() const;

    [[nodiscard]] Status status() const;
    [[nodiscard]] Standing standing() const;

    /// Valid until the next step.
    [[nodiscard]] const Membership& members() const;
    [[nodiscard]] bool members_settled() const;
    /// As Core::disks.
    [[nodiscard]] const std::vector<DiskId>& disks() const;
    /// As Core::progress.
    [[nodiscard]] const std::vector<Progress>& progress() const;

    /// Running hash over all applied entries, and how far it reaches.
    [[nodiscard]] std::uint64_t applied_hash() const;
    [[nodiscard]] Index applied() const;
    [[nodiscard]] LogId applied_entry() const;

    /// On a leader: the members whose latest state differs from its own, ascending. They stop only
    /// if a quorum agrees with the leader.
    [[nodiscard]] std::vector<NodeId> differing_members() const;

    /// The limit for a leader's snapshot. The default is raised if snapshots are streamed.
    [[nodiscard]] std::uint64_t max_snapshot_bytes() const;

    /// As it is now. Valid until the next step.
    [[nodiscard]] const StateMachine& state_machine() const;

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::replica
