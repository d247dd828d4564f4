// A model of the simulated nodes, built from their inputs and outputs, for RuleAudit and extra/.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "checker/check.hpp"
#include "checker/trace/invariant.hpp"
#include "checker/trace/majority.hpp"
#include "raft/bulk.hpp"
#include "raft/replica/replica.hpp"

namespace squall::harness::sim {

/// The state that a start found on the disk.
struct FoundOnDisk {
    raft::HardState hard_state;
    raft::LogId snapshot;
    raft::Index first = 1;  ///< The index of the first of `terms`.
    std::vector<raft::Term> terms;

    [[nodiscard]] static FoundOnDisk of(const raft::Recovered& recovered);

    [[nodiscard]] raft::Index last() const {
        return std::max(snapshot.index, first + terms.size() - 1);
    }

    [[nodiscard]] std::optional<raft::Term> term_at(raft::Index index) const;
};

/// One step of a node. The first step of an incarnation begins with an InitTrace.
struct ObservedStep {
    const raft::CoreConfig& config;
    std::uint64_t incarnation = 0;
    raft::Time now{};                              ///< On the node's own clock.
    std::span<const raft::replica::Input> inputs;  ///< Their payloads may have been moved.
    std::span<const raft::Persist> writes;
    const raft::replica::Output& output;
    raft::Standing standing;          ///< After the step.
    const raft::Membership& members;  ///< After the step.
    const FoundOnDisk& found;
    bool damaged = false;                   ///< A fault has corrupted the disk.
    std::span<const raft::DiskId> disks{};  ///< Further ids of a node that has moved.
    bool lost_data = false;  ///< It was restored from a backup, and withholds its vote for that.

    [[nodiscard]] bool has_disk(raft::DiskId disk) const {
        return disk == config.disk || std::ranges::count(disks, disk) > 0;
    }
};

/// Returns the term of a response to a leader, or 0 for any other message.
[[nodiscard]] raft::Term response_term(const raft::Message& message);

/// Returns whether the message tells a leader that its snapshot was unusable.
[[nodiscard]] bool rejects_snapshot(const raft::Message& message);
/// Returns whether the message is an append, a heartbeat or a snapshot chunk.
[[nodiscard]] bool is_leader_request(const raft::Message& message);

/// The same, unless the message is meant for a former server on the node.
[[nodiscard]] bool is_from_leader(const ObservedStep& step, const raft::Envelope& envelope);

/// Calls `visit(receiver, message)` for each message of type `Kind` that the step sent.
template <typename Kind, typename Visit>
void for_each_sent(const ObservedStep& step, const Visit& visit) {
    for (const raft::Envelope& envelope : step.output.messages) {
        if (const auto* message = std::get_if<Kind>(&envelope.message)) {
            visit(envelope.to, *message);
        }
    }
}

/// Counts the steps of all nodes, from 1.
using StepNumber = std::uint64_t;

/// A node after its latest step.
struct ObservedNode {
    /// A peer's latest responses to appends, heartbeats and snapshots in this node's term.
    struct Contact {
        StepNumber received = 0;
        raft::Time received_at = raft::Time::min();
        raft::Time earlier_at = raft::Time::min();  ///< In a step before `received`.
    };

    struct Write {
        raft::PersistId id = 0;
        raft::Time asked_at{};
        std::optional<raft::HardState> hard_state;
        std::optional<raft::Index> changes_from;
        raft::Index last = 0;
    };

    checker::TraceEventId event;  ///< Its latest trace event, which locates a finding.
    std::uint64_t events = 0;
    raft::Time now{};
    raft::Standing before;
    raft::Standing standing;

    // Properties of the latest step.
    bool started = false;
    bool log_changed = false;
    bool reconfigured = false;  ///< The last configuration in its log may be another one.
    bool role_changed = false;
    raft::Duration disk_delay{};  ///< The age of its oldest unconfirmed write before the step.
    raft::Index owed = 0;         ///< At a start: the log was durable up to here.

    raft::Duration lease{};
    raft::Duration election_min{};

    raft::LogId last;
    raft::Index commit = 0;
    raft::Index base = 0;  ///< The snapshot that it recovered or installed.
    std::map<raft::Index, raft::SharedMembership> configurations;  ///< In its log, above `base`.
    raft::HardState durable_state;
    raft::Index durable_last = 0;
    std::deque<Write> unconfirmed;

    std::map<raft::NodeId, Contact> contacts;

    /// Returns the last index up to `end` that no unconfirmed write changes.
    [[nodiscard]] raft::Index unchanged_part(raft::Index end) const;
};

class ObservedCluster {
  public:
    /// Updates the model and returns the node that took the step.
    const ObservedNode& observe(const ObservedStep& step);

    /// The server's disk was emptied on purpose.
    void forget(raft::NodeId server) { nodes_.erase(server); }

    /// Returns null for a server that has taken no step.
    [[nodiscard]] const ObservedNode* find(raft::NodeId server) const;

    [[nodiscard]] StepNumber step_number() const { return steps_; }

    /// The highest index that any leader has committed.
    [[nodiscard]] raft::Index committed() const { return committed_; }

    /// Returns the last committed configuration entry up to `index`, or null if there is none.
    [[nodiscard]] const raft::Membership* committed_members(raft::Index index) const;

    /// The extremes of all election timeouts and leases so far.
    [[nodiscard]] raft::Duration shortest_timeout() const { return shortest_; }

    [[nodiscard]] raft::Duration longest_timeout() const {
        return longest_ + raft::bulk::transfer_time(announced_, longest_);
    }

  private:
    void start(ObservedNode& node, const ObservedStep& step, const raft::InitTrace& init);
    void read_trace(ObservedNode& node, const ObservedStep& step);
    void read_writes(ObservedNode& node, const ObservedStep& step);
    void read_inputs(ObservedNode& node, const ObservedStep& step);
    void read_settings(ObservedNode& node, const ObservedStep& step);

    std::map<raft::NodeId, ObservedNode> nodes_;
    std::map<raft::LogId, raft::SharedMembership> written_;  ///< Every configuration entry.
    std::map<raft::Index, raft::SharedMembership> committed_configurations_;
    StepNumber steps_ = 0;
    raft::Index committed_ = 0;

    raft::Duration shortest_ = raft::Duration::max();
    raft::Duration longest_{};
    std::size_t announced_ = 0;  ///< The largest message so far, with which timeouts grow.
};

/// The node led before the step and no longer does. Returns whether it has kept its term, a working
/// disk and a responding quorum.
[[nodiscard]] bool resigned_needlessly(const ObservedStep& step,
                                       const ObservedNode& node,
                                       const ObservedCluster& cluster);

}  // namespace squall::harness::sim
