// The Raft's vocabulary, in the dissertation's words. Plain values only.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace squall::raft {

/// A server's identity, from 1. 0 is "none".
using NodeId = std::uint32_t;
using Term = std::uint64_t;
/// Position in the log, from 1. 0 is "before the first entry".
using Index = std::uint64_t;

/// The node's own monotonic clock. Only differences mean anything.
using Time = std::chrono::nanoseconds;
using Duration = std::chrono::nanoseconds;

inline constexpr NodeId no_node = 0;

/// Reserved. Stored as HardState::voted_for, it means "no vote, and still catching up after
/// joining".
inline constexpr NodeId joining_mark = ~NodeId{0};
/// Stored likewise, it means "has lost acknowledged entries, and is still catching up". Earlier
/// releases take it for a vote, which is safe.
inline constexpr NodeId lost_data_mark = joining_mark - 1;

/// Identifies an entry. Ordered by term, then index: exactly "at least as up-to-date" of §5.4.1.
struct LogId {
    Term term = 0;
    Index index = 0;
    friend auto operator<=>(const LogId&, const LogId&) = default;
};

/// The running hash of a replica's state after it has applied the entry at `index`. Index 0: none.
struct StateHash {
    Index index = 0;
    std::uint64_t hash = 0;
    friend bool operator==(const StateHash&, const StateHash&) = default;
};

/// What must survive a restart beside the log (figure 2, "persistent state").
struct HardState {
    Term term = 0;
    NodeId voted_for = no_node;
    friend bool operator==(const HardState&, const HardState&) = default;
};

enum class EntryKind : std::uint8_t {
    noop = 0,          ///< Appended by a new leader so that it can commit (§5.4.2, §8).
    command = 1,       ///< For the state machine.
    configuration = 2  ///< Who belongs to the cluster from here on (§6): an encoded Membership.
};

struct Entry {
    Term term = 0;
    Index index = 0;
    EntryKind kind = EntryKind::command;
    std::string data;

    [[nodiscard]] LogId id() const { return {term, index}; }

    friend bool operator==(const Entry&, const Entry&) = default;
};

/// Versions of what members write and send. The first configuration entry raises a cluster to the
/// second, and only when every member has said that it knows it (raft/membership.hpp).
using Level = std::uint8_t;
inline constexpr Level first_level = 1;   ///< The members are those that the cluster began with.
inline constexpr Level newest_level = 2;  ///< They change. The newest at which a cluster can begin.
/// The cluster has an identity, and messages name their sender's cluster and disk.
inline constexpr Level identity_level = 3;
/// The log holds the limits of the session table, replicas compare their states, and a member that
/// moves gets a new disk id.
inline constexpr Level determinism_level = 4;

/// Tells a server's disk from every other, also from an empty one that takes its place. 0: none.
using DiskId = std::uint64_t;

/// Distinguishes a cluster from all others. 0: none yet.
using ClusterId = std::uint64_t;
/// The bits of a ClusterId that a recovery from quorum loss changes.
inline constexpr ClusterId recovery_bits = 0xFFFF;

/// What the members have agreed on instead of what each was started with. raft/settings.hpp tells
/// what is possible.
enum class Setting : std::uint8_t {
    heartbeat_ms = 1,
    election_min_ms = 2,
    election_max_ms = 3,
    lease_ms = 4,              ///< Whoever hears a leader votes for nobody else for so long.
    clock_drift_permille = 5,  ///< By how much a clock may run too fast or too slow, for leases.
    max_append_bytes = 6,
    max_uncommitted_bytes = 7,
    // From `determinism_level` on. They take effect when their entry is applied, and their absence
    // means the built-in default, whatever a server was started with.
    max_sessions = 8,
    session_guard = 9
};
using Settings = std::map<Setting, std::uint64_t>;

/// Who belongs to the cluster (§6), and what goes for all of them. Sets of servers are in ascending
/// order.
struct Membership {
    Membership() = default;

    /// A cluster whose members never changed.
    // NOLINTNEXTLINE(google-explicit-constructor): the list of voters is such a membership.
    Membership(std::vector<NodeId> all) : voters(std::move(all)) {}

    Membership(std::initializer_list<NodeId> all) : voters(all) {}

    std::vector<NodeId> voters;
    /// Joint consensus: the voters before. While there are some, both majorities have to agree.
    std::vector<NodeId> outgoing;
    std::vector<NodeId> learners;  ///< Receive the log and never count.
    std::vector<NodeId> joining;   ///< As learners, and become voters once they have caught up.
    std::vector<NodeId> leaving;   ///< Voters that go as soon as nobody is joining any more.
    std::map<NodeId, std::string> addresses;  ///< Where to dial a peer; as far as told.
    std::map<NodeId, DiskId> disks;           ///< Of members that have said on which they write.
    /// Whoever has a higher one than the leader takes over; without one it is 0.
    std::map<NodeId, std::uint32_t> priorities;
    Settings settings;
    Level level = first_level;
    // From `identity_level` on.
    ClusterId cluster = 0;
    /// Up to 64 ids that were once removed, so that several machines may respond to them.
    std::vector<NodeId> removed;
    /// From `determinism_level` on: members that got a new address and have no new disk id yet.
    std::vector<NodeId> moving;

    [[nodiscard]] bool joint() const { return !outgoing.empty(); }

    friend bool operator==(const Membership&, const Membership&) = default;
};

/// A Membership as small as a pointer, and copied as fast: for what is moved all the time and
/// rarely has one, such as messages. It does not change.
class SharedMembership {
  public:
    SharedMembership() = default;

    // NOLINTNEXTLINE(google-explicit-constructor): it is one.
    SharedMembership(Membership members)
        : members_(std::make_shared<const Membership>(std::move(members))) {}

    SharedMembership(std::initializer_list<NodeId> all) : SharedMembership(Membership(all)) {}

    // NOLINTNEXTLINE(google-explicit-constructor)
    operator const Membership&() const { return **this; }

    [[nodiscard]] const Membership& operator*() const {
        static const Membership nobody;
        return members_ ? *members_ : nobody;
    }

    [[nodiscard]] const Membership* operator->() const { return &**this; }

    friend bool operator==(const SharedMembership& a, const SharedMembership& b) {
        return *a == *b;
    }

  private:
    std::shared_ptr<const Membership> members_;
};

class SnapshotSource;

/// A snapshot replaces the log up to and including `last`. `data` is opaque to the core.
struct Snapshot {
    LogId last;
    Membership members;  ///< In force at `last`.
    std::shared_ptr<const std::string> data;
    /// If set, it holds the data and `data` is empty (raft/snapshot_stream.hpp).
    std::shared_ptr<const SnapshotSource> stream{};
};

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };

[[nodiscard]] const char* to_string(Role role);

}  // namespace squall::raft
