#include "harness/drivers/sim/extra/leader_rules.hpp"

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
                          Findings& findings) {
    State& state = states_[step.config.id];
    const raft::Duration tenure = step.now - state.role_since;
    if (node.role_changed) {
        state = {};
        state.role_since = step.now;
    }
    if (node.standing.role == raft::Role::leader) {
        judge_matches(state, step, node, peers, findings);
        judge_disk(state, step, node, cluster, peers, findings);
    } else if (node.before.role == raft::Role::leader && !node.reconfigured &&
               !step.inputs.empty() &&
               std::ranges::count(step.members.voters, step.config.id) > 0 &&
               resigned_needlessly(step, node, cluster)) {
        findings.deviation("a leader steps down although a quorum responds and its disk works");
        // One resignation costs one election. A series of them leaves little time for requests.
        constexpr int early_resignations_max = 4;
        if (tenure < 4 * cluster.longest_timeout() &&
            ++early_resignations_ > early_resignations_max) {
            findings.violation(
                node,
                "stable-leader",
                "stepped down needlessly soon after its election, as earlier leaders had");
        }
    }
}

void LeaderRules::judge_matches(State& state,
                                const ObservedStep& step,
                                const ObservedNode& node,
                                std::span<const raft::Progress> peers,
                                Findings& findings) {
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
            findings.deviation("a leader ignores an acknowledgement");
        }
    }
    for (const raft::Progress& peer : peers) {
        if (peer.match > state.acknowledged[peer.id]) {
            findings.violation(node,
                               "match-acknowledged",
                               "counted an entry that a follower had not acknowledged",
                               fmt::format("index {} of n{} in term {}",
                                           peer.match,
                                           node_of(peer.id),
                                           node.standing.term));
        }
    }
    for_each_sent<raft::TimeoutNow>(step, [&](raft::NodeId to, const raft::TimeoutNow&) {
        if (!node.log_changed && state.acknowledged[to] < node.last.index) {
            // The votes keep this safe, and "features" requires that transfers succeed.
            findings.deviation("a leader hands over before its target has the whole log");
        }
    });
}

/// A leader applies only durable entries, so with a hanging disk it serves nobody. The checks
/// "features" and "availability" bound that outage.
void LeaderRules::judge_disk(State& state,
                             const ObservedStep& step,
                             const ObservedNode& node,
                             const ObservedCluster& cluster,
                             std::span<const raft::Progress> peers,
                             Findings& findings) {
    const bool behind = std::ranges::any_of(peers, [&](const raft::Progress& peer) {
        return peer.match > node.durable_last &&
               std::ranges::count(step.members.voters, peer.id) > 0;
    });
    if (std::exchange(state.durable, node.durable_last) != node.durable_last || !behind ||
        node.reconfigured) {
        state.behind_since.reset();
        return;
    }
    // The node may need a heartbeat to notice, and a pause may lie just before that.
    const bool beats = std::ranges::any_of(step.output.messages, [](const raft::Envelope& sent) {
        return std::holds_alternative<raft::Heartbeat>(sent.message);
    });
    if (!state.behind_since && beats && step.inputs.size() == 1 &&
        std::holds_alternative<raft::replica::TickInput>(step.inputs.front())) {
        state.behind_since = step.now;
    }
    if (state.behind_since && step.now - *state.behind_since > 2 * cluster.longest_timeout()) {
        findings.deviation("a leader stays after its disk has hung for two election timeouts");
    }
}

}  // namespace squall::harness::sim
