#include "harness/sim/step_rules.hpp"

#include <string>

namespace squall::harness::sim {

namespace {

/// Operators act on the status: they erase a removed server's disk once the members are committed.
[[nodiscard]] std::string judge_status(const ObservedStep& step,
                                       const ObservedNode& node,
                                       const raft::Status& status,
                                       raft::Index term_start) {
    if (status.id != step.config.id || status.role != node.standing.role ||
        status.term != node.standing.term || status.leader != node.standing.leader) {
        return "reported a wrong id, role, term or leader in its status";
    }
    if (status.last != node.last.index || status.commit != node.commit ||
        status.applied > status.commit || status.durable > status.last ||
        (node.unconfirmed.empty() && status.durable != status.last) ||
        status.base > status.snapshot) {
        return "reported log indices in its status that contradict its writes";
    }
    if (const raft::Persist* write = step.writes.empty() ? nullptr : &step.writes.back();
        write != nullptr && write->snapshot && !write->discard_log &&
        write->compact_to.value_or(0) != status.base) {
        return "compacted its log in memory and on disk to different indices";
    }
    const bool committed =
        !step.members.joint() &&
        node.configurations.upper_bound(node.commit) == node.configurations.end() &&
        (node.standing.role != raft::Role::leader || node.commit >= term_start);
    if (status.members_committed != committed) {
        return committed ? "reported its committed configuration as pending"
                         : "reported its configuration as committed too early";
    }
    return {};
}

}  // namespace

void StepRules::observe(const ObservedStep& step,
                        const ObservedNode& node,
                        const ObservedCluster& cluster,
                        const SelfReport& report) {
    invariant_.seen();
    raft::Index& term_start = term_starts_[step.config.id];
    for (const raft::Persist& write : step.writes) {
        for (const raft::Entry& entry : write.append) {
            term_start = entry.kind == raft::EntryKind::noop ? entry.index : term_start;
        }
    }
    report_step(invariant_, node, judge_status(step, node, report.status, term_start));
    responses_.observe(step, node, invariant_);
    leaders_.observe(step, node, cluster, report.peers, invariant_);
    timers_.observe(step, node, cluster, report.deadline, invariant_);
    members_.observe(step, node, cluster, report.deadline != raft::Time::max(), invariant_);
    sessions_.observe(step, node, invariant_);
}

}  // namespace squall::harness::sim
