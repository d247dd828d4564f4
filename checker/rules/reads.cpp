#include "checker/rules/reads.hpp"

#include <fmt/format.h>

namespace squall::checker::rules {

namespace {

/// `response` gives a follower its read index, and is null for a client's read.
void check_read(Cluster& cluster,
                Node& node,
                const Read& read,
                std::optional<Index> index,
                const Message* response) {
    cluster.findings.gain(Evidence::reads);
    cluster.findings.gain(Evidence::read_positions, index.has_value());
    const auto report = [&](Rule rule, const std::string& reason, const Claim& claim = {}) {
        cluster.report(rule,
                       node,
                       fmt::format("served a read {}{}",
                                   index ? fmt::format("at index {} ", cluster.own(*index)) : "",
                                   reason),
                       {response == nullptr ? nullptr : keep(*response), claim});
    };
    const Process& process = node.process;
    if (index && *index < read.committed) {
        report(Rule::read_committed,
               fmt::format("although index {} was committed before it arrived",
                           cluster.own(read.committed)),
               read.committed_by);
        return;
    }
    if (const Step* step = cluster.step) {
        if (step->after.term < read.led_term) {
            report(Rule::read_quorum,
                   fmt::format("in term {}, although term {} had a leader before it arrived",
                               step->after.term,
                               read.led_term));
            return;
        }
        if (step->after.role != Role::leader || process.stable_since >= read.moment) {
            return;  // Another leader or another quorum may have confirmed it.
        }
    } else if (process.read_confirmed > read.moment ||
               (cluster.setup.variants.reads_through_log && process.leader_heard > read.moment &&
                (process.learned_commit > read.committed ||
                 !cluster.findings.has(Evidence::commits)))) {
        // A leader gave it a read index, and that response was checked. Or another leader may have
        // committed the read's entry.
        return;
    }
    // A transfer ends the lease, because its target may be elected at once.
    const bool transferred = process.transferred != 0 && process.transferred < read.moment;
    const bool leased = node.lease > Duration{} && !transferred;
    const auto confirms = [&](NodeId voter) {
        // A follower's request acknowledges the leader.
        if (voter == node.id || (response != nullptr && voter == response->to)) {
            return true;
        }
        const Contact& contact = node.contact(voter);
        return std::min(contact.sent, contact.received) > read.moment ||
               (leased && contact.received_at > read.at - node.lease);
    };
    if (index && *index < process.inherited.value_or(0)) {
        report(Rule::read_committed, "before it had committed an entry of its own term");
    } else if (!cluster.is_quorum(node, confirms)) {
        // This case of a leased read can be judged without the nodes' clocks.
        if (transferred && cluster.setup.features.leases) {
            report(Rule::lease_after_transfer,
                   "without a quorum, although its leadership transfer had ended the lease",
                   process.last_response);
        }
        report(Rule::read_quorum,
               fmt::format("although no quorum had acknowledged it as leader {}",
                           leased ? "within the lease" : "since the read arrived"),
               process.last_response);
    }
}

}  // namespace

void begin_read(Cluster& cluster, Node& node, std::uint64_t id) {
    // Reads that never end must not accumulate.
    constexpr std::size_t open_reads_max = 65'536;
    auto& reads = node.process.reads;
    if (reads.size() == open_reads_max) {
        reads.erase(reads.begin());
    }
    reads.try_emplace(id,
                      Read{id,
                           cluster.moment,
                           node.now,
                           cluster.committed,
                           cluster.led_term,
                           cluster.committed_by});
}

void end_read(Cluster& cluster, Node& node, const ReadOutcome& outcome) {
    if (const auto read = node.process.reads.extract(outcome.id); read && outcome.served) {
        check_read(cluster, node, read.mapped(), outcome.index, nullptr);
    }
}

void read_message_sent(Cluster& cluster, Node& node, const Message& message) {
    if (!message.token) {
        return;
    }
    if (message.kind == Kind::read_request) {
        Node& leader = cluster.node(message.to);
        // A response to a repeated request may belong to its first copy.
        if (cluster.setup.steps || node.process.read_tokens.insert(*message.token).second) {
            leader.contact(node.id).read = {*message.token, cluster.moment, leader.now};
        }
    } else if (const std::optional<Read> read = node.contact(message.to).read;
               read && read->id == *message.token) {
        check_read(cluster, node, *read, message.index, &message);
    }
}

}  // namespace squall::checker::rules
