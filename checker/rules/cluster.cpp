#include "checker/rules/cluster.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <tuple>

#include <fmt/format.h>

#include "history/assert.hpp"

namespace squall::checker::rules {

namespace {

/// Stored failure groups of simulated runs contain these titles.
const char* title_of_check(std::string_view check) {
    if (check == "vote-rules") {
        return "Voting (dissertation §3.4, §3.6, §4.2.3)";
    }
    if (check == "log-rules") {
        return "Logs and snapshots (dissertation §3.5, §3.8, §4.1, §5.1)";
    }
    return check == "read-rules" ? "Read-only queries (dissertation §6.4)"
                                 : "Availability (dissertation §3.4, §4.1, §4.2.2, §6.2, §9.6)";
}

/// The invariants speak of roles and of a node's vote for itself, which messages only imply.
void state_as_observed(const Cluster& cluster,
                       Rule rule,
                       const Message& first,
                       const Message& second,
                       Finding& finding) {
    if (rule == Rule::one_leader) {
        finding.reason = fmt::format(
            "Election Safety (§5.2): n{} and n{} both sent appends or heartbeats as leaders of "
            "term {}",
            first.from,
            second.from,
            second.term);
    } else if (rule == Rule::complete_leader) {
        finding.node = cluster.name((first.term > second.term ? first : second).from);
        finding.headline =
            "{} sent appends or heartbeats, but lacked an entry that was committed in an earlier "
            "term";
    } else if (rule == Rule::one_vote &&
               (first.kind == Kind::vote_response) != (second.kind == Kind::vote_response)) {
        const Message& own = first.kind == Kind::vote_response ? second : first;
        const Message& grant = first.kind == Kind::vote_response ? first : second;
        const bool campaigns = own.kind == Kind::vote_request;
        finding.reason = fmt::format(
            "One vote per term (§5.2): n{} {} in term {}, and also voted for n{} in that term; a "
            "candidate must vote for itself",
            finding.node,
            campaigns ? "requested votes" : "sent appends or heartbeats",
            own.term,
            cluster.name(grant.to));
        finding.headline =
            campaigns ? "{} requested votes and voted for another node in one term"
                      : "{} sent appends or heartbeats and voted for another node in one term";
    }
}

/// Returns the request that the message acknowledges, or null if there is not exactly one.
Claim request_of(const Message& message, const Cluster& cluster) {
    const auto responder = cluster.nodes.find(message.from);
    if (message.request || !message.granted || !is_follower_response(message.kind) ||
        responder == cluster.nodes.end()) {
        return message.request;
    }
    const Requests& requests = responder->second.process.requests;
    // Some Rafts answer a heartbeat with an append response.
    const Request* request =
        requests.fits_heartbeat(message) ? nullptr : requests.pair(message).request;
    // After a restart, the responder knows only later requests.
    return request != nullptr && request->first == request->latest &&
                   request->first->sent <= message.sent
               ? request->first
               : nullptr;
}

}  // namespace

Contact& Node::contact(NodeId peer) {
    const auto found = std::ranges::find(process.contacts, peer, &Contact::peer);
    return found == process.contacts.end() ? process.contacts.emplace_back(Contact{peer}) : *found;
}

void Node::give(LogId entry) {
    if (was_given({entry.term, entry.index - 1})) {
        Index& last = std::prev(given.upper_bound(entry))->second;
        last = std::max(last, entry.index);
    } else {
        given.try_emplace(entry, entry.index);
    }
}

bool Node::was_given(LogId entry) const {
    const auto run = std::make_reverse_iterator(given.upper_bound(entry));
    return run != given.rend() && run->first.term == entry.term && run->second >= entry.index;
}

void Node::sync(LogId last) {
    Index& index = synced[last.term == 0 ? std::numeric_limits<Term>::max() : last.term];
    index = std::max(index, last.index);
}

bool Node::may_have_synced(LogId entry) const {
    return entry.index == 0 ||
           std::any_of(synced.lower_bound(entry.term), synced.end(), [entry](const auto& each) {
               return each.second >= entry.index;
           });
}

void Node::withdraw(const Request& append) {
    const auto copies = offered.find(append.end_max);
    if (append.end_min == append.end_max && copies != offered.end() && --copies->second == 0) {
        offered.erase(copies);
    }
}

Index Node::compacted_max() const {
    return std::min(told_commit, std::max(held, offered.empty() ? 0 : offered.rbegin()->first));
}

Cluster::Cluster(Setup given)
    : setup(std::move(given)), findings(setup), configurations{{0, setup.voters, {}, {}}} {}

Node& Cluster::node(NodeId id) {
    const auto [place, first] = nodes.try_emplace(id);
    if (first) {
        place->second.id = id;
        place->second.name = name(id);
        place->second.lease = setup.features.leases ? setup.lease : Duration{};
    }
    return place->second;
}

bool Cluster::may_decide_alone(const Node& node) const {
    const auto alone = [&node](const TraceConfiguration& members) {
        return checker::is_quorum(members, [&node](NodeId voter) { return voter == node.id; });
    };
    const std::vector<TraceConfiguration>& own = node.process.deciding;
    return std::ranges::any_of(own.empty() ? configurations : own, alone);
}

bool Cluster::has_votes(const Node& candidate,
                        const std::set<std::pair<Term, NodeId>>& ballots,
                        Term term) const {
    return is_quorum(candidate, [&](NodeId voter) {
        return voter == candidate.id || ballots.contains({term, voter});
    });
}

bool Cluster::may_hold(const Node& holder, LogId entry) const {
    // The first leader of a cluster may be appointed instead of elected.
    // A winner may append to its log and crash before it sends anything.
    return !findings.applies(Rule::append_consistency) || entry.term == 0 ||
           entry.index <= std::max(bootstrapped, holder.covered) || holder.was_given(entry) ||
           holder.led.contains(entry.term) || has_votes(holder, holder.votes, entry.term);
}

std::vector<QuotedMessage> Cluster::quote(const std::vector<Claim>& claims) const {
    std::vector<QuotedMessage> quotes;
    std::vector<Claim> all = claims;
    for (const Claim& claim : claims) {
        const Claim request = claim ? request_of(*claim, *this) : nullptr;
        // A rule may have kept its own copy of the request.
        if (request && std::ranges::none_of(all, [&request](const Claim& other) {
                return other &&
                       std::tie(other->from, other->to, other->sent, other->token) ==
                           std::tie(request->from, request->to, request->sent, request->token);
            })) {
            all.push_back(request);
        }
    }
    for (const Claim& claim : all) {
        if (claim) {
            quotes.push_back({name(claim->from),
                              name(claim->to),
                              claim->sent,
                              claim->text ? *claim->text : describe(*claim)});
        }
    }
    return quotes;
}

void Cluster::report(Rule rule,
                     const Node& culprit,
                     const std::string& predicate,
                     std::initializer_list<Claim> claims) {
    if (!findings.applies(rule)) {
        return;
    }
    std::string sentence = fmt::format("n{} {}", culprit.name, predicate);
    std::optional<TraceEventId> event;
    if (step != nullptr) {
        TraceInvariant located("", title_of_check(entry_of(rule).check), "");
        located.violate(step->event, sentence);
        sentence = located.check().reason;
        event = step->event;
    }
    findings.add(rule,
                 {.node = culprit.name,
                  .reason = std::move(sentence),
                  .event = event,
                  .messages = quote(claims)});
}

TraceEventId Cluster::as_event(const Claim& claim) {
    SQUALL_ASSERT(claim);
    // An older message still counts, but is no longer quoted.
    constexpr std::size_t events_max = 100'000;
    if (events.size() == events_max) {
        events.pop_front();
        ++events_dropped;
    }
    events.push_back(claim);
    return {name(claim->from), TraceInvariant::implied, events_dropped + events.size() - 1};
}

void Cluster::adopt(Rule rule, const TraceInvariant& invariant) {
    if (invariant.holds() || !findings.applies(rule) || !adopted.insert(rule).second) {
        return;
    }
    const Check check = invariant.check();
    std::vector<Claim> claims;
    for (const TraceEventId& event : check.traced) {
        if (event.sequence >= events_dropped) {
            claims.push_back(events.at(event.sequence - events_dropped));
        }
    }
    Finding finding{.node = check.traced.front().node, .reason = check.reason};
    if (claims.size() == 2) {
        state_as_observed(*this, rule, *claims[1], *claims[0], finding);
    }
    finding.messages = quote(claims);
    findings.add(rule, std::move(finding));
}

}  // namespace squall::checker::rules
