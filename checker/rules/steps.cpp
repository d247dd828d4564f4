// Feeds whole steps to the rules.
#include <algorithm>

#include <fmt/format.h>

#include "checker/rules/participation.hpp"
#include "checker/rules/parts.hpp"
#include "checker/rules/reads.hpp"
#include "history/assert.hpp"

namespace squall::checker::rules {

namespace {

void check_log_state(Cluster& cluster, const Node& node, const Step& step) {
    if (step.recovered_index < step.durable_before_start) {
        cluster.report(
            Rule::recover_durable,
            node,
            fmt::format(
                "recovered its log up to index {}, although it had been durable up to index {}",
                step.recovered_index,
                step.durable_before_start));
    }
    if (step.commit > cluster.committed) {
        cluster.report(
            Rule::follower_commit,
            node,
            fmt::format("committed index {}, although no leader had committed beyond index {}",
                        step.commit,
                        cluster.committed));
    }
    for (const auto& [index, configuration] : step.snapshots) {
        if (index > cluster.committed) {
            cluster.report(
                Rule::snapshot_committed,
                node,
                fmt::format("stored a snapshot up to index {}, which no leader had committed",
                            index));
        } else if (configuration.used != configuration.logged) {
            cluster.report(
                Rule::snapshot_committed,
                node,
                fmt::format(
                    "stored a snapshot whose configuration is not the committed one at index {}",
                    index));
        }
    }
    if (step.reconfigured && step.configuration.used != step.configuration.logged) {
        cluster.report(
            Rule::latest_configuration,
            node,
            fmt::format(
                "uses a configuration that is not the latest in its log, which ends at index {}",
                step.last.index));
    }
}

/// The exact log also shows entries of earlier leaders. A compacted entry is committed, so it
/// matches that of every later leader.
void check_rejection_in_step(Cluster& cluster,
                             const Node& node,
                             const OwedLog& log,
                             const Step& step,
                             const Message& response) {
    // Another input may have changed the log or the term.
    if (!step.single_input || step.received.empty() || step.started || step.log_changed) {
        return;
    }
    const Message& request = step.received.front();
    if (request.kind != Kind::append_request || !request.log || request.to != node.id ||
        request.term != step.before.term || request.token != response.token) {
        return;
    }
    const LogId previous = *request.log;
    const Term held = log.term_at(previous.index);
    if (held == 0 ? previous.index <= std::min(step.commit, step.last.index)
                  : held == previous.term) {
        cluster.report(Rule::keep_acknowledged,
                       node,
                       fmt::format("rejected an append after entry {}, although its log matched",
                                   previous.index),
                       {keep(response)});
    }
}

}  // namespace

void RuleChecker::recovered(NodeId node, std::uint64_t incarnation, const Recovered& found) {
    Cluster& cluster = parts_->cluster;
    cluster.findings.gain(Evidence::restarts, incarnation > 1);
    check_recovery(cluster,
                   cluster.node(node),
                   {cluster.name(node), incarnation, 0},
                   found,
                   &parts_->logs[node]);
}

void RuleChecker::Parts::begin_step(Node& node, const Step& step) {
    Process& process = node.process;
    if (step.started) {
        process = {};
        process.leader_heard_at = step.now;
    }
    node.now = step.now;
    node.term = step.after.term;
    node.durable_vote = step.durable_vote;
    node.synced[0] = step.durable_index;
    cluster.setup.election_max = step.longest_timeout;
    if (step.reconfigured) {
        node.members = step.members;
        node.lease = step.lease;
        cluster.findings.gain(Evidence::leases, step.lease > Duration{});
        node.election_min = step.election_min;
        // A promise outlives a restart only if the node recovers the lease with its configuration.
        if (step.log_changed || node.lease != node.heard.lease) {
            node.heard = {};
        }
    }
    if (step.reconfigured || step.role_changed) {
        process.stable_since = cluster.moment;
        process.stable_at = step.now;
    }
    if (step.role_changed) {
        process.transferred = 0;
        process.inherited.reset();
    }
    // Reads may have arrived before this step's commits.
    for (const std::uint64_t id : step.reads_begun) {
        // Refusing a read also obeys the rules: a fix must pass the plan of its bug.
        cluster.findings.gain(Evidence::reads);
        begin_read(cluster, node, id);
    }
    cluster.committed = step.commit_of_leaders;
    const bool leads = step.after.role == Role::leader;
    cluster.led_term = std::max(cluster.led_term, leads ? node.term : 0);
    for (const LogWrite& write : step.writes) {
        logs[node.id].write(write);
        if (leads && !process.inherited && write.action == LogWrite::Action::append &&
            write.entry.term == node.term) {
            process.inherited = write.entry.index - 1;
        }
    }
}

void RuleChecker::Parts::response_in_step(Node& node, const Step& step, const Message& response) {
    if (response.kind == Kind::heartbeat_response) {
        const auto is_request = [&response](const Message& request) {
            return request.kind == Kind::heartbeat && request.from == response.to &&
                   request.term == response.term && request.token == response.token;
        };
        if (!step.reconfigured && std::ranges::any_of(step.received, is_request)) {
            node.heard = {step.now, response.term, response.to, node.lease};
        }
    } else if (response.kind == Kind::append_response && !response.granted) {
        check_rejection_in_step(cluster, node, logs[node.id], step, response);
    } else if (response.granted && response.index && response.term == node.term) {
        // In any other term, a later leader may have replaced the entries.
        check_durable(cluster, node, response, *response.index);
        logs[node.id].acknowledge(*response.index);
        if (response.term > node.promised.term) {
            promise(node, {response.term, 0}, keep(response));
        }
    }
}

void RuleChecker::step(const Step& step) {
    Cluster& cluster = parts_->cluster;
    SQUALL_ASSERT(cluster.setup.steps);
    ++cluster.moment;
    cluster.step = &step;
    Node& node = cluster.node(step.node);
    parts_->begin_step(node, step);
    for (const Message& message : step.received) {
        parts_->delivered(node, message);
    }
    for (const Message& message : step.sent) {
        parts_->sent(node, message);
    }
    if (step.role_changed) {
        parts_->voting.role_changed(node, step);
    }
    check_log_state(cluster, node, step);
    // Heartbeats come after votes, which may have been decided earlier in the step.
    for (const Message& message : step.sent) {
        if (is_follower_response(message.kind)) {
            parts_->response_in_step(node, step, message);
        }
    }
    for (const ReadOutcome& outcome : step.reads_ended) {
        end_read(cluster, node, outcome);
    }
    check_participation(cluster, node, step);
    cluster.step = nullptr;
}

}  // namespace squall::checker::rules
