// The simulated cluster as the check "features" sees it.
#include <algorithm>
#include <utility>

#include "harness/drivers/sim/extra/feature_check.hpp"
#include "harness/drivers/sim/virtual_cluster.hpp"

namespace squall::harness::sim {

void VirtualCluster::try_features(RunRecord& record) {
    const auto healthy = [](const Member& each) {
        return each.node.running() && !each.node.disk().rotten() && !each.stray;
    };
    if (members_.size() > 1 && std::ranges::all_of(members_, healthy)) {
        // The traffic is a measure of the workload.
        const auto traffic = traffic_;
        probing_ = true;
        // A short run cannot show whether a lag of compaction is bounded.
        const bool lags = step_rules_ && step_rules_->compaction_lags();
        record.trace_checks.push_back(
            check_features(*this, record.plan, lags ? StepRules::compaction_lag_max * 5 / 4 : 0));
        traffic_ = traffic;
    }
}

void VirtualCluster::submit(NodeId id,
                            std::vector<raft::replica::Input> requests,
                            std::size_t reply_room) {
    Member& target = member(id);
    // Earlier input gets a step of its own.
    run_until([&] { return !target.node.has_input(); }, std::chrono::milliseconds(1));
    if (!target.node.running()) {
        return;
    }
    for (raft::replica::Input& request : requests) {
        if (auto* client = std::get_if<raft::replica::ClientInput>(&request)) {
            target.unanswered.push_back(client->token);
            static_cast<void>(target.node.offer<raft::replica::ClientInput>(std::move(*client)));
        } else if (auto* change = std::get_if<raft::replica::MembersInput>(&request)) {
            target.unanswered.push_back(change->token);
            static_cast<void>(target.node.offer<raft::replica::MembersInput>(std::move(*change)));
        }
    }
    target.node.set_reply_room(reply_room);
    run_node(target);
}

const raft::replica::Reply* VirtualCluster::response(raft::replica::RequestToken token) const {
    const auto found = probe_responses_.find(token);
    return found == probe_responses_.end() ? nullptr : &found->second;
}

bool VirtualCluster::run_until(const std::function<bool()>& done, Duration limit) {
    // A node that never rests must not keep the simulation from ending.
    constexpr int events_max = 200'000;
    const Time end = now_ + limit;
    for (int events = 0; !done(); ++events) {
        if (next_event() > end) {
            advance_to(end);
            return done();
        }
        if (events == events_max) {
            throw FeatureProbe::Broken{"idle-cluster",
                                       "an idle cluster kept sending messages or firing timers"};
        }
        handle_next();
    }
    return true;
}

void VirtualCluster::set_paused(NodeId id, bool paused) {
    if (!paused && member(id).node.paused()) {
        resume(member(id));
    } else if (paused && member(id).node.up()) {
        member(id).node.pause();
    }
}

void VirtualCluster::set_disk_stuck(NodeId id, bool stuck) {
    await_disk(member(id), member(id).node.set_disk_rule(now_, {.stuck = stuck}));
}

void VirtualCluster::reboot(NodeId id) {
    kill(member(id));
    restart(member(id));
}

}  // namespace squall::harness::sim
