#include "checker/rules/voting.hpp"

#include <fmt/format.h>

#include "checker/rules/participation.hpp"
#include "checker/rules/promises.hpp"

namespace squall::checker::rules {

namespace {

/// A node may campaign while its removal is uncommitted, and then has no vote for itself (§4.2.2).
bool always_votes(const Cluster& cluster, const Node& node) {
    const auto includes = [&node](const TraceConfiguration& members) {
        return std::ranges::count(members.voters, node.id) > 0;
    };
    return cluster.setup.members == Members::fixed ||
           (cluster.findings.has(Evidence::members) &&
            std::ranges::all_of(cluster.configurations, includes));
}

}  // namespace

void Voting::request_sent(Node& node, const Message& request) {
    const Claim claim = keep(request);
    // A pre-vote changes no term, so even a response without a token may state the voter's own.
    if (request.token || request.pre_vote) {
        requests_[{node.id, request.to, request.pre_vote, request.token.value_or(0)}] = claim;
    }
    if (request.log) {
        cluster_.findings.gain(Evidence::candidate_logs);
        if (cluster_.led_term == 0) {
            cluster_.bootstrapped = std::max(cluster_.bootstrapped, request.log->index);
        }
        check_candidate_log(node, claim, *request.log);
    }
    // Some Rafts keep the flag when the election of a transfer times out and is repeated. Winning
    // it ends the transfer.
    const bool used =
        node.process.led_term >= node.process.transfer_term && node.process.led_term < request.term;
    if (request.transfer && request.term > node.process.transfer_term &&
        (cluster_.setup.steps || node.process.transfer_term == 0 || used)) {
        cluster_.report(
            Rule::transfer_requested,
            node,
            fmt::format("claimed a leadership transfer for term {} that no leader had requested",
                        request.term),
            {claim});
    }
    if (cluster_.setup.steps) {
        if (!request.pre_vote) {
            promise(node, {request.term, node.id}, claim);
        }
        return;
    }
    node.heard = {};
    for (const NodeId voter : {node.id, request.to}) {
        if (auto& voters = cluster_.electorate.voters;
            cluster_.setup.members == Members::fixed && std::ranges::count(voters, voter) == 0) {
            voters.insert(std::ranges::upper_bound(voters, voter), voter);
        }
    }
    if (request.pre_vote || !node.process.campaigns.try_emplace(request.term, claim).second) {
        return;
    }
    cluster_.candidacies[{request.term, node.id}] = claim;
    node.process.outdated_vote = node.process.outdated_acceptance = nullptr;
    // A node may resume its own candidacy after a restart, unless it has lost the entries that it
    // sent in that term.
    const bool resumes = node.replicated == request.term
                             ? !request.log || request.log->term == request.term
                             : node.promised == Vote{request.term, node.id};
    if (const ClaimedTerm& before = node.process.start_term;
        before.claim && request.term <= before.term && !resumes) {
        cluster_.report(
            Rule::persistent_vote,
            node,
            fmt::format(
                "began term {} after a restart, although it had used or accepted term {} before",
                request.term,
                before.term),
            {claim, before.claim});
    }
    if (!request.transfer) {
        check_pre_vote(cluster_, node, request.term, claim);
    }
}

void Voting::check_candidate_log(const Node& node, const Claim& request, LogId last) {
    const auto report = [&](Rule rule, const std::string& fact, const Claim& other) {
        cluster_.report(rule,
                        node,
                        fmt::format("requested votes with entry {} of term {}, but {}",
                                    cluster_.own(last.index),
                                    last.term,
                                    fact),
                        {request, other});
    };
    if (const Step* step = cluster_.step) {
        // A request waits for the disk. Meanwhile, only a follower's log can change.
        const bool current = request->pre_vote || (step->after.role == Role::candidate &&
                                                   step->after.term == request->term);
        if (current && !step->log_changed && last != step->last) {
            report(Rule::candidate_log,
                   fmt::format(
                       "its log ended with entry {} of term {}", step->last.index, step->last.term),
                   {});
        }
        return;
    }
    // A pre-vote changes no term, so it may have been decided before an acknowledgement of the same
    // process.
    if (const Acknowledgement* owed = node.owes(request->term);
        owed != nullptr && last < owed->entry && (!request->pre_vote || owed->before_restart)) {
        report(owed->before_restart ? Rule::persistent_log : Rule::candidate_log,
               fmt::format("it had acknowledged entry {} of term {}",
                           cluster_.own(owed->entry.index),
                           owed->entry.term),
               owed->claim);
    } else if (!cluster_.may_hold(node, last)) {
        report(Rule::candidate_log, "it had neither received that entry nor won its term", {});
    }
}

std::optional<Objection> Voting::outdated_log(const Node& node, const Request& request) const {
    const Step* step = cluster_.step;
    const Acknowledgement* owed = node.owes(request.first->term);
    // The log at the decision is unknown if it changed in this step, and for a pre-vote, after
    // which the voter may accept further entries.
    if (step != nullptr ? step->log_changed : owed == nullptr || request.first->pre_vote) {
        return std::nullopt;
    }
    const std::optional<LogId>& last = step != nullptr ? request.latest->log : request.log;
    if (!last || *last >= (step != nullptr ? step->last : owed->entry)) {
        return std::nullopt;
    }
    if (step != nullptr) {
        return Objection{Rule::vote_up_to_date, "its own log was more up to date"};
    }
    return Objection{
        Rule::vote_up_to_date,
        owed->before_restart
            ? "it had acknowledged a later entry than the candidate's last before a restart"
            : "it had acknowledged a later entry than the candidate's last",
        owed->claim};
}

std::optional<Objection> Voting::heard_leader(const Node& node, const Message& request) const {
    const Heard& heard = node.heard;
    // A leader that transfers its role releases its followers.
    if (request.transfer || heard.term == 0) {
        return std::nullopt;
    }
    if (const Step* step = cluster_.step) {
        if (node.now < heard.at + heard.lease) {
            return Objection{Rule::lease_promise,
                             "the lease that it had promised to a leader had not expired"};
        }
        if (step->before.term != heard.term || step->before.leader != heard.leader ||
            node.now >= heard.at + node.election_min) {
            return std::nullopt;
        }
    } else if (request.from == heard.leader || request.term <= heard.term) {
        // The leader's own campaign shows that it has stepped down, and a vote in its term cannot
        // depose it.
        return std::nullopt;
    }
    return Objection{Rule::leader_stickiness,
                     "it had heard from its leader within the minimum election timeout",
                     heard.claim};
}

void Voting::request_delivered(Node& node, const Message& request) {
    // Steps do not know when their inputs were sent.
    Message original = request;
    if (const auto sent =
            requests_.find({request.from, node.id, request.pre_vote, request.token.value_or(0)});
        cluster_.setup.steps && sent != requests_.end()) {
        original.sent = sent->second->sent;
    }
    Request& known = node.process.requests.add(original, node.process.term, node.acknowledged);
    std::optional<Objection> objection =
        cluster_.setup.steps ? outdated_log(node, known) : std::nullopt;
    objection = objection ? objection : heard_leader(node, request);
    // A delayed grant may respond to any copy of the request.
    if (known.first == known.latest || !objection) {
        known.objection = objection;
    }
}

void Voting::response_sent(Node& node, const Message& response) {
    cluster_.findings.gain(Evidence::votes, !response.pre_vote);
    if (!response.granted) {
        return;
    }
    const Pairing pairing = node.process.requests.pair(response);
    const Claim claim = keep(response);
    const Term term = pairing.quote ? pairing.quote->term : response.term;
    const auto report = [&](const Objection& objection) {
        cluster_.report(objection.rule,
                        node,
                        fmt::format("granted n{} a {} for term {}, although {}",
                                    cluster_.name(response.to),
                                    response.pre_vote ? "pre-vote" : "vote",
                                    term,
                                    objection.reason),
                        {claim, pairing.quote, objection.claim});
    };
    if (pairing.outdated_by != nullptr && !response.pre_vote) {
        const bool restarted = pairing.outdated_by->claim == node.process.start_term.claim;
        report(
            {Rule::vote_current_term,
             restarted ? "it had been in a later term before a restart" : "it was in a later term",
             pairing.outdated_by->claim});
        return;
    }
    // Some Rafts record their leader as their vote, and so grant its delayed request.
    if (node.newest_leader >= term && cluster_.node(response.to).led.contains(term)) {
        return;
    }
    if (!response.pre_vote && (pairing.request != nullptr || cluster_.setup.steps)) {
        // A later durable term rules out a second vote as well.
        if (node.durable_vote.term <= term && node.durable_vote != Vote{term, response.to}) {
            report({Rule::vote_after_sync, "the vote was not durable"});
        }
        // A candidate may send requests while it syncs its own vote, and lose that vote in a crash.
        // So only a campaign of this process counts.
        if (const auto own = node.process.campaigns.find(term);
            own != node.process.campaigns.end() && always_votes(cluster_, node)) {
            voted(node, {term, node.id}, own->second);
        }
        voted(node, {term, response.to}, claim);
    }
    if (pairing.request == nullptr) {
        return;
    }
    std::optional<Objection> objection = pairing.request->objection;
    // Without steps, time counts from the sending of the heartbeat, and half of the timeout is left
    // for coarse ticks. A node may also forget a leader that is removed.
    if (!cluster_.setup.steps &&
        !(objection && node.heard.term == objection->claim->term &&
          node.released_below <= node.heard.term && !node.clock_fault &&
          cluster_.findings.has(Evidence::members) && cluster_.configurations.size() == 1 &&
          cluster_.findings.applies(Rule::leader_stickiness) &&
          response.sent < objection->claim->sent + cluster_.setup.election_min / 2)) {
        objection = outdated_log(node, *pairing.request);
    }
    if (objection) {
        report(*objection);
    }
}

void Voting::voted(Node& node, Vote vote, const Claim& claim) {
    promise(node, vote, claim);
    if (!cluster_.setup.steps) {
        votes_.voted(cluster_.as_event(claim), {vote.term, cluster_.name(vote.candidate)});
        cluster_.adopt(Rule::one_vote, votes_.vote_once());
    }
}

void Voting::response_delivered(Node& node, const Message& response) {
    if (!response.granted) {
        return;
    }
    auto& ballots = response.pre_vote ? node.pre_votes : node.votes;
    // etcd counts a pre-vote that arrives after its term has begun for the next term. That costs
    // one term at most, and the voter is reachable. After a quorum or a transfer, the term may be
    // unsaved.
    if (response.pre_vote && !cluster_.setup.steps &&
        (response.term <= std::max({node.process.term.term,
                                    node.process.transfer_term,
                                    node.durable_vote.term,
                                    node.newest_term}) ||
         cluster_.has_votes(node, ballots, response.term))) {
        ballots.emplace(cluster_.setup.variants.term_after(response.term, node.id), response.from);
    }
    bool is_new = ballots.emplace(response.term, response.from).second;
    Term term = response.term;
    // The response may carry the voter's former term, or none.
    if (const auto request =
            requests_.find({node.id, response.from, response.pre_vote, response.token.value_or(0)});
        request != requests_.end() && request->second->term != term) {
        term = request->second->term;
        is_new = ballots.emplace(term, response.from).second;
    }
    if (!response.pre_vote && !cluster_.setup.steps) {
        Message vote = response;
        vote.term = term;
        node.process.last_vote = keep(vote);
        if (!is_new || term < node.process.term.term) {
            node.process.outdated_vote = node.process.last_vote;
        }
    }
}

void Voting::leads(Node& node, Term term, const Claim& claim) {
    const auto supports = [&](NodeId voter) {
        return voter == node.id ? !cluster_.setup.steps || node.durable_vote == Vote{term, voter}
                                : node.votes.contains({term, voter});
    };
    const auto candidacy = cluster_.candidacies.find({term, node.id});
    const bool appointed = cluster_.setup.appointed_leader && term == 1;
    if (!appointed && !cluster_.is_quorum(node, supports)) {
        const Claim request = candidacy == cluster_.candidacies.end() ? nullptr : candidacy->second;
        // A candidate may begin a term, and count an old vote, before it sends anything in it.
        const Claim& last = node.process.last_vote;
        const bool unused = last && last->term < term && last->term > node.process.led_term;
        const Claim outdated = unused ? last : node.process.outdated_vote;
        cluster_.report(
            Rule::election_quorum,
            node,
            fmt::format("{} of term {} before it had received votes from a quorum{}",
                        claim ? "sent appends or heartbeats as the leader" : "became leader",
                        term,
                        outdated && outdated->term != 0 && outdated->term < term
                            ? fmt::format("; it had received a vote of n{} for term {}",
                                          cluster_.name(outdated->from),
                                          outdated->term)
                            : ""),
            {claim, outdated, request});
    } else if (claim && cluster_.findings.applies(Rule::election_quorum) &&
               !cluster_.is_quorum(node, [&](NodeId voter) {
                   return node.votes.contains({term, voter});
               })) {
        // Its own vote is a promise only if the quorum depended on it.
        voted(node, {term, node.id}, claim);
    }
    if (claim) {
        leaders_.led(cluster_.as_event(claim), term, node.name);
        cluster_.adopt(Rule::one_leader, leaders_.invariant());
    }
}

void Voting::role_changed(Node& node, const Step& step) {
    // After a change of members in the same step, the quorum of the election is unknown.
    if (step.after.role == Role::leader && !step.reconfigured) {
        leads(node, step.after.term, {});
    }
    const Heard& heard = node.heard;
    if (step.after.role != Role::follower && step.before.role == Role::follower &&
        heard.term != 0 && node.process.transfer_term <= heard.term &&
        node.now < heard.at + heard.lease) {
        cluster_.report(
            Rule::lease_promise,
            node,
            fmt::format(
                "campaigned, although the lease that it had promised to n{} had not expired",
                cluster_.name(heard.leader)));
    }
}

}  // namespace squall::checker::rules
