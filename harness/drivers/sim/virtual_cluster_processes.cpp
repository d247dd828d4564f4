// The simulated cluster: starts and ends of nodes.
#include <algorithm>
#include <utility>

#include "harness/drivers/sim/virtual_cluster.hpp"
#include "harness/run/node_flags.hpp"

namespace squall::harness::sim {

using raft::server::RequestToken;

void VirtualCluster::start_node(NodeId id) {
    Member& owner = member(id);
    if (const auto& flags = members_book_.identity(id).flags; flags != owner.flags) {
        owner.flags = flags;
        owner.node.configure(with_flags(planned_, flags), ignores_settings(flags));
    }
    if (const auto directory = members_book_.mistakes().take_copied(id)) {
        owner.node.copy_files(directories_[*directory]);
    }
    if (const auto step = members_book_.mistakes().backup().take_step(id, gate_);
        step != Backup::Step::none) {
        auto latest = std::make_unique<raft::storage::MemoryDisk>();
        owner.node.copy_files(*latest);
        if (step == Backup::Step::exchange) {
            owner.node.restore_files(now_, *spare_directory_);
            rules_.forget(owner.node.server());
        }
        spare_directory_ = std::move(latest);
    }
    if (const auto choice = members_book_.mistakes().take_damage(id)) {
        owner.node.damage(*choice);
    }
    std::optional<VirtualNode::Refusal> refusal;
    if (!survives(owner, [&] { refusal = owner.node.start(now_); })) {
        return;
    }
    if (refusal && owner.node.undo_damage()) {
        restart(owner);
        return;
    }
    if (refusal) {
        refuse_to_start(owner, *refusal);
        return;
    }
    rules_.started(owner.node.server(), owner.node.incarnation(), owner.node.found());
    announce_calls(owner);
    start_network(owner);
    // The first step tells what recovery found.
    static_cast<void>(owner.node.offer<raft::server::TickInput>());
    if (faults_.paused(id)) {
        owner.node.pause();
    }
    run_node(owner);
}

void VirtualCluster::node_ended(NodeId id) {
    peers_.member_ended(id);
    std::ranges::sort(member(id).unanswered);
    for (const RequestToken token : std::exchange(member(id).unanswered, {})) {
        answer(token, Lost{});
    }
}

void VirtualCluster::refuse_to_start(Member& member, const VirtualNode::Refusal& refusal) {
    inputs_.emplace_back(NodeExited{.node = member.node.id(),
                                    .how = "refused to start",
                                    .last_words = refusal.problem,
                                    .by_fault = refusal.disk_error || member.node.disk().rotten(),
                                    .for_ever = !refusal.disk_error});
    if (refusal.disk_error) {
        restart(member);
    } else {
        member.broken = true;
    }
}

void VirtualCluster::node_resumed(NodeId id) {
    run_node(member(id));
    begin_write(member(id));
}

}  // namespace squall::harness::sim
