#include "harness/sim/timer_rules.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

namespace squall::harness::sim {

void TimerRules::observe(const ObservedStep& step,
                         const ObservedNode& node,
                         const ObservedCluster& cluster,
                         raft::Time deadline,
                         checker::TraceInvariant& invariant) {
    // Timeouts have nanoseconds, so random ones are never equal this often.
    constexpr std::size_t samples = 4;
    const raft::NodeId self = step.config.id;
    if (deadline < step.now - std::chrono::milliseconds(1)) {
        report_step(invariant, node, "left a timer expired, which would make its thread spin");
    }
    if (node.started) {
        reset_at_.erase(self);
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
        report_step(invariant,
                    node,
                    "campaigned less than an election timeout after it had heard a leader, voted "
                    "or campaigned");
    }
    if (campaigns || heard || voted) {
        reset_at_[self] = step.now;
    }
    if (campaigns && first_timeouts_.size() < samples && deadline != raft::Time::max() &&
        deadline - step.now >= cluster.shortest_timeout()) {
        first_timeouts_.push_back(deadline - step.now);
        if (static_cast<std::size_t>(std::ranges::count(first_timeouts_, deadline - step.now)) ==
                samples &&
            step.config.election_timeout_min < step.config.election_timeout_max) {
            report_step(invariant,
                        node,
                        fmt::format("chose the same election timeout as in the {} campaigns before",
                                    samples - 1));
        }
    }
}

}  // namespace squall::harness::sim
