// The part of FaultBook that serves the end of a run: unplanned pauses and restarts, and the
// consequences of faults that have been healed.
#include <algorithm>
#include <utility>

#include "harness/run/faults.hpp"
#include "harness/run/plan/limits.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness {

void FaultBook::pause_for_failover(const std::vector<NodeId>& nodes) {
    const FaultId previous = failover_;
    if (!nodes.empty()) {
        nemesis::PlannedFault planned;
        planned.id = failover_ = latest_unplanned_ = unused_id();
        planned.name = failover_fault;
        planned.duration = limits::duration_max;
        planned.nodes = nodes;
        planned.action = nemesis::PauseFault{nodes};
        planned.detail = "pause " + nemesis::to_text(nodes) + " to read from another leader";
        inject(std::move(planned));
    }
    if (const auto open = open_.find(previous); open != open_.end() && !open->second.healing) {
        heal(previous, open->second);
    }
}

Time FaultBook::failover_since() const {
    const auto open = open_.find(failover_);
    return open != open_.end() && open->second.begun ? open->second.begun_at : Time::max();
}

bool FaultBook::restart_halted(std::vector<NodeId> nodes) {
    std::erase_if(
        nodes, [this](NodeId node) { return !disk_errors_.contains(node) || watch_.gone(node); });
    if (nodes.empty()) {
        return false;
    }
    nemesis::PlannedFault planned;
    planned.id = latest_unplanned_ = unused_id();
    planned.name = revival_fault;
    planned.duration = plan_.timing.heartbeat;
    planned.nodes = nodes;
    planned.action = nemesis::KillFault{nodes};
    planned.detail = "restart of " + nemesis::to_text(nodes);
    inject(std::move(planned));
    return true;
}

std::vector<NodeId> FaultBook::members_away() const {
    std::set<NodeId> nodes;
    for (const auto& [id, open] : open_) {
        // A leadership transfer changes no member.
        const auto* change = std::get_if<nemesis::MemberFault>(&open.fault.action);
        if (change != nullptr && change->way != nemesis::MemberWay::leader) {
            nodes.insert(change->nodes.begin(), change->nodes.end());
        }
    }
    return {nodes.begin(), nodes.end()};
}

void FaultBook::note_aftermath(const nemesis::Fault& fault, const FaultEnded& report) {
    const auto measured = [&report](const char* name) {
        const auto found = report.effect.find(name);
        return found != report.effect.end() && found->second > 0;
    };
    members_changed_ = members_changed_ || measured("members_changed");
    const auto* change = std::get_if<nemesis::MemberFault>(&fault.action);
    if (change != nullptr && change->way != nemesis::MemberWay::leader &&
        !measured("members_changed")) {
        change_abandoned_ = true;
    }
    // raft-node and simulated nodes exit at a disk error. A restart could only hide their bugs.
    const auto* disks = std::get_if<nemesis::DiskFault>(&fault.action);
    if (disks == nullptr || plan_.has(Ability::fail_stop) ||
        (!measured("write_errors") && !measured("sync_errors") &&
         !measured("writes_without_room"))) {
        return;
    }
    for (const auto& [node, rule] : disks->rules) {
        if (!active_.down(node) && (rule.write_error > 0 || rule.sync_error > 0 || rule.full)) {
            disk_errors_[node] = output_.now();
        }
    }
}

}  // namespace squall::harness
