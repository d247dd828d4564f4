// The consensus core: a pure state machine. It does no I/O, has no clock and no thread, and draws
// nothing at random: equal inputs give equal outputs. That is what makes it testable. The simulator
// plays hours of a cluster in seconds and repeats a failure exactly, the explorer tries every order
// of events, unit tests put it into any state, and raft-node gives the same code threads and disks.
//
// Whoever drives it owns the clock, the disk, the network and the application, and repeats this:
//
//     core.step(now, envelope);         // or propose, read_index, change_members...
//     core.tick(now);                   // by next_deadline() at the latest
//     Ready ready = core.take_ready();  // everything that follows
//     disk.begin(ready.persist);        // do not wait; once durable: core.on_persisted(now, id)
//     network.send(ready.messages);     // at once
//     application.apply(ready);         // restore, then committed, then reads
//
// The core holds back what promises durability (votes, append acknowledgements, campaign messages)
// until on_persisted confirms the write it depends on, so every message that a Ready carries may be
// sent at once. A leader's AppendRequests do not wait for its own disk; its own match index does.
//
// Time is the driver's monotonic clock and only ever compared with itself. The driver may lose,
// repeat and reorder messages, and crash at any point: what Recovered holds after the next start is
// what was confirmed, and maybe some of what was not. The application takes snapshots when it likes
// (on_snapshot_taken), and gets those that a leader sends (Ready::restore).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/membership.hpp"
#include "raft/message.hpp"
#include "raft/persist.hpp"
#include "raft/progress.hpp"
#include "raft/snapshot_stream.hpp"
#include "raft/trace.hpp"
#include "raft/types.hpp"
#include "raft/zoo/zoo.hpp"

