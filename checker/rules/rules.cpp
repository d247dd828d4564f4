#include "checker/rules/rules.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "checker/rules/cluster.hpp"
#include "checker/rules/participation.hpp"
#include "checker/rules/parts.hpp"
#include "checker/rules/promises.hpp"
#include "checker/rules/reads.hpp"
#include "checker/rules/replication.hpp"
#include "checker/rules/voting.hpp"
#include "history/assert.hpp"

namespace squall::checker::rules {

RuleChecker::RuleChecker(Setup setup) : parts_(std::make_unique<Parts>(std::move(setup))) {}

RuleChecker::~RuleChecker() = default;
RuleChecker::RuleChecker(RuleChecker&&) noexcept = default;
RuleChecker& RuleChecker::operator=(RuleChecker&&) noexcept = default;

void RuleChecker::Parts::sent(Node& node, const Message& message) {
    if (is_follower_response(message.kind)) {
        if (Node& leader = cluster.node(message.to);
            !cluster.setup.steps || leader.term == message.term) {
            leader.contact(node.id).sent = cluster.moment;
        }
    } else if (message.kind == Kind::vote_request) {
        voting.request_sent(node, message);
    } else if (message.kind == Kind::vote_response) {
        voting.response_sent(node, message);
    } else if (message.kind == Kind::read_request || message.kind == Kind::read_response) {
        read_message_sent(cluster, node, message);
    } else if (message.kind == Kind::transfer && node.process.transferred == 0 &&
               node.led.upper_bound(message.term) == node.led.end()) {
        node.process.transferred = cluster.moment;
    }
}

void RuleChecker::Parts::delivered(Node& node, const Message& message) {
    if (is_leader_request(message.kind)) {
        node.process.leader_heard_at = node.now;
    } else if (is_follower_response(message.kind)) {
        if (!cluster.setup.steps || node.term == message.term) {
            Contact& contact = node.contact(message.from);
            contact.received = cluster.moment;
            contact.received_at = node.now;
        }
    } else if (message.kind == Kind::vote_request) {
        voting.request_delivered(node, message);
    } else if (message.kind == Kind::vote_response) {
        voting.response_delivered(node, message);
    } else if (message.kind == Kind::transfer) {
        // Without a term, the target cannot tell that a request is outdated.
        const Term allowed = message.term == 0
                                 ? std::numeric_limits<Term>::max()
                                 : cluster.setup.variants.term_after(message.term, node.id);
        node.process.transfer_term = std::max(node.process.transfer_term, allowed);
    } else if (message.kind == Kind::read_response) {
        node.process.read_confirmed = cluster.moment;
    }
}

void RuleChecker::Parts::infer_from_sent(Node& node, const Message& message) {
    // A long silence may be a pause or a stalled machine, in which no timer of the node ran.
    const Duration gap =
        message.sent - std::exchange(node.last_sent, std::max(node.last_sent, message.sent));
    node.now +=
        node.clock_fault ? Duration{} : std::clamp(gap, Duration{}, cluster.setup.election_min / 2);
    if (const std::optional<LogId>& entry = message.impossible) {
        const bool vote = message.kind == Kind::vote_request;
        cluster.report(vote ? Rule::candidate_log : Rule::matching_entries,
                       node,
                       fmt::format("{} entry {} of term {}, but {}",
                                   vote ? "requested votes with" : "sent a log with",
                                   cluster.own(entry->index),
                                   entry->term,
                                   entry->term == 0 ? "no leader has had that term"
                                                    : "that index means an empty log"),
                       {keep(message)});
    }
    if (const std::optional<Misplacement>& entry = message.misplaced) {
        cluster.report(
            Rule::matching_entries,
            node,
            fmt::format("sent the entry with index {} as the successor of entry {}{}",
                        cluster.own(entry->own),
                        cluster.own(entry->previous),
                        entry->own <= entry->previous
                            ? "; if followers store entries at their own indices, pass --variant "
                              "entries_by_index"
                            : ""),
            {keep(message)});
    }
    // A follower may send a snapshot on behalf of its leader, and report the result to it.
    if (message.kind == Kind::unknown ||
        (message.kind == Kind::snapshot && !node.led.contains(message.term))) {
        cluster.findings.lose(Evidence::all_messages);
        return;
    }
    if (is_leader_request(message.kind)) {
        if (node.led.insert(message.term).second) {
            voting.leads(node, message.term, keep(message));
            node.process.transferred = 0;
            node.process.stable_at = node.now;
            cluster.led_term = std::max(cluster.led_term, message.term);
        }
        replication.request_sent(node, message);
        // A thread may finish sending a snapshot after the node has stepped down.
        if (message.kind != Kind::snapshot) {
            check_quorum(cluster, node, message.term, &message);
        }
    } else if (is_follower_response(message.kind)) {
        replication.response_sent(node, message);
    }
    // Pre-votes only propose a term, and a refusal may echo a term that its sender did not adopt.
    const bool own_term =
        message.granted || is_leader_request(message.kind) || message.kind == Kind::vote_request;
    if (own_term && !message.pre_vote && message.term > node.process.term.term) {
        node.process.term = {message.term, keep(message)};
        cluster.highest_term = std::max(cluster.highest_term, message.term);
    }
}

void RuleChecker::sent(const Message& message) {
    Cluster& cluster = parts_->cluster;
    SQUALL_ASSERT(!cluster.setup.steps);
    if (parts_->suspended.empty()) {
        ++cluster.moment;
        Node& node = cluster.node(message.from);
        node.has_started = true;
        parts_->sent(node, message);
        parts_->infer_from_sent(node, message);
        parts_->leases.sent(cluster, node, message);
    }
}

void RuleChecker::delivered(const Message& message) {
    Cluster& cluster = parts_->cluster;
    SQUALL_ASSERT(!cluster.setup.steps);
    if (!parts_->suspended.empty()) {
        return;
    }
    ++cluster.moment;
    Node& node = cluster.node(message.to);
    parts_->delivered(node, message);
    // Some leaders take any message of a peer as a sign of life.
    node.contact(message.from).received_at = node.now;
    // A refused pre-vote may carry the voter's own term, which the candidate then adopts.
    const bool proposed =
        message.pre_vote && (message.granted || message.kind == Kind::vote_request);
    node.newest_term = std::max(node.newest_term, proposed ? 0 : message.term);
    // These may depose its leader, even if it handles them after a later heartbeat.
    if (message.kind != Kind::vote_request || message.transfer ||
        message.from == node.heard.leader) {
        node.released_below =
            std::max({node.released_below, message.term, node.process.transfer_term});
    }
    if (is_leader_request(message.kind)) {
        node.process.leader_heard = cluster.moment;
        leader_request_delivered(node, message);
    } else if (is_follower_response(message.kind)) {
        node.process.last_response = keep(message);
        if (message.granted && message.term != 0 && message.term < node.process.led_term) {
            node.process.outdated_acceptance = node.process.last_response;
        }
    } else if (message.kind == Kind::unknown) {
        node.newest_leader = cluster.highest_term;
        node.covered = any_index;
    }
}

void RuleChecker::delivered_other(NodeId from, NodeId to) {
    SQUALL_ASSERT(!parts_->cluster.setup.steps);
    Node& node = parts_->cluster.node(to);
    node.contact(from).other_at = node.now;
}

void RuleChecker::started(NodeId id) {
    Node& node = parts_->cluster.node(id);
    // A replacement with a new id may vote in a term in which its predecessor has voted.
    if (!node.has_started) {
        parts_->voting.forget(node);
    }
    parts_->cluster.findings.gain(Evidence::restarts,
                                  std::exchange(node.has_started, true) && !node.forgetful);
    if (node.forgetful) {
        node.promised = {};
        node.promised_by = {};
        node.acknowledged = {};
        node.replicated = 0;
        parts_->voting.forget(node);
    }
    node.process = {};
    node.process.term = node.process.start_term = {node.promised.term, node.promised_by};
    node.process.stable_at = node.now;
    node.acknowledged.before_restart = true;
    parts_->leases.started(id);
    node.heard = {};
}

void RuleChecker::lost_state(NodeId node) {
    Cluster& cluster = parts_->cluster;
    if (cluster.setup.steps) {
        cluster.nodes.erase(node);
        parts_->logs.erase(node);
    } else {
        cluster.node(node).forgetful = true;
        cluster.findings.lose(Evidence::intact_disks);
    }
}

void RuleChecker::clock_fault(NodeId id, bool active) {
    Node& node = parts_->cluster.node(id);
    if (active) {
        parts_->leases.release(id);
    }
    node.clock_fault = active;
    node.impaired = node.impaired || active;
    node.process.stable_at = node.now;
    node.heard = {};
}

void RuleChecker::called(NodeId node) {
    ++parts_->cluster.node(node).process.direct_campaigns;
    parts_->leases.release(node);
}

void RuleChecker::suspend(std::string missing) {
    SQUALL_ASSERT(!missing.empty());
    parts_->suspended = std::move(missing);
}

void RuleChecker::Parts::configured(const TraceConfiguration& members) {
    const auto same = [&members](const TraceConfiguration& known) {
        return std::ranges::is_permutation(known.voters, members.voters) &&
               known.outgoing == members.outgoing;
    };
    if (members.voters.empty() || std::ranges::any_of(cluster.configurations, same)) {
        return;
    }
    constexpr std::size_t configurations_max = 1000;
    if (cluster.configurations.size() == configurations_max) {
        cluster.findings.lose(Evidence::members);
    } else {
        cluster.configurations.push_back(members);
    }
}

bool uses_trace(const TraceRecord& record) {
    const TraceBody& body = record.body;
    const auto* commit = std::get_if<TraceCommit>(&body);
    return (commit != nullptr && commit->omits_match) || std::holds_alternative<TraceInit>(body) ||
           std::holds_alternative<TraceHardState>(body) ||
           std::holds_alternative<TraceDurable>(body) ||
           std::holds_alternative<TraceSnapshot>(body) ||
           std::holds_alternative<TraceConfiguration>(body);
}

void RuleChecker::traced(const TraceRecord& record) {
    if (!parts_->suspended.empty() || !uses_trace(record)) {
        return;
    }
    Node& node = parts_->cluster.node(record.node);
    if (const auto* init = std::get_if<TraceInit>(&record.body)) {
        node.durable_vote = {init->term, init->vote};
        node.synced.clear();
        node.sync({init->last_term, init->last_index});
        node.sync({init->snapshot_term, init->snapshot_index});
        node.process.recovered = std::max(init->last_index, init->snapshot_index);
        check_recovery(
            parts_->cluster,
            node,
            {node.name, record.incarnation, record.sequence},
            {node.durable_vote, init->snapshot_index, {init->last_term, init->last_index}},
            nullptr);
    } else if (const auto* state = std::get_if<TraceHardState>(&record.body)) {
        node.durable_vote = {state->term, state->vote};
    } else if (const auto* durable = std::get_if<TraceDurable>(&record.body)) {
        log_synced(parts_->cluster, node, {durable->term, durable->index});
    } else if (const auto* snapshot = std::get_if<TraceSnapshot>(&record.body)) {
        node.sync({snapshot->term, snapshot->index});
        node.process.snapshot = snapshot->index;
    } else if (const auto* commit = std::get_if<TraceCommit>(&record.body)) {
        parts_->replication.commit_traced(node, *commit);
    } else if (const auto* members = std::get_if<TraceConfiguration>(&record.body);
               members != nullptr && parts_->cluster.setup.members != Members::fixed) {
        node.process.stable_at = node.now;
        node.process.deciding.push_back(*members);
        parts_->configured(*members);
    }
}

void RuleChecker::read_began(NodeId node, std::uint64_t id) {
    ++parts_->cluster.moment;
    begin_read(parts_->cluster, parts_->cluster.node(node), id);
}

void RuleChecker::read_ended(NodeId node,
                             std::uint64_t id,
                             bool served,
                             std::optional<Index> index) {
    end_read(parts_->cluster,
             parts_->cluster.node(node),
             {id, served && parts_->suspended.empty(), index});
}

bool RuleChecker::holds() const {
    return parts_->cluster.findings.empty();
}

std::vector<Check> RuleChecker::checks() const {
    std::vector<Check> checks = parts_->cluster.findings.checks();
    if (!parts_->suspended.empty()) {
        std::erase_if(checks, [](const Check& check) { return check.verdict == Verdict::valid; });
    }
    return checks;
}

std::vector<RuleStatus> RuleChecker::statuses() const {
    return parts_->suspended.empty() ? parts_->cluster.findings.statuses()
                                     : unchecked_rules(parts_->suspended);
}

void merge_checks(std::vector<Check>& checks, std::vector<Check> more) {
    for (Check& check : more) {
        const auto known = std::ranges::find(checks, check.name, &Check::name);
        if (known == checks.end()) {
            checks.push_back(std::move(check));
        } else if (known->verdict != Verdict::invalid &&
                   (check.verdict == Verdict::invalid || known->idle)) {
            *known = std::move(check);
        }
    }
}

std::vector<RuleStatus> unchecked_rules(const std::string& missing) {
    std::vector<RuleStatus> statuses;
    for (const RuleEntry& entry : rule_table()) {
        statuses.push_back({std::string(entry.name), missing});
    }
    return statuses;
}

std::string_view check_of_rule(std::string_view rule) {
    const auto found = std::ranges::find(rule_table(), rule, &RuleEntry::name);
    return found == rule_table().end() ? "" : found->check;
}

}  // namespace squall::checker::rules
