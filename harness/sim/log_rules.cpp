#include "harness/sim/log_rules.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace squall::harness::sim {

void LogRules::observe(const ObservedStep& step,
                       const ObservedNode& node,
                       const ObservedCluster& cluster) {
    invariant_.seen();
    if (founders_.empty()) {
        founders_ = step.config.voters;
    }
    if (node.started && !step.damaged && node.durable_last < node.owed) {
        invariant_.violate(node.event,
                           fmt::format("n{} recovered its log up to index {}, although it had been "
                                       "durable up to index {}",
                                       node.event.node,
                                       node.durable_last,
                                       node.owed));
    }
    if (node.commit > cluster.committed() && !step.output.trace.empty()) {
        invariant_.violate(node.event,
                           fmt::format("n{} committed index {}, although no leader had committed "
                                       "beyond index {}",
                                       node.event.node,
                                       node.commit,
                                       cluster.committed()));
    }
    for (const raft::Envelope& envelope : step.output.messages) {
        const auto* append = std::get_if<raft::AppendReply>(&envelope.message);
        const auto* snapshot = std::get_if<raft::SnapshotReply>(&envelope.message);
        if (append != nullptr && append->success) {
            check_acknowledgement(node, append->term, append->match);
        } else if (snapshot != nullptr && snapshot->installed) {
            check_acknowledgement(node, snapshot->term, snapshot->match);
        }
    }
    for (const raft::Persist& write : step.writes) {
        if (write.snapshot) {
            check_snapshot(node, cluster, *write.snapshot);
        }
    }
    if (node.reconfigured) {
        check_members(step, node, cluster);
    }
}

void LogRules::check_acknowledgement(const ObservedNode& node, raft::Term term, raft::Index match) {
    if (term != node.standing.term) {
        return;  // A later leader may have replaced the entries in the same step.
    }
    const bool pending = std::ranges::any_of(node.unconfirmed, [match](const auto& write) {
        return write.changes_from && *write.changes_from <= match;
    });
    if (pending || match > node.last.index) {
        invariant_.violate(
            node.event,
            fmt::format("n{} acknowledged index {} before it was durable", node.event.node, match));
    }
}

void LogRules::check_snapshot(const ObservedNode& node,
                              const ObservedCluster& cluster,
                              const raft::Snapshot& snapshot) {
    const raft::Index index = snapshot.last.index;
    if (index > cluster.committed()) {
        invariant_.violate(node.event,
                           fmt::format("n{} stored a snapshot up to index {}, which no leader had "
                                       "committed",
                                       node.event.node,
                                       index));
    } else if (!matches(snapshot.members, cluster.committed_members(index))) {
        invariant_.violate(node.event,
                           fmt::format("n{} stored a snapshot whose configuration is not the "
                                       "committed one at index {}",
                                       node.event.node,
                                       index));
    }
}

void LogRules::check_members(const ObservedStep& step,
                             const ObservedNode& node,
                             const ObservedCluster& cluster) {
    const raft::Membership* latest = node.configurations.empty()
                                         ? cluster.committed_members(node.base)
                                         : &*node.configurations.rbegin()->second;
    const bool joining = latest == nullptr && step.members.voters.empty();
    if (!joining && !matches(step.members, latest)) {
        invariant_.violate(node.event,
                           fmt::format("n{} uses a configuration that is not the latest in its "
                                       "log, which ends at index {}",
                                       node.event.node,
                                       node.last.index));
    }
}

/// `entry` is null before the first configuration entry.
bool LogRules::matches(const raft::Membership& members, const raft::Membership* entry) const {
    if (entry != nullptr) {
        return members == *entry;
    }
    return std::ranges::is_permutation(members.voters, founders_) && !members.joint() &&
           members.learners.empty() && members.joining.empty() && members.settings.empty();
}

}  // namespace squall::harness::sim
