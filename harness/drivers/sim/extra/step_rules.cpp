#include "harness/drivers/sim/extra/step_rules.hpp"

namespace squall::harness::sim {

namespace {

/// Operators act on the status: they erase a removed server's disk once the members are committed.
void judge_status(const ObservedStep& step,
                  const ObservedNode& node,
                  const raft::Status& status,
                  raft::Index term_start,
                  Findings& findings) {
    if (status.id != step.config.id || status.role != node.standing.role ||
        status.term != node.standing.term || status.leader != node.standing.leader) {
        findings.violation(
            node, "status-role", "reported a wrong id, role, term or leader in its status");
    }
    if (status.last > node.last.index || status.commit > node.commit ||
        status.applied > node.commit || status.durable > node.last.index ||
        status.base > status.snapshot) {
        findings.violation(node,
                           "status-indices",
                           "reported log indices in its status that contradict its writes");
    } else if (status.last < node.last.index || status.commit < node.commit ||
               (node.unconfirmed.empty() && status.durable < status.last)) {
        findings.deviation("a node's status lags behind its log");
    }
    const bool committed =
        !step.members.joint() &&
        node.configurations.upper_bound(node.commit) == node.configurations.end() &&
        (node.standing.role != raft::Role::leader || node.commit >= term_start);
    if (status.members_committed && !committed) {
        findings.violation(
            node, "status-configuration", "reported its configuration as committed too early");
    } else if (committed && !status.members_committed) {
        findings.deviation("a node reports a committed configuration as pending");
    }
}

}  // namespace

void StepRules::observe(const ObservedStep& step,
                        const ObservedNode& node,
                        const ObservedCluster& cluster,
                        const SelfReport& report) {
    findings_.seen();
    raft::LogId& term_start = term_starts_[step.config.id];
    for (const raft::Persist& write : step.writes) {
        for (const raft::Entry& entry : write.append) {
            // A leader may append further no-ops, for example after a rejected snapshot.
            const bool further = entry.term == term_start.term && entry.index > term_start.index;
            if (entry.kind == raft::EntryKind::noop && !further) {
                term_start = {entry.term, entry.index};
            }
        }
    }
    judge_status(step, node, report.status, term_start.index, findings_);
    judge_compaction(step, node, report.status.base);
    responses_.observe(step, node, findings_);
    leaders_.observe(step, node, cluster, report.peers, findings_);
    timers_.observe(step, node, cluster, report.deadline, findings_);
    members_.observe(step, node, cluster, report.deadline != raft::Time::max(), findings_);
    sessions_.observe(step, node, findings_);
}

void StepRules::judge_compaction(const ObservedStep& step,
                                 const ObservedNode& node,
                                 raft::Index base) {
    if (step.writes.empty()) {
        return;
    }
    const raft::Persist& write = step.writes.back();
    if (!write.snapshot || write.discard_log) {
        return;
    }
    const raft::Index on_disk = write.compact_to.value_or(0);
    compaction_lags_ = compaction_lags_ || on_disk < base;
    if (on_disk > write.snapshot->last.index) {
        findings_.violation(
            node, "compaction-covered", "compacted entries that its snapshot does not cover");
    } else if (on_disk + compaction_lag_max < base) {
        findings_.violation(node, "compaction-on-disk", "stopped compacting the log on its disk");
    } else if (on_disk != base) {
        findings_.deviation("a node compacts its log in memory and on disk to different indices");
    }
}

}  // namespace squall::harness::sim
