#include "checker/rules/participation.hpp"

#include <fmt/format.h>

namespace squall::checker::rules {

namespace {

/// The first up-to-date candidate of a new term gets the vote, whatever the voter's configuration.
void check_candidate(Cluster& cluster, const Node& node, const Step& step, const Message& request) {
    bool responded = false;
    for (const Message& response : step.sent) {
        if (response.kind != Kind::vote_response || response.to != request.from) {
            continue;
        }
        responded = true;
        // With further inputs, another candidate may have come first.
        if (step.single_input && !response.granted && !step.started &&
            request.term > step.before.term && request.log >= step.last) {
            cluster.report(Rule::answer_candidates,
                           node,
                           fmt::format("refused n{} its vote for the new term {}, although the "
                                       "candidate's log was up to date",
                                       cluster.name(request.from),
                                       request.term),
                           {keep(response)});
        }
    }
    // A response may wait for the disk, and a node that leads or hears a leader may stay silent.
    if (!responded && !step.writing && !step.mistakable && !step.role_changed &&
        step.after.role != Role::leader && request.term > step.after.term &&
        node.now - node.process.leader_heard_at > cluster.setup.election_max) {
        cluster.report(
            Rule::answer_candidates,
            node,
            fmt::format("ignored the vote request of n{} for term {}, although it heard no leader",
                        cluster.name(request.from),
                        request.term));
    }
}

}  // namespace

void check_pre_vote(Cluster& cluster, Node& node, Term term, const Claim& claim) {
    // The target of a transfer campaigns at once.
    if (term <= node.process.transfer_term || cluster.has_votes(node, node.pre_votes, term)) {
        return;
    }
    if (cluster.setup.variants.pre_vote_exceptions && node.process.direct_campaigns > 0) {
        --node.process.direct_campaigns;
    } else {
        cluster.report(Rule::pre_vote,
                       node,
                       fmt::format("began term {} without pre-votes from a quorum", term),
                       {claim});
    }
}

void check_quorum(Cluster& cluster, Node& node, Term term, const Message* request) {
    // A leader that counts responses once per timeout needs up to two. Without steps, a third
    // allows for responses that wait in its queue.
    const int usual = request == nullptr ? 2 : 3;
    const auto ago = [&](int timeouts) { return node.now - timeouts * cluster.setup.election_max; };
    if (node.process.stable_at > ago(usual) ||
        node.now - node.process.quorum_checked_at < node.election_min ||
        !cluster.findings.applies(Rule::check_quorum)) {
        return;
    }
    node.process.quorum_checked_at = node.now;
    const auto alone_since = [&](Time since) {
        return node.process.stable_at <= since && !cluster.is_quorum(node, [&](NodeId voter) {
            const Contact& contact = node.contact(voter);
            return voter == node.id || std::max(contact.received_at, contact.other_at) > since;
        });
    };
    if (!alone_since(ago(usual))) {
        return;
    }
    // A longer grace period is a policy: it only delays the clients of an isolated leader.
    if (alone_since(ago(5))) {
        cluster.report(
            Rule::check_quorum,
            node,
            fmt::format(
                "still led term {} after five election timeouts without responses from a quorum",
                term),
            {request == nullptr ? nullptr : keep(*request), node.process.last_response});
    } else {
        cluster.findings.deviate(
            Rule::check_quorum,
            "a leader without a quorum stays for more than two election timeouts");
    }
}

void check_participation(Cluster& cluster, Node& node, const Step& step) {
    for (const Message& message : step.received) {
        if (message.kind == Kind::vote_request) {
            check_candidate(cluster, node, step, message);
        }
    }
    if (!step.role_changed) {
        if (step.after.role == Role::leader) {
            check_quorum(cluster, node, step.after.term, nullptr);
        }
        return;
    }
    // After a change of members in the same step, the quorum of the pre-vote is unknown.
    if (step.after.role == Role::candidate && step.after.term != step.before.term &&
        !step.reconfigured) {
        const auto request = std::ranges::find(step.sent, Kind::vote_request, &Message::kind);
        check_pre_vote(
            cluster, node, step.after.term, request == step.sent.end() ? nullptr : keep(*request));
    }
    if (step.resigned_during_change && std::ranges::count(node.members.voters, node.id) == 0 &&
        std::ranges::count(node.members.outgoing, node.id) == 0) {
        cluster.report(Rule::removed_leader,
                       node,
                       fmt::format("stepped down in term {} before its removal was committed, "
                                   "although a quorum was responding",
                                   step.after.term));
    }
}

}  // namespace squall::checker::rules
