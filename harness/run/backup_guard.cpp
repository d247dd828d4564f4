#include "harness/run/backup_guard.hpp"

#include <algorithm>

#include "history/assert.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness {

using nemesis::BackupStep;

void BackupGuard::advance(Time now) {
    if (restored_ == 0) {
        return;
    }
    if (active_.down(restored_) || !watch_.up(restored_)) {
        noticed_at_ = now + nemesis::timeouts_to_notice_restore * plan_.timing.election_max;
    } else if (now >= noticed_at_ && watch_.applied(restored_).value_or(0) >= lost_index_) {
        lost_index_ = 0;
        restored_ = 0;
    }
}

std::string_view BackupGuard::obstacle(Time now,
                                       const nemesis::Fault& fault,
                                       Duration duration) const {
    const nemesis::Action& action = fault.action;
    if (restored_ != 0) {
        return lost_index_ > 0 ? "a wiped node has yet to catch up"
                               : "the leader has yet to notice a restored backup";
    }
    const BackupStep step = nemesis::backup_step_of(action);
    if (step == BackupStep::none) {
        return {};
    }
    const NodeId node = std::get<nemesis::RestartFault>(action).nodes.at(0);
    const NodeId leader = watch_.leader({});
    if (plan_.nodes < 3 || leader == 0 || leader == node ||
        watch_.term(leader) != watch_.term(node)) {
        return "the node is not known to follow a leader in a cluster of at least three";
    }
    bool healthy = active_.active().empty();
    bool one_term = true;
    for (NodeId each = 1; each <= plan_.nodes; ++each) {
        healthy = healthy && watch_.up(each) && !watch_.gone(each);
        one_term = one_term && watch_.term(each) == watch_.term(leader) &&
                   (each == leader || watch_.role(each) == "follower");
    }
    if (!healthy) {
        return "another fault is active, or a node is down";
    }
    if (step == BackupStep::wipe) {
        // A candidate could get the node's second vote in a term, or its vote despite a short log.
        return plan_.heal_quorum_only ? "permanent faults could begin before the node has caught up"
               : !one_term || !is_calm(now, {})
                   ? "the cluster has just had another fault, has a candidate, or serves no writes"
                   : "";
    }
    return step == BackupStep::restore
               ? obstacle_to_restore(now, node, fault.name == nemesis::clone_fault, duration)
               : "";
}

std::string_view BackupGuard::obstacle_to_restore(Time now,
                                                  NodeId node,
                                                  bool clones,
                                                  Duration duration) const {
    if (!backup_ || (backup_->node != node) != clones) {
        return clones ? "no other node has a backup" : "the node has no backup";
    }
    if (backup_->term != watch_.term(node) || backup_->leader_changes != watch_.leader_changes()) {
        return "the node would forget an election";
    }
    const Duration timeout = plan_.timing.election_max;
    if (!is_calm(now, backup_->taken)) {
        return "the cluster has just had another fault, or serves no writes";
    }
    // Permanent faults begin at the time limit, and are never skipped.
    const Time noticed = now + duration + 2 * nemesis::timeouts_to_notice_restore * timeout;
    return plan_.heal_quorum_only && noticed > plan_.time_limit
               ? "permanent faults are about to begin"
               : "";
}

bool BackupGuard::is_calm(Time now, Time serving_since) const {
    return now >= calm_at_ &&
           serving_.latest() >= std::max(serving_since, now - plan_.timing.election_max);
}

void BackupGuard::began(Time now, const nemesis::Action& action) {
    const auto* restart = std::get_if<nemesis::RestartFault>(&action);
    const BackupStep step = nemesis::backup_step_of(action);
    if (step == BackupStep::take) {
        const NodeId node = restart->nodes.at(0);
        backup_ = {node, now, watch_.term(node), watch_.leader_changes()};
    } else if (step != BackupStep::none) {
        SQUALL_ASSERT(backup_.has_value() || step == BackupStep::wipe);
        for (NodeId node = 1; step == BackupStep::wipe && node <= plan_.nodes; ++node) {
            lost_index_ = std::max(lost_index_, watch_.applied(node).value_or(0));
        }
        restored_ = restart->nodes.at(0);
        noticed_at_ = Time::max();
        backup_.reset();
    } else if (std::holds_alternative<nemesis::MemberFault>(action) ||
               (restart != nullptr && restart->version != nemesis::NodeVersion::unchanged)) {
        backup_.reset();  // It may belong to another member or version now.
    }
}

void BackupGuard::ended(Time now, const nemesis::Action& action) {
    const BackupStep step = nemesis::backup_step_of(action);
    if (step == BackupStep::none) {
        calm_at_ = now + 2 * plan_.timing.election_max;
    } else if (step != BackupStep::take) {
        noticed_at_ = now + nemesis::timeouts_to_notice_restore * plan_.timing.election_max;
    }
}

}  // namespace squall::harness
