#include "harness/sim/leader_rules.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"

namespace squall::harness::sim {

namespace {

/// Returns the index that a response of this term acknowledges, or 0.
[[nodiscard]] raft::Index acknowledged_by(const raft::Message& message, raft::Term term) {
    if (const auto* append = std::get_if<raft::AppendReply>(&message)) {
        return append->success && append->term == term ? append->match : 0;
    }
    const auto* snapshot = std::get_if<raft::SnapshotReply>(&message);
    return snapshot != nullptr && snapshot->installed && snapshot->term == term ? snapshot->match
                                                                                : 0;
}

}  // namespace

void LeaderRules::observe(const ObservedStep& step,
                          const ObservedNode& node,
                          const ObservedCluster& cluster,
                          std::span<const raft::Progress> peers,
                          checker::TraceInvariant& invariant) {
    State& state = states_[step.config.id];
    if (node.role_changed) {
        state = {};
    }
    if (node.standing.role == raft::Role::leader) {
        report_step(invariant, node, judge_matches(state, step, node, peers));
        report_step(invariant, node, judge_disk(state, step, node, cluster, peers));
    } else if (node.before.role == raft::Role::leader && !node.reconfigured &&
               !step.inputs.empty() &&
               std::ranges::count(step.members.voters, step.config.id) > 0 &&
               resigned_needlessly(step, node, cluster)) {
        report_step(invariant,
                    node,
                    "stepped down, although a quorum was responding and its disk was working");
    }
}

std::string LeaderRules::judge_matches(State& state,
                                       const ObservedStep& step,
                                       const ObservedNode& node,
                                       std::span<const raft::Progress> peers) {
    std::string problem;
    for (const raft::replica::Input& input : step.inputs) {
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        if (peer == nullptr || peer->envelope.to != step.config.id) {
            continue;
        }
        const raft::Index index = acknowledged_by(peer->envelope.message, node.standing.term);
        raft::Index& highest = state.acknowledged[peer->envelope.from];
        highest = std::max(highest, index);
        const auto known = std::ranges::find(peers, peer->envelope.from, &raft::Progress::id);
        if (step.inputs.size() == 1 && known != peers.end() && known->match < index) {
            problem =
                fmt::format("ignored that n{} acknowledged index {}", node_of(known->id), index);
        }
    }
    for (const raft::Progress& peer : peers) {
        if (peer.match > state.acknowledged[peer.id]) {
            problem =
                fmt::format("counts index {} for n{}, which did not acknowledge it in term {}",
                            peer.match,
                            node_of(peer.id),
                            node.standing.term);
        }
    }
    for_each_sent<raft::TimeoutNow>(step, [&](raft::NodeId to, const raft::TimeoutNow&) {
        if (!node.log_changed && state.acknowledged[to] < node.last.index) {
            problem = fmt::format("told n{} to take over before it had the whole log", node_of(to));
        }
    });
    return problem;
}

/// A leader applies only durable entries, so with a hanging disk it serves nobody.
std::string LeaderRules::judge_disk(State& state,
                                    const ObservedStep& step,
                                    const ObservedNode& node,
                                    const ObservedCluster& cluster,
                                    std::span<const raft::Progress> peers) {
    const bool behind = std::ranges::any_of(peers, [&](const raft::Progress& peer) {
        return peer.match > node.durable_last &&
               std::ranges::count(step.members.voters, peer.id) > 0;
    });
    if (std::exchange(state.durable, node.durable_last) != node.durable_last || !behind ||
        node.reconfigured) {
        state.behind_since.reset();
        return {};
    }
    // The node may need a heartbeat to notice, and a pause may lie just before that.
    const bool beats = std::ranges::any_of(step.output.messages, [](const raft::Envelope& sent) {
        return std::holds_alternative<raft::Heartbeat>(sent.message);
    });
    if (!state.behind_since && beats && step.inputs.size() == 1 &&
        std::holds_alternative<raft::replica::TickInput>(step.inputs.front())) {
        state.behind_since = step.now;
    }
    return state.behind_since && step.now - *state.behind_since > 2 * cluster.longest_timeout()
               ? "kept leading although its disk had hung for two election timeouts"
               : "";
}

}  // namespace squall::harness::sim
