#include "checker/trace/quorums.hpp"

#include <algorithm>
#include <string>
#include <variant>

#include <fmt/format.h>

#include "checker/trace/majority.hpp"

namespace squall::checker {

void ElectionQuorums::durable(const TraceRecord& record, const TraceHardState& state) {
    Voter& voter = voters_[record.node];
    voter.traces_votes = voter.traces_votes || std::holds_alternative<TraceHardState>(record.body);
    voter.term = std::max(voter.term, state.term);
    if (state.vote != 0) {
        voter.votes.emplace(state.term, state.vote);
    }
}

void ElectionQuorums::role(const TraceRecord& record,
                           const TraceRole& role,
                           const TraceConfiguration* configuration) {
    if (role.role != "leader") {
        if (role.leader != 0) {
            voters_[record.node].followed.insert(role.term);
        }
        return;
    }
    const auto [place, first] = elections_.try_emplace(role.term);
    if (!first) {
        return;
    }
    Election& election = place->second;
    election.event = TraceEventId::of(record);
    if (configuration != nullptr) {
        election.configuration = *configuration;
    }
    for (const auto& [node, voter] : voters_) {
        if (order_ == TraceOrder::real && may_have_voted(node, role.term, record.node)) {
            election.supporters.insert(node);
        }
    }
}

void ElectionQuorums::committed(const TraceCommit& commit) {
    if (!fixed_ || commit.omits_match) {
        return;
    }
    if (counted_.voters.empty()) {
        for (const auto& [node, index] : commit.match) {
            counted_.voters.push_back(node);
        }
    }
    fixed_ = std::ranges::equal(
        counted_.voters, commit.match, {}, {}, [](const auto& entry) { return entry.first; });
    if (const auto election = elections_.find(commit.term); election != elections_.end()) {
        election->second.committed = true;
    }
}

bool ElectionQuorums::may_have_voted(NodeId node, std::uint64_t term, NodeId leader) const {
    const Voter& voter = voters_.at(node);
    if (voter.votes.contains({term, leader})) {
        return true;
    }
    const auto other = voter.votes.lower_bound({term, 0});
    if (other != voter.votes.end() && other->first == term) {
        return false;
    }
    // A vote that counted was traced before the election, and so before its result was known.
    return !voter.followed.contains(term) && (order_ != TraceOrder::real || voter.term > term);
}

std::set<NodeId> ElectionQuorums::supporters(std::uint64_t term,
                                             const Election& election,
                                             const TraceConfiguration& configuration) const {
    const NodeId leader = election.event.node;
    std::set<NodeId> nodes;
    for (const auto* half : {&configuration.voters, &configuration.outgoing}) {
        for (const NodeId node : *half) {
            const auto voter = voters_.find(node);
            // A leader may trace its own vote after its role, in the same step.
            if (node == leader || voter == voters_.end() || !voter->second.traces_votes ||
                (order_ == TraceOrder::real ? election.supporters.contains(node)
                                            : may_have_voted(node, term, leader))) {
                nodes.insert(node);
            }
        }
    }
    return nodes;
}

Check ElectionQuorums::added_to(TraceInvariant invariant) const {
    std::set<NodeId> assumed;
    for (const auto& [term, election] : elections_) {
        if (!election.configuration && !(fixed_ && election.committed)) {
            continue;
        }
        const TraceConfiguration& configuration =
            election.configuration ? *election.configuration : counted_;
        const std::set<NodeId> nodes = supporters(term, election, configuration);
        if (configuration.voters.empty() || is_majority(nodes, configuration)) {
            std::set<NodeId> traced;
            std::set<NodeId> untraced;
            for (const NodeId node : nodes) {
                const bool traces = voters_.contains(node) && voters_.at(node).traces_votes;
                (traces || node == election.event.node ? traced : untraced).insert(node);
            }
            if (!untraced.empty() && !is_majority(traced, configuration)) {
                assumed.merge(untraced);
            }
            continue;
        }
        std::string names;
        for (const NodeId node : nodes) {
            names += fmt::format(" n{}", node);
        }
        invariant.violate(election.event,
                          fmt::format("n{} led term {} without a quorum: of its voters, at most{} "
                                      "had a durable vote for it",
                                      election.event.node,
                                      term,
                                      names.empty() ? " none" : names),
                          Anomaly::led_without_quorum);
    }
    Check check = invariant.check();
    for (const NodeId node : assumed) {
        check.details.push_back(fmt::format(
            "the votes of n{} were assumed, because it traces no hard_state events", node));
    }
    return check;
}

}  // namespace squall::checker