namespace squall::raft {

namespace image {
class Reader;
class Writer;
}  // namespace image

struct CoreConfig {
    NodeId id = no_node;
    /// Of a fresh cluster; the log's configuration wins. None: this server waits to be added.
    std::vector<NodeId> voters;
    /// Of a fresh cluster: all its members know it from the start.
    Level begins_at = first_level;
    /// It runs on a node on which there was another server, which has left the cluster: nothing
    /// that that one said binds it. Until it has caught up, it does not vote.
    bool replaced = false;
    /// The newest level that it announces to know. A lower one keeps older programs usable.
    Level level = determinism_level;
    /// Of the disk that it writes on; told to the other members. 0: none.
    DiskId disk = 0;
    /// A leader raises the cluster's level as soon as every member has announced its own, so that
    /// members can be changed even when one of them is down. The cluster gets an identity only
    /// this way, and only if all members have a `disk`.
    bool raises_level = false;
    Duration heartbeat_interval = std::chrono::milliseconds(50);
    /// Drawn afresh for every election from [min, max).
    Duration election_timeout_min = std::chrono::milliseconds(300);
    Duration election_timeout_max = std::chrono::milliseconds(600);
    std::size_t max_inflight_messages = 64;
    std::size_t max_append_bytes = std::size_t{256} << 10U;
    std::size_t max_uncommitted_bytes = std::size_t{16} << 20U;
    std::size_t snapshot_chunk_bytes = std::size_t{256} << 10U;
    std::size_t max_snapshot_bytes = limits::snapshot_bytes;
    /// Whether the application can use a snapshot that a leader sent. Asked before anything depends
    /// on it: an unusable one that was installed would stop this server for ever. Empty: any.
    std::function<bool(const Snapshot&)> usable_snapshot;
    /// Entries kept behind a snapshot so that slightly slow followers need none.
    Index compaction_margin = 1000;
    /// Whether Ready::trace is filled. Who writes no trace saves the time.
    bool traces = true;
    std::uint64_t seed = 0;
    zoo::Bugs bugs;
    /// Takes the chunks of a leader's snapshot. Empty: they are collected in memory.
    OpenSnapshotSink open_snapshot_sink{};
    /// The network carries every field of an Envelope, so a message without an identity comes from
    /// a server that has none.
    bool whole_envelopes = false;
    /// The settings that this server logs if it is the leader that raises the cluster to
    /// `determinism_level`. A Replica puts its session limits here.
    Settings initial_settings{};
    /// Random bits, different at every start, from which a server that has moved derives its new
    /// disk id. The driver must store Persist::disks, and so must those of all other members.
    /// 0: members keep their disk ids when they move.
    std::uint64_t new_disk_seed = 0;
    /// The ids that Persist::disks has stored, if any. They include `disk`.
    std::vector<DiskId> disks{};
    /// Uses the values above instead of the cluster's timeouts, lease and sizes, so that a setting
    /// which stops the cluster can be cleared. With a lease, stop all members before starting one
    /// this way, and start them all this way.
    bool ignores_settings = false;
};

/// Longer commands are refused as overloaded: no message could carry them.
inline constexpr std::size_t max_command_bytes = max_message_bytes / 2;

/// Identifies a linearizable read in progress, from 1.
using ReadId = std::uint64_t;

/// Identifies what the leader was asked to do for this server, from 1.
using ForwardId = std::uint64_t;

struct ForwardState {
    ForwardId id = 0;
    ForwardOutcome outcome = ForwardOutcome::appended;
    LogId first;  ///< appended: of the entries. They are not committed yet.
};

/// The read may be served once everything up to `index` is applied. `confirmed == false`:
/// leadership was lost, the read was not served and may be tried elsewhere.
struct ReadState {
    ReadId id = 0;
    bool confirmed = false;
    Index index = 0;
};

/// Everything that follows from the inputs since the last one. Handle in the order of the fields:
/// hand `persist` to the disk (without waiting), write `trace`, send `messages`, then use the rest.
struct Ready {
    std::vector<Persist> persist;
    std::vector<TraceEvent> trace;
    std::vector<Envelope> messages;
    /// Replace the state machine by this snapshot before applying `committed`.
    std::optional<Snapshot> restore;
    /// Newly committed and locally durable, in order, each exactly once.
    std::vector<Entry> committed;
    std::vector<ReadState> reads;
    std::vector<ForwardState> forwards;
};

/// Messages that were dropped because no correct server sends them, or not to us.
struct Refusals {
    std::uint64_t misaddressed = 0;   ///< To another server, from nobody or from oneself.
    std::uint64_t bad_term = 0;       ///< Absurdly far ahead (limits::term_jump).
    std::uint64_t bad_content = 0;    ///< Impossible sizes, offsets or sequences.
    std::uint64_t contradictory = 0;  ///< Denies what is committed, or a second leader of a term.
    std::uint64_t unusable_snapshots = 0;
    std::uint64_t other_disk = 0;  ///< For the server whose disk was here before.
    /// Heartbeats that count on entries which this server acknowledged and no longer has.
    std::uint64_t lost_entries = 0;
    std::uint64_t other_sender = 0;   ///< From a former server with the id of a member.
    std::uint64_t other_cluster = 0;  ///< From a cluster to which this log does not belong.
};

/// The part of a message's identity that does not match.
enum class Mismatch : std::uint8_t { none, receiver, sender, cluster };

struct Status {
    NodeId id = no_node;
    Role role = Role::follower;
    Term term = 0;
    NodeId leader = no_node;
    Index commit = 0;
    Index applied = 0;  ///< Handed out in Ready::committed.
    Index last = 0;
    Index durable = 0;
    Index snapshot = 0;
    Index base = 0;            ///< Before the first entry that the log still has.
    std::size_t inflight = 0;  ///< Leader: appends under way to the peer with the most.
    std::size_t uncommitted_bytes = 0;
    Refusals refusals;
    /// The configuration is committed and not joint. On a leader, so is an entry of its own term.
    /// Unlike Core::members_settled, this holds while members wait to join or leave.
    bool members_committed = false;
    /// It founded a cluster, although an existing one knows its id by another disk. It takes no
    /// part until it restarts.
    bool displaced = false;
    /// Snapshots that this server sent and a follower could not use.
    std::uint64_t snapshots_rejected = 0;
    /// It has lost entries that it acknowledged, and neither votes nor serves until it has caught
    /// up with a leader.
    bool lost_data = false;
};

/// The part of a Status that drivers ask for at every step.
struct Standing {
    Role role = Role::follower;
    Term term = 0;
    NodeId leader = no_node;
};

/// The same for who watches what the configuration bounds.
struct Extent {
    Index applied = 0;
    Index base = 0;
    std::size_t inflight = 0;
    Index retained = 0;  ///< Entries after `base` that are kept only for followers that catch up.
};

enum class ProposeError : std::uint8_t { not_leader, overloaded };

enum class MembersError : std::uint8_t {
    not_leader,  ///< Also of transfers, as all but `busy`.
    busy,        ///< Another change, or the first entry of this leader, is not committed yet.
    impossible,  ///< No voter would be left, there would be too many members, or a bad address.
    unknown,     ///< A member that stays has not announced that it knows such changes.
    no_quorum    ///< No majority of the remaining voters has responded within an election timeout.
};

/// The same in the words of who asked for it from afar.
[[nodiscard]] ForwardOutcome outcome_of(const std::optional<MembersError>& error);

class Core {
  public:
    /// `recovered` is what the disk held; `applied_hash` goes into the first trace event untouched.
    Core(const CoreConfig& config, Recovered recovered, std::uint64_t applied_hash, Time now);
    ~Core();
    Core(Core&&) noexcept;
    Core& operator=(Core&&) noexcept;

    /// Fires what is due. Harmless when nothing is.
    void tick(Time now);

    /// When tick wants to be called next, at the latest.
    [[nodiscard]] Time next_deadline() const;

