#include "harness/verdict/triage/election_stages.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "harness/run/run.hpp"
#include "history/assert.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness::triage::stages {
namespace {

/// Returns the latest candidate that has the votes of a majority, and has not used them.
std::optional<Stoppage> unused_majority(const PeriodMessages& judged) {
    std::map<std::pair<std::uint64_t, NodeId>, std::set<NodeId>> voters;
    std::uint64_t led = 0;
    for (const Messages* part : {&judged.before, &judged.during}) {
        for (const NodeMessage* message : *part) {
            led = is_from_leader(*message) ? std::max(led, message->term) : led;
            if (message->name == "vote_reply" && message->agreed && !message->pre_vote &&
                has_arrived(*message) &&
                message->received + judged.plan.timing.election_max < judged.period.to) {
                voters[{message->term, message->to}].insert(message->from);
            }
        }
    }
    for (auto each = voters.rbegin(); each != voters.rend() && each->first.first > led; ++each) {
        const auto [term, node] = each->first;
        if (judged.is_active(node) && judged.is_majority(each->second.size() + 1)) {
            return Stoppage{
                fmt::format("n{} receives the votes of a majority, but sends no append", node),
                fmt::format("in term {}, it received those of {}",
                            term,
                            nemesis::to_text({each->second.begin(), each->second.end()})),
                {node},
                {node, {"role"}}};
        }
    }
    return std::nullopt;
}

}  // namespace

std::optional<Stoppage> silent_node(const PeriodMessages& judged, const Messages& messages) {
    for (const NodeId node : judged.period.active) {
        const Messages received = only(messages, [node](const NodeMessage& message) {
            return message.to == node && has_arrived(message);
        });
        if (received.size() >= several && only(judged.during, [node](const NodeMessage& message) {
                                              return message.from == node;
                                          }).empty()) {
            return judged.with_round(
                {fmt::format("n{} receives messages, but sends its peers none", node),
                 fmt::format("{} messages reached n{}", received.size(), node),
                 {node}},
                received);
        }
    }
    return std::nullopt;
}

Stoppage changing_leaders(const PeriodMessages& judged, const std::set<std::uint64_t>& terms) {
    std::map<NodeId, std::set<std::uint64_t>> campaigns;
    for (const NodeMessage* request : named(judged.during, "vote_request")) {
        campaigns[request->from].insert(request->term);
    }
    Stoppage stoppage{
        "the leader keeps changing",
        fmt::format(
            "{} terms from {} to {} had a leader", terms.size(), *terms.begin(), *terms.rbegin()),
        {}};
    const auto most = std::ranges::max_element(
        campaigns, {}, [](const auto& entry) { return entry.second.size(); });
    if (most == campaigns.end()) {
        return stoppage;
    }
    const NodeId node = most->first;
    stoppage.figures +=
        fmt::format("; n{} campaigned most often, in {} terms", node, most->second.size());
    stoppage.suspects = {node};
    stoppage.state = {node, {"role"}};
    return judged.with_round(
        stoppage, only(named(judged.during, "vote_request"), [node](const NodeMessage& request) {
            return request.from == node;
        }));
}

Stoppage repeated_elections(const PeriodMessages& judged,
                            NodeId leader,
                            const std::set<std::uint64_t>& terms) {
    Stoppage stoppage = changing_leaders(judged, terms);
    stoppage.sentence = fmt::format("n{} leads one term after another", leader);
    // A follower that hears nothing from its leader starts the next election.
    for (const NodeId follower : nemesis::others(judged.period.active, {leader})) {
        const Messages sent = judged.between(leader, follower);
        if (only(sent, is_from_leader).empty() && !has_unrecognized(sent) &&
            !changes_members(judged.plan)) {
            stoppage.sentence += fmt::format(", but sends n{} no append", follower);
            stoppage.suspects = {leader};
            stoppage.state = {leader, {"role", "next_index"}};
            const Messages appends = only(judged.during, [leader](const NodeMessage& message) {
                return message.from == leader && is_from_leader(message);
            });
            SQUALL_ASSERT(!appends.empty());
            stoppage.round = {appends.back()};
            stoppage.repeats = 1;
            break;
        }
    }
    return stoppage;
}

std::optional<Stoppage> election(const PeriodMessages& judged, Time since) {
    const Messages later =
        only(judged.during, [since](const NodeMessage& message) { return message.sent > since; });
    if (auto silent = silent_node(judged, later)) {
        return silent;
    }
    if (!only(later, is_from_leader).empty()) {
        return std::nullopt;  // A fault isolates the leader.
    }
    if (has_unrecognized(judged.during)) {
        return std::nullopt;
    }
    if (auto unused = unused_majority(judged)) {
        return unused;
    }
    const Messages requests = named(later, "vote_request");
    if (requests.empty()) {
        return Stoppage{"no node campaigns or sends appends",
                        fmt::format("neither was sent after {:.3f} s, until the end of that time",
                                    history::to_seconds(since)),
                        judged.period.active};
    }
    const NodeId node = requests.back()->from;
    const Messages own =
        only(requests, [node](const NodeMessage& request) { return request.from == node; });
    const Messages replies = only(named(later, "vote_reply"),
                                  [node](const NodeMessage& reply) { return reply.to == node; });
    const Messages grants = only(replies, [](const NodeMessage& reply) { return reply.agreed; });
    const bool repeats =
        own.size() >= several * judged.plan.nodes && own.front()->term == own.back()->term;
    const char* what = own.back()->pre_vote ? "pre-votes" : "votes";
    return judged.with_round(
        {repeats ? fmt::format("n{} keeps requesting {} for term {}, and no leader emerges",
                               node,
                               what,
                               own.back()->term)
                 : fmt::format("n{} requests {}, but no leader emerges", node, what),
         fmt::format("it sent {} requests in terms {} to {}; its peers granted {} and refused {}",
                     own.size(),
                     own.front()->term,
                     own.back()->term,
                     grants.size(),
                     replies.size() - grants.size()),
         {node},
         {node, {"role", "term"}}},
        own);
}

}  // namespace squall::harness::triage::stages
