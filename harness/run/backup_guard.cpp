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
    } else if (now >= noticed_at_) {
        restored_ = 0;
    }
}

std::string_view BackupGuard::obstacle(Time now,
                                       const nemesis::Fault& fault,
                                       Duration duration) const {
    const nemesis::Action& action = fault.action;
    if (restored_ != 0) {
        return "the leader has yet to notice a restored backup";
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
    for (NodeId each = 1; each <= plan_.nodes; ++each) {
        healthy = healthy && watch_.up(each) && !watch_.gone(each);
    }
    if (!healthy) {
        return "another fault is active, or a node is down";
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
    if (now < calm_at_ || serving_.latest() < std::max(backup_->taken, now - timeout)) {
        return "the cluster has just had another fault, or serves no writes";
    }
    // Permanent faults begin at the time limit, and are never skipped.
    const Time noticed = now + duration + 2 * nemesis::timeouts_to_notice_restore * timeout;
    return plan_.heal_quorum_only && noticed > plan_.time_limit
               ? "permanent faults are about to begin"
               : "";
}

void BackupGuard::began(Time now, const nemesis::Action& action) {
    const auto* restart = std::get_if<nemesis::RestartFault>(&action);
    const BackupStep step = nemesis::backup_step_of(action);
    if (step == BackupStep::take) {
        const NodeId node = restart->nodes.at(0);
        backup_ = {node, now, watch_.term(node), watch_.leader_changes()};
    } else if (step == BackupStep::restore) {
        SQUALL_ASSERT(backup_.has_value());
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
    } else if (step == BackupStep::restore) {
        noticed_at_ = now + nemesis::timeouts_to_notice_restore * plan_.timing.election_max;
    }
}

}  // namespace squall::harness
