#include "harness/sim/read_rules.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

namespace squall::harness::sim {

void ReadRules::before_step(const ObservedCluster& cluster) {
    committed_ = cluster.committed();
    led_term_ = cluster.led_term();
}

void ReadRules::observe(const ObservedStep& step,
                        const ObservedNode& node,
                        const ObservedCluster& cluster) {
    State& state = states_[step.config.id];
    if (node.started) {
        state = {};
    }
    state.now = step.now;
    const StepNumber number = cluster.step_number();
    if (node.role_changed) {
        state.transferred = 0;
        state.inherited = 0;
    }
    follow_leadership(state, step, number);
    for (const raft::replica::Input& input : step.inputs) {
        const auto* client = std::get_if<raft::replica::ClientInput>(&input);
        const auto* question =
            client == nullptr ? nullptr : std::get_if<raft::replica::Question>(&client->request);
        if (question != nullptr && question->freshness != raft::replica::Freshness::stale) {
            state.reads.push_back({client->token, number, step.now, committed_, led_term_});
        }
    }
    for (const raft::replica::ClientReply& answer : step.output.replies) {
        const auto read = std::ranges::find(state.reads, answer.token, &Read::id);
        if (read == state.reads.end()) {
            continue;
        }
        if (answer.reply.status == raft::replica::ReplyStatus::ok) {
            check_answer(state, step, node, *read, answer.reply.position.index, raft::no_node);
        }
        state.reads.erase(read);
    }
    for_each_sent<raft::ReadRequest>(step, [&](raft::NodeId to, const raft::ReadRequest& request) {
        State& leader = states_[to];
        leader.of_followers[step.config.id] = {request.nonce, number, leader.now, 0, 0};
    });
    for_each_sent<raft::ReadReply>(step, [&](raft::NodeId to, const raft::ReadReply& reply) {
        const auto read = state.of_followers.find(to);
        if (read != state.of_followers.end() && read->second.id == reply.nonce) {
            check_answer(state, step, node, read->second, reply.index, to);
        }
    });
}

void ReadRules::follow_leadership(State& state, const ObservedStep& step, StepNumber number) {
    if (step.standing.role != raft::Role::leader) {
        return;
    }
    for (const raft::Persist& write : step.writes) {
        if (!write.append.empty() && write.append.front().kind == raft::EntryKind::noop &&
            write.append.front().term == step.standing.term && state.inherited == 0) {
            state.inherited = write.append.front().index - 1;
        }
    }
    for_each_sent<raft::TimeoutNow>(step, [&](raft::NodeId, const raft::TimeoutNow&) {
        state.transferred = state.transferred == 0 ? number : state.transferred;
    });
}

/// `follower` requested the read index, and thereby acknowledged the leader; no_node for a client.
void ReadRules::check_answer(const State& state,
                             const ObservedStep& step,
                             const ObservedNode& node,
                             const Read& read,
                             raft::Index index,
                             raft::NodeId follower) {
    invariant_.seen();
    const auto report = [&](const std::string& reason) {
        invariant_.violate(
            node.event,
            fmt::format("n{} served a read at index {} {}", node.event.node, index, reason));
    };
    if (index < read.committed) {
        report(fmt::format("although index {} was committed before it arrived", read.committed));
        return;
    }
    if (node.standing.term < read.led_term) {
        report(fmt::format("in term {}, although term {} had a leader before it arrived",
                           node.standing.term,
                           read.led_term));
        return;
    }
    if (node.standing.role != raft::Role::leader || node.stable_since >= read.step) {
        return;  // Another leader or another quorum may have confirmed it.
    }
    const bool transferred = state.transferred != 0 && state.transferred < read.step;
    const bool leased = node.lease > raft::Duration::zero() && !transferred;
    const auto confirms = [&](raft::NodeId voter, const ObservedNode::Contact& contact) {
        return voter == follower || std::min(contact.sent, contact.received) > read.step ||
               (leased && contact.received_at > read.at - node.lease);
    };
    if (index < state.inherited) {
        report("before it had committed an entry of its own term");
    } else if (!hears_quorum(step, node, confirms)) {
        report(leased ? "although no quorum had acknowledged it as leader within the lease"
                      : "although no quorum had acknowledged it as leader since the read arrived");
    }
}

}  // namespace squall::harness::sim