    /// A message for this node. Foreign input: nonsense is dropped, never asserted on. Whoever
    /// moves the message here saves a copy of its entries.
    void step(Time now, Envelope&& envelope);

    void step(Time now, const Envelope& envelope) { step(now, Envelope(envelope)); }

    /// Returns why `step` would drop the message because of its sender or receiver.
    [[nodiscard]] Mismatch check_identity(const Envelope& envelope) const;

    /// Leader only: appends all or nothing. On success `*first` is the id of the first; the others
    /// follow.
    [[nodiscard]] std::optional<ProposeError> propose(Time now,
                                                      std::vector<std::string> commands,
                                                      LogId* first);

    /// Leader only (dissertation §6.4): starts a read; nothing when not leader. Its ReadState comes
    /// later, exactly once. All reads between two Readys share one heartbeat round, or need none
    /// while a lease holds (Setting::lease_ms).
    /// `anywhere`: also on a server that knows who leads and asks that one, once the cluster is of
    /// the second level.
    [[nodiscard]] std::optional<ReadId> read_index(Time now, bool anywhere = false);

    /// Leader only (§6): begins to change who belongs to the cluster, and goes on by itself, under
    /// later leaders, too. `*entry` begins it; index 0: there is nothing to do.
    [[nodiscard]] std::optional<MembersError> change_members(
        Time now, const std::vector<MemberChange>& changes, LogId* entry);

    /// Leader only (dissertation §3.10): takes no commands until `to`, a voter, has caught up and
    /// is elected, or the longest election timeout has passed. To itself: takes that back.
    [[nodiscard]] std::optional<MembersError> transfer_leadership(Time now, NodeId to);

    /// Leader only: as change_members, for raft/settings.hpp.
    [[nodiscard]] std::optional<MembersError> change_settings(Time now,
                                                              const Settings& changes,
                                                              LogId* entry);

    /// Not on leaders: has the leader do it, once the cluster is of the second level. Its
    /// ForwardState comes later, exactly once; until then, and when it is `lost`, the leader may
    /// have done it, even twice. Nothing: it is not known who leads. `request` without its term and
    /// nonce.
    [[nodiscard]] std::optional<ForwardId> forward(Time now, Forward request);

    /// In force here: that of the last configuration entry in the log, committed or not. Valid
    /// until the next input.
    [[nodiscard]] const Membership& members() const;

    /// Status::members_committed holds, and no change is under way.
    [[nodiscard]] bool members_settled() const;

    /// Who belonged to the cluster at `index`, which was handed out as committed: what a snapshot
    /// of it holds. No voters: a server that was added later learns that with the entry that added
    /// it, and takes no snapshot before.
    [[nodiscard]] Membership members_at(Index index) const;

    /// Returns the earliest membership of `determinism_level` that the snapshot or the log holds.
    /// members() has that level.
    [[nodiscard]] Membership first_deterministic_members() const;

    /// The ids by which this server may be addressed, oldest first. Valid until the next input.
    [[nodiscard]] const std::vector<DiskId>& disks() const;

    /// `id` and everything before it is durable. Must come in order.
    void on_persisted(Time now, PersistId id);

    /// The application made a snapshot of everything up to `snapshot.last`, which was handed out as
    /// committed. `hash` is for the trace. The core persists it and compacts the log behind it.
    /// `stored`: storage::store_snapshot was done with it and its members.
    void on_snapshot_taken(Time now, Snapshot snapshot, std::uint64_t hash, bool stored = false);
    /// Returns whether a follower could not use the newest snapshot, so that another one is due.
    [[nodiscard]] bool wants_snapshot() const;

    [[nodiscard]] Ready take_ready();

    /// The same for a driver that uses one Ready again and again: what was in it is gone, and the
    /// memory of its vectors serves what follows from the next inputs.
    void take_ready(Ready& ready);

    [[nodiscard]] Status status() const;

    [[nodiscard]] Standing standing() const;

    [[nodiscard]] Extent extent() const;

    /// What a leader knows of each of the others, by id; empty otherwise. For tests and status
    /// pages; valid until the next input.
    [[nodiscard]] const std::vector<Progress>& progress() const;

    /// Term of the entry at `index`, when the log still has it (or the snapshot ends there).
    [[nodiscard]] std::optional<Term> term_at(Index index) const;

    /// Appends everything on which its answers to all later inputs depend, but its configuration
    /// and when timers are due: equal images, equal futures. Only right after take_ready. For
    /// who explores many futures (raft/image.hpp).
    void write_image(image::Writer& writer) const;

    /// The core of an image: timers begin at `now`, ids of writes count on from the last one that
    /// was confirmed. The configuration must be that of the core whose image it is.
    [[nodiscard]] static Core of_image(const CoreConfig& config, image::Reader& reader, Time now);

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft
