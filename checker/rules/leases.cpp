#include "checker/rules/leases.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace squall::checker::rules {

void Leases::learn(const Message& request) {
    Index index = request.log.value_or(LogId{}).index;
    for (const Entry& entry : request.entries) {
        const LogId id{entry.term, ++index};
        if (!entry.lease || id <= entry_) {
            continue;
        }
        if (committed_) {
            lease_ = std::min(lease_, *entry.lease);  // A node may follow either configuration.
        } else {
            entry_ = id;
            lease_ = *entry.lease;
        }
    }
    committed_ = committed_ || (lease_ > Duration{} && request.term == entry_.term &&
                                request.commit >= entry_.index);
}

bool Leases::forbids(const Cluster& cluster, const Node& node, const Message& message) const {
    const Promise& promise = promises_.at(node.id);
    const Term term = promise.request->term;
    if (message.kind != Kind::vote_request &&
        !(message.kind == Kind::vote_response && message.granted)) {
        return false;
    }
    // Within one process, a pre-vote may have been decided before the promise, and have waited for
    // the disk. A vote for a later term cannot.
    const bool after_promise = message.pre_vote ? promise.restarted : message.term > term;
    if (cluster.setup.lease == Duration{}) {
        // A vote may be part of a transfer, which releases the voter. A pre-vote never is.
        return after_promise && message.pre_vote;
    }
    return after_promise && term > given_up_ && term >= node.released_below;
}

void Leases::sent(Cluster& cluster, const Node& node, const Message& message) {
    if (is_leader_request(message.kind)) {
        learn(message);
    } else if ((message.kind == Kind::transfer || message.kind == Kind::vote_request) &&
               !node.led.empty()) {
        given_up_ = std::max(given_up_, *node.led.rbegin());
    }
    if (!committed_ || node.clock_fault || node.forgetful) {
        return;
    }
    Promise& promise = promises_[node.id];
    if (is_follower_response(message.kind)) {
        if (node.acknowledged.entry >= entry_) {
            promise.known_since = std::min(promise.known_since, message.sent);
        }
        if (node.heard.claim && node.heard.claim->sent > promise.known_since) {
            cluster.findings.gain(Evidence::leases);
            promise.request = node.heard.claim;
            promise.restarted = false;
        }
        return;
    }
    // A tenth of the lease is left for clock drift.
    if (promise.request && message.sent < promise.request->sent + lease_ * 9 / 10 &&
        forbids(cluster, node, message)) {
        cluster.report(Rule::lease_promise,
                       node,
                       fmt::format("supported an election{}, although the lease that it had "
                                   "promised to n{} had not expired",
                                   promise.restarted ? " after a restart" : "",
                                   cluster.name(promise.request->from)),
                       {keep(message), promise.request});
    }
}

}  // namespace squall::checker::rules
