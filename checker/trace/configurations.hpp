// The membership of a cluster over its traces (§6); part of TraceChecker.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "checker/trace/invariant.hpp"
#include "checker/trace/logs.hpp"
#include "checker/trace/trace.hpp"

namespace squall::checker {

/// Who decides, and when that may change:
/// * A configuration is in force from the moment its entry is in a node's log, and no longer. What
///   a leader counts is told by its commits, what a candidate will count when it stands.
/// * A majority of each configuration and one of the next have a node in common: they differ in one
///   voter, or a joint configuration lies between them.
/// * A leader changes members only once it has committed an entry of its own term (Ongaro,
///   raft-dev 2015), and does not lead on when it is none any more.
/// * A leader begins a change only after the previous one is committed, and a learner does not
///   campaign (dissertation §4.1, §4.2.1).
///
/// In etcd's raft and raft-rs, a configuration is active only once it is applied. Its event then
/// follows the commit, and does not show when the change began.
class Configurations {
  public:
    explicit Configurations(TraceOrder order = TraceOrder::per_node) : order_(order) {}

    /// `life` has the entry already.
    void told(const TraceRecord& record,
              const TracedLife& life,
              const TraceConfiguration& configuration);

    /// The node's log has other entries from `first` on.
    void appended(const TraceRecord& record, const TraceAppend& append);

    /// The node has taken a snapshot of its own.
    void took(const TraceRecord& record, const TraceSnapshot& snapshot);

    /// The node installs a snapshot. `life` is still the state before.
    void installs(const TraceRecord& record, const TracedLife& life, const TraceSnapshot& snapshot);

    /// The record's node leads, and counted on the nodes in `commit.match`. `life.commit` is still
    /// the index before.
    void committed(const TraceRecord& record, const TracedLife& life, const TraceCommit& commit);

    /// The node became a candidate or pre-candidate.
    void campaigns(const TraceRecord& record, const TracedLife& life);

    /// By the node's log; null where it has not told.
    [[nodiscard]] const TraceConfiguration* in_force(const TraceRecord& record) const;

    void ignore(Anomaly anomaly) { invariant_.ignore(anomaly); }

    [[nodiscard]] const TraceInvariant& invariant() const { return invariant_; }

  private:
    struct Told {
        TraceConfiguration configuration;
        TraceEventId event;
        bool late = false;  ///< Another Raft traced it after its commit.
    };

    /// A change that seems to overlap the one before. Its step may still trace that one's commit.
    struct Overlap {
        Told before;
        Told next;
        std::int64_t time_ns = 0;
    };

    /// Of a node's current life.
    struct Life {
        std::uint64_t incarnation = 0;
        std::map<std::uint64_t, Told>
            configurations;                ///< By index; 0: what holds without an entry.
        std::uint64_t appended_first = 0;  ///< Of the latest append...
        std::uint64_t appended_end = 0;    ///< ...and behind it.
        std::uint64_t committed_in = 0;    ///< The latest term in which it led a commit.
        std::optional<Overlap> overlap{};
        std::uint64_t installed = 0;  ///< The index of the latest installed snapshot.
    };

    [[nodiscard]] const Told* last_told(const TraceRecord& record) const;
    [[nodiscard]] Life& life_of(const TraceRecord& record);
    void changed(const TraceRecord& record, const TracedLife& traced, Life& life, const Told& told);
    [[nodiscard]] static bool may_lack_append(const Life& life, const Told& told);

    void settle_overlap(const TraceRecord& record, const TraceCommit& commit);

    /// The members at the index of a snapshot. Traces of different nodes come in any order.
    struct AtSnapshot {
        std::optional<Told> logged;
        std::optional<Told> recovered;
    };

    void compare_at_snapshot(std::uint64_t index);

    std::map<std::uint64_t, AtSnapshot> snapshots_;
    TraceOrder order_;
    TraceInvariant invariant_{
        "membership", "Cluster membership changes (§6)", "configuration", TraceInvariant::IfTold{}};
    std::map<NodeId, Life> lives_;
};

}  // namespace squall::checker
