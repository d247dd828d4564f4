#include "harness/sim/vote_rules.hpp"

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"

namespace squall::harness::sim {

void VoteRules::observe(const ObservedStep& step, const ObservedNode& node) {
    State& state = states_[step.config.id];
    // A promise outlives a restart only if the node recovers the lease with its configuration.
    if (node.reconfigured && (node.log_changed || node.lease != state.heard.lease)) {
        state.heard = {};
    }
    if (node.role_changed) {
        state.objections.erase(state.objections.begin(),
                               state.objections.lower_bound({node.before.term, 0, false}));
        state.votes.erase(state.votes.begin(), state.votes.lower_bound({node.before.term, 0}));
    }
    for_each_received<raft::VoteRequest>(step, [&](const auto& envelope, const auto& request) {
        const char* const reason = objection(state, node, request);
        const auto known =
            state.objections.try_emplace({request.term, envelope.from, request.pre_vote}, reason);
        if (reason == nullptr) {
            known.first->second = nullptr;  // A delayed grant may answer any copy of the request.
        }
    });
    for_each_received<raft::VoteReply>(step, [&](const auto& envelope, const auto& reply) {
        if (reply.granted && !reply.pre_vote) {
            state.votes.emplace(reply.request_term, envelope.from);
        }
    });
    check_grants(state, step, node);
    check_requests(step, node);
    if (node.role_changed) {
        check_roles(state, step, node);
    }
    for_each_received<raft::Heartbeat>(step, [&](const auto& envelope, const auto& heartbeat) {
        for_each_sent<raft::HeartbeatReply>(step, [&](raft::NodeId to, const auto& reply) {
            if (to == envelope.from && reply.term == heartbeat.term &&
                reply.round == heartbeat.round && !node.reconfigured) {
                state.heard = {step.now, heartbeat.term, to, node.lease};
            }
        });
    });
}

const char* VoteRules::objection(const State& state,
                                 const ObservedNode& node,
                                 const raft::VoteRequest& request) {
    // If the log changed in this step, its state at the time of the request is unknown.
    if (!node.log_changed && request.last < node.last) {
        return "its own log was more up to date";
    }
    const Heard& heard = state.heard;
    if (request.transfer || heard.term == 0) {
        return nullptr;
    }
    if (node.now < heard.at + heard.lease) {
        return "the lease that it had promised to a leader had not expired";
    }
    const bool follows = node.before.term == heard.term && node.before.leader == heard.leader;
    return follows && node.now < heard.at + node.election_min
               ? "it had heard from its leader within the minimum election timeout"
               : nullptr;
}

void VoteRules::check_grants(const State& state,
                             const ObservedStep& step,
                             const ObservedNode& node) {
    for_each_sent<raft::VoteReply>(step, [&](raft::NodeId to, const raft::VoteReply& reply) {
        if (!reply.granted) {
            return;
        }
        invariant_.seen();
        const auto known = state.objections.find({reply.request_term, to, reply.pre_vote});
        const bool durable = reply.pre_vote || node.durable_state.term > reply.request_term ||
                             node.durable_state == raft::HardState{reply.request_term, to};
        const char* const reason = !durable                          ? "the vote was not durable"
                                   : known == state.objections.end() ? nullptr
                                                                     : known->second;
        if (reason != nullptr) {
            invariant_.violate(node.event,
                               fmt::format("n{} granted n{} a {} for term {}, although {}",
                                           node.event.node,
                                           node_of(to),
                                           reply.pre_vote ? "pre-vote" : "vote",
                                           reply.request_term,
                                           reason));
        }
    });
}

void VoteRules::check_requests(const ObservedStep& step, const ObservedNode& node) {
    for_each_sent<raft::VoteRequest>(step, [&](raft::NodeId, const raft::VoteRequest& request) {
        // A request waits for the disk. Meanwhile, only a follower's log can change.
        const bool current = request.pre_vote || (node.standing.role == raft::Role::candidate &&
                                                  node.standing.term == request.term);
        if (current && !node.log_changed && request.last != node.last) {
            invariant_.violate(node.event,
                               fmt::format("n{} requested votes with entry {} of term {}, but its "
                                           "log ended with entry {} of term {}",
                                           node.event.node,
                                           request.last.index,
                                           request.last.term,
                                           node.last.index,
                                           node.last.term));
        } else if (request.transfer && request.term > node.transfer_term) {
            invariant_.violate(node.event,
                               fmt::format("n{} claimed a leadership transfer for term {} that no "
                                           "leader had requested",
                                           node.event.node,
                                           request.term));
        }
    });
}

void VoteRules::check_roles(const State& state,
                            const ObservedStep& step,
                            const ObservedNode& node) {
    const raft::Standing& standing = node.standing;
    const auto voted = [&](raft::NodeId voter) {
        return voter == step.config.id ? node.durable_state == raft::HardState{standing.term, voter}
                                       : state.votes.contains({standing.term, voter});
    };
    if (standing.role == raft::Role::leader && !node.reconfigured &&
        !is_quorum(step.members, voted)) {
        invariant_.violate(node.event,
                           fmt::format("n{} became leader of term {} before it had received votes "
                                       "from a quorum",
                                       node.event.node,
                                       standing.term));
    }
    const Heard& heard = state.heard;
    if (standing.role != raft::Role::follower && node.before.role == raft::Role::follower &&
        heard.term != 0 && node.transfer_term <= heard.term && node.now < heard.at + heard.lease) {
        invariant_.violate(node.event,
                           fmt::format("n{} campaigned, although the lease that it had promised to "
                                       "n{} had not expired",
                                       node.event.node,
                                       node_of(heard.leader)));
    }
}

}  // namespace squall::harness::sim
