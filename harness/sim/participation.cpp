#include "harness/sim/participation.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"

namespace squall::harness::sim {

void Participation::observe(const ObservedStep& step,
                            const ObservedNode& node,
                            const ObservedCluster& cluster) {
    invariant_.seen();
    State& state = states_[step.config.id];
    if (node.started) {
        state.leader_heard_at = step.now;
    }
    read_inputs(state, step);
    if (step.inputs.size() == 1) {
        check_refusal(step, node);
    }
    if (node.role_changed) {
        check_pre_vote(state, step, node);
        check_resignation(step, node, cluster);
        state.pre_votes.erase(state.pre_votes.begin(),
                              state.pre_votes.lower_bound({node.standing.term, 0}));
    } else if (node.standing.role == raft::Role::leader) {
        check_quorum(state, step, node, cluster);
    } else {
        check_responses(state, step, node, cluster);
    }
}

void Participation::read_inputs(State& state, const ObservedStep& step) {
    for (const raft::replica::Input& input : step.inputs) {
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        if (peer == nullptr) {
            continue;
        }
        const raft::Envelope& envelope = peer->envelope;
        const raft::Message& message = envelope.message;
        state.mistaken =
            state.mistaken || (envelope.disk != 0 && envelope.disk != step.config.disk);
        if (is_leader_request(message)) {
            state.leader_heard_at = step.now;
        } else if (const auto* reply = std::get_if<raft::VoteReply>(&message);
                   reply != nullptr && reply->granted && reply->pre_vote) {
            state.pre_votes.emplace(reply->request_term, envelope.from);
        }
    }
}

/// §4.1: a server handles vote requests without consulting its configuration.
void Participation::check_responses(const State& state,
                                    const ObservedStep& step,
                                    const ObservedNode& node,
                                    const ObservedCluster& cluster) {
    if (!node.unconfirmed.empty() || state.mistaken ||
        step.now - state.leader_heard_at <= cluster.longest_timeout()) {
        return;
    }
    for_each_received<raft::VoteRequest>(step, [&](const auto& envelope, const auto& request) {
        // A server that reuses an id ignores requests that may be meant for its predecessor.
        bool settled =
            request.term <= node.standing.term || (step.config.replaced && envelope.disk == 0);
        for_each_sent<raft::VoteReply>(step, [&](raft::NodeId to, const raft::VoteReply&) {
            settled = settled || to == envelope.from;
        });
        if (!settled) {
            invariant_.violate(node.event,
                               fmt::format("n{} ignored the vote request of n{} for term {}, "
                                           "although it heard no leader",
                                           node.event.node,
                                           node_of(envelope.from),
                                           request.term));
        }
    });
}

/// Figure 3.1: the first up-to-date candidate of a new term gets the vote. The step has one input.
void Participation::check_refusal(const ObservedStep& step, const ObservedNode& node) {
    for_each_received<raft::VoteRequest>(step, [&](const auto& envelope, const auto& request) {
        for_each_sent<raft::VoteReply>(step, [&](raft::NodeId to, const raft::VoteReply& reply) {
            if (to == envelope.from && !reply.granted && !node.started &&
                request.term > node.before.term && request.last >= node.last) {
                invariant_.violate(node.event,
                                   fmt::format("n{} refused n{} its vote for the new term {}, "
                                               "although the candidate's log was up to date",
                                               node.event.node,
                                               node_of(to),
                                               request.term));
            }
        });
    });
}

/// §9.6: a server begins a term only after a quorum has granted its pre-vote.
void Participation::check_pre_vote(const State& state,
                                   const ObservedStep& step,
                                   const ObservedNode& node) {
    const raft::Term term = node.standing.term;
    if (node.standing.role != raft::Role::candidate || term == node.before.term ||
        term <= node.transfer_term || node.reconfigured) {
        return;
    }
    const auto granted = [&](raft::NodeId voter) {
        return voter == step.config.id || state.pre_votes.contains({term, voter});
    };
    if (!is_quorum(step.members, granted)) {
        invariant_.violate(
            node.event,
            fmt::format(
                "n{} began term {} without pre-votes from a quorum", node.event.node, term));
    }
}

/// §4.2.2: a leader that is being removed leads until its removal is committed.
void Participation::check_resignation(const ObservedStep& step,
                                      const ObservedNode& node,
                                      const ObservedCluster& cluster) {
    const raft::NodeId self = step.config.id;
    if (node.before.role == raft::Role::leader &&
        node.configurations.upper_bound(node.commit) != node.configurations.end() &&
        std::ranges::count(step.members.voters, self) == 0 &&
        std::ranges::count(step.members.outgoing, self) == 0 &&
        resigned_needlessly(step, node, cluster)) {
        invariant_.violate(node.event,
                           fmt::format("n{} stepped down in term {} before its removal was "
                                       "committed, although a quorum was responding",
                                       node.event.node,
                                       node.standing.term));
    }
}

/// §6.2: a leader steps down after an election timeout without a quorum. Two are allowed.
void Participation::check_quorum(State& state,
                                 const ObservedStep& step,
                                 const ObservedNode& node,
                                 const ObservedCluster& cluster) {
    const raft::Time since = step.now - 2 * cluster.longest_timeout();
    if (node.stable_at > since || step.now - state.quorum_checked_at < node.election_min) {
        return;
    }
    state.quorum_checked_at = step.now;
    const auto recent = [since](raft::NodeId, const ObservedNode::Contact& contact) {
        return contact.received_at > since;
    };
    if (!hears_quorum(step, node, recent)) {
        invariant_.violate(node.event,
                           fmt::format("n{} still led term {} after two election timeouts without "
                                       "responses from a quorum",
                                       node.event.node,
                                       node.standing.term));
    }
}

}  // namespace squall::harness::sim
