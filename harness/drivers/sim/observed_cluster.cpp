#include "harness/drivers/sim/observed_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"
#include "raft/bulk.hpp"
#include "raft/membership.hpp"
#include "raft/settings.hpp"

namespace squall::harness::sim {

namespace {

void confirm_writes(ObservedNode& node, raft::PersistId id) {
    while (!node.unconfirmed.empty() && node.unconfirmed.front().id <= id) {
        const ObservedNode::Write& write = node.unconfirmed.front();
        node.durable_state = write.hard_state.value_or(node.durable_state);
        node.durable_last = write.last;
        node.unconfirmed.pop_front();
    }
}

}  // namespace

raft::Term response_term(const raft::Message& message) {
    if (const auto* append = std::get_if<raft::AppendReply>(&message)) {
        return append->term;
    }
    if (const auto* heartbeat = std::get_if<raft::HeartbeatReply>(&message)) {
        return heartbeat->term;
    }
    const auto* snapshot = std::get_if<raft::SnapshotReply>(&message);
    return snapshot == nullptr ? 0 : snapshot->term;
}

bool rejects_snapshot(const raft::Message& message) {
    const auto* reply = std::get_if<raft::SnapshotReply>(&message);
    return reply != nullptr && !reply->installed && reply->match != 0;
}

bool is_leader_request(const raft::Message& message) {
    return std::holds_alternative<raft::AppendRequest>(message) ||
           std::holds_alternative<raft::Heartbeat>(message) ||
           std::holds_alternative<raft::SnapshotChunk>(message);
}

bool is_from_leader(const ObservedStep& step, const raft::Envelope& envelope) {
    return is_leader_request(envelope.message) && envelope.to == step.config.id &&
           (envelope.disk == 0 || step.has_disk(envelope.disk));
}

FoundOnDisk FoundOnDisk::of(const raft::Recovered& recovered) {
    FoundOnDisk found;
    found.hard_state = recovered.hard_state;
    found.snapshot = recovered.snapshot ? recovered.snapshot->last : raft::LogId{};
    found.first =
        recovered.entries.empty() ? found.snapshot.index + 1 : recovered.entries.front().index;
    for (const raft::Entry& entry : recovered.entries) {
        found.terms.push_back(entry.term);
    }
    return found;
}

std::optional<raft::Term> FoundOnDisk::term_at(raft::Index index) const {
    if (index < first || index >= first + terms.size()) {
        return std::nullopt;
    }
    return terms[index - first];
}

raft::Index ObservedNode::unchanged_part(raft::Index end) const {
    for (const Write& write : unconfirmed) {
        end = write.changes_from ? std::min(end, *write.changes_from - 1) : end;
    }
    return end;
}

bool resigned_needlessly(const ObservedStep& step,
                         const ObservedNode& node,
                         const ObservedCluster& cluster) {
    // Responses in this step may have arrived after the decision.
    const auto recent = [&](raft::NodeId voter) {
        const auto found = node.contacts.find(voter);
        if (found == node.contacts.end()) {
            return voter == step.config.id;
        }
        const ObservedNode::Contact& contact = found->second;
        const bool now = contact.received == cluster.step_number();
        return (now ? contact.earlier_at : contact.received_at) >
               step.now - cluster.shortest_timeout();
    };
    return node.before.term == node.standing.term && node.disk_delay < cluster.shortest_timeout() &&
           checker::is_quorum({0, step.members.voters, step.members.outgoing, {}}, recent);
}

const ObservedNode* ObservedCluster::find(raft::NodeId server) const {
    const auto found = nodes_.find(server);
    return found == nodes_.end() ? nullptr : &found->second;
}

const ObservedNode& ObservedCluster::observe(const ObservedStep& step) {
    ++steps_;
    ObservedNode& node = nodes_[step.config.id];
    node.started = node.log_changed = node.reconfigured = node.role_changed = false;
    node.before = std::exchange(node.standing, step.standing);
    node.now = step.now;
    read_trace(node, step);
    node.disk_delay =
        node.unconfirmed.empty() ? raft::Duration{} : step.now - node.unconfirmed.front().asked_at;
    read_inputs(node, step);
    read_writes(node, step);
    if (node.reconfigured) {
        read_settings(node, step);
    }
    return node;
}

const raft::Membership* ObservedCluster::committed_members(raft::Index index) const {
    const auto after = committed_configurations_.upper_bound(index);
    return after == committed_configurations_.begin() ? nullptr : &*std::prev(after)->second;
}

void ObservedCluster::start(ObservedNode& node,
                            const ObservedStep& step,
                            const raft::InitTrace& init) {
    const raft::Index owed = node.unchanged_part(node.durable_last);
    node = {};
    node.owed = owed;
    node.now = step.now;
    node.before.term = init.hard_state.term;
    node.standing = step.standing;
    node.started = node.reconfigured = true;
    node.last = init.last;
    node.commit = node.base = init.snapshot.index;
    node.durable_state = init.hard_state;
    node.durable_last = init.last.index;
    for (const auto& [entry, members] : written_) {
        if (entry.index > node.base && entry.index <= node.last.index &&
            step.found.term_at(entry.index) == entry.term) {
            node.configurations.emplace(entry.index, members);
        }
    }
}

/// Precedes read_writes, because a later input of the step may have discarded a committed entry.
void ObservedCluster::read_trace(ObservedNode& node, const ObservedStep& step) {
    for (const raft::TraceEvent& event : step.output.trace) {
        if (const auto* commit = std::get_if<raft::CommitTrace>(&event)) {
            node.commit = commit->index;
            if (!commit->match.empty() && commit->index > committed_) {
                committed_configurations_.insert(node.configurations.upper_bound(committed_),
                                                 node.configurations.upper_bound(commit->index));
                committed_ = commit->index;
            }
        } else if (std::holds_alternative<raft::RoleTrace>(event)) {
            node.role_changed = true;
        } else if (const auto* init = std::get_if<raft::InitTrace>(&event)) {
            start(node, step, *init);
        }
    }
    node.events += step.output.trace.size();
    node.event = {
        node_of(step.config.id), step.incarnation, std::max<std::uint64_t>(node.events, 1) - 1};
}

void ObservedCluster::read_writes(ObservedNode& node, const ObservedStep& step) {
    for (const raft::Persist& write : step.writes) {
        std::optional<raft::Index> from = write.truncate_from;
        if (!from && !write.append.empty()) {
            from = write.append.front().index;
        }
        if (write.snapshot && write.discard_log) {
            node.last = write.snapshot->last;
            from = node.base = node.last.index;
            node.configurations.clear();
            node.reconfigured = true;
        }
        if (from && *from <= node.last.index && !write.discard_log) {
            node.configurations.erase(node.configurations.lower_bound(*from),
                                      node.configurations.end());
            node.last.index = *from - 1;
            node.reconfigured = true;
        }
        for (const raft::Entry& entry : write.append) {
            node.last = entry.id();
            if (entry.kind == raft::EntryKind::configuration) {
                const raft::SharedMembership members =
                    raft::decode_membership(entry.data).value_or(raft::Membership());
                written_.insert_or_assign(entry.id(), members);
                node.configurations.insert_or_assign(entry.index, members);
                node.reconfigured = true;
            }
        }
        node.log_changed = node.log_changed || from.has_value();
        node.unconfirmed.push_back({write.id, step.now, write.hard_state, from, node.last.index});
    }
}

void ObservedCluster::read_inputs(ObservedNode& node, const ObservedStep& step) {
    for (const raft::replica::Input& input : step.inputs) {
        if (const auto* persisted = std::get_if<raft::replica::PersistedInput>(&input)) {
            confirm_writes(node, persisted->id);
        }
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        if (peer == nullptr) {
            continue;
        }
        const raft::Envelope& envelope = peer->envelope;
        if (const auto* reply = std::get_if<raft::HeartbeatReply>(&envelope.message)) {
            announced_ = std::max(announced_, raft::bulk::announced_bytes(reply->round));
        }
        if (response_term(envelope.message) == step.standing.term) {
            ObservedNode::Contact& contact = node.contacts[envelope.from];
            if (std::exchange(contact.received, steps_) != steps_) {
                contact.earlier_at = std::exchange(contact.received_at, step.now);
            }
        }
    }
}

void ObservedCluster::read_settings(ObservedNode& node, const ObservedStep& step) {
    const auto setting = [&step](raft::Setting name, raft::Duration otherwise) -> raft::Duration {
        const std::uint64_t value = raft::value_of(step.members.settings, name);
        const bool ignored = step.config.ignores_settings && name != raft::Setting::lease_ms;
        return value == 0 || ignored ? otherwise : std::chrono::milliseconds(value);
    };
    node.lease = setting(raft::Setting::lease_ms, {});
    node.election_min = setting(raft::Setting::election_min_ms, step.config.election_timeout_min);
    shortest_ = std::min(shortest_, node.election_min);
    longest_ =
        std::max({longest_,
                  node.lease,
                  setting(raft::Setting::election_max_ms, step.config.election_timeout_max)});
}

}  // namespace squall::harness::sim
