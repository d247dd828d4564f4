#include "harness/drivers/sim/extra/timer_rules.hpp"

#include <algorithm>
#include <chrono>

#include "raft/bulk.hpp"

namespace squall::harness::sim {

void TimerRules::observe(const ObservedStep& step,
                         const ObservedNode& node,
                         const ObservedCluster& cluster,
                         raft::Time deadline,
                         Findings& findings) {
    const raft::NodeId self = step.config.id;
    if (deadline < step.now - std::chrono::milliseconds(1)) {
        findings.violation(
            node, "timer-expired", "left a timer expired, which would make its thread spin");
    }
    if (node.started) {
        reset_at_.erase(self);
        promises_.erase(self);
        askers_.erase(self);
    }
    const auto note_request = [&](raft::NodeId, const auto&) { askers_.insert(self); };
    for_each_sent<raft::ReadRequest>(step, note_request);
    for_each_sent<raft::Forward>(step, note_request);
    if (node.standing.role == raft::Role::leader) {
        follow_leader(step, node);
    } else if (node.standing.role == raft::Role::follower) {
        judge_promise(step, node, deadline, findings);
    }
    bool campaigns = false;
    for_each_sent<raft::VoteRequest>(step, [&](raft::NodeId, const raft::VoteRequest& request) {
        campaigns = campaigns || request.pre_vote;
    });
    const bool heard = std::ranges::any_of(step.inputs, [&](const raft::replica::Input& input) {
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        return peer != nullptr && is_from_leader(step, peer->envelope) &&
               raft::term_of(peer->envelope.message) == node.standing.term;
    });
    const bool voted = std::ranges::any_of(step.writes, [&](const raft::Persist& write) {
        return write.hard_state && write.hard_state->voted_for != raft::no_node &&
               write.hard_state->voted_for != raft::joining_mark &&
               write.hard_state->term > node.before.term;
    });
    const auto reset = reset_at_.find(self);
    if (campaigns && reset != reset_at_.end() &&
        step.now < reset->second + cluster.shortest_timeout()) {
        // A pre-vote disturbs no other node, but its sender stops serving as a follower.
        if (node.before.leader != raft::no_node &&
            step.now < reset->second + cluster.shortest_timeout() / 10) {
            findings.violation(
                node, "timer-reset", "campaigned just after it had heard its leader");
        } else {
            findings.deviation("a node campaigns before the minimum election timeout has passed");
        }
    }
    if (campaigns || heard || voted) {
        reset_at_[self] = step.now;
    }
    if (campaigns && deadline != raft::Time::max() &&
        deadline - step.now >= cluster.shortest_timeout() &&
        step.config.election_timeout_min < step.config.election_timeout_max) {
        judge_timeout(node, deadline - step.now, findings);
    }
}

void TimerRules::follow_leader(const ObservedStep& step, const ObservedNode& node) {
    Counted& counted = counted_[step.config.id];
    for_each_sent<raft::Heartbeat>(step, [&](raft::NodeId, const raft::Heartbeat& heartbeat) {
        if (raft::bulk::announced_bytes(heartbeat.round) == 0) {
            counted.last_round = heartbeat.round;
        }
    });
    if (counted.term != node.standing.term || counted.lease != node.lease) {
        counted = {node.standing.term, node.lease, counted.last_round, counted.last_round};
    }
}

/// Dissertation §6.4.1: a leader counts a heartbeat for its lease once the follower has
/// acknowledged the entry that sets the lease, even if the heartbeat arrived first. A stale read
/// would need a cut at just that moment, so the rule asks when the follower would campaign instead.
void TimerRules::judge_promise(const ObservedStep& step,
                               const ObservedNode& node,
                               raft::Time deadline,
                               Findings& findings) {
    const raft::NodeId self = step.config.id;
    const auto counted = counted_.find(node.standing.leader);
    if (counted == counted_.end() || counted->second.term != node.standing.term ||
        counted->second.lease == raft::Duration::zero()) {
        return;
    }
    Promise& promise = promises_[self];
    for (const raft::replica::Input& input : step.inputs) {
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        const auto* heartbeat =
            peer == nullptr ? nullptr : std::get_if<raft::Heartbeat>(&peer->envelope.message);
        if (heartbeat != nullptr && heartbeat->term == node.standing.term &&
            heartbeat->round > counted->second.after_round &&
            heartbeat->round <= counted->second.last_round &&
            is_from_leader(step, peer->envelope)) {
            promise = {heartbeat->term, counted->second.lease, step.now};
        }
    }
    // The deadline may instead be the timeout of a request, or a periodic tick.
    const bool is_election = !askers_.contains(self) && deadline >= promise.at + node.election_min;
    if (promise.term == node.standing.term && promise.lease == node.lease &&
        node.unconfirmed.empty() && is_election && deadline < promise.at + promise.lease) {
        findings.violation(
            node, "lease-timer", "was about to campaign during a lease that its leader counted on");
    }
}

/// Coarse timeouts and a fixed one for each node also resolve split votes. A single value does not.
void TimerRules::judge_timeout(const ObservedNode& node,
                               raft::Duration timeout,
                               Findings& findings) {
    constexpr int unusual = 4;
    constexpr int beyond_chance = 32;
    if (timeouts_.size() < 2) {
        timeouts_.insert(timeout);
    }
    if (timeouts_.size() > 1) {
        return;
    }
    candidates_.insert(node.event.node);
    if (++campaigns_ >= beyond_chance && candidates_.size() > 1) {
        findings.violation(node,
                           "timeouts-differ",
                           "always chose the same election timeout as the other candidates");
    } else if (campaigns_ >= unusual) {
        findings.deviation("consecutive campaigns have the same election timeout");
    }
}

}  // namespace squall::harness::sim
