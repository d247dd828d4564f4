#include "raft/node/server_host.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/limits.hpp"
#include "raft/message.hpp"
#include "raft/node/event_log.hpp"

namespace squall::raft::node {

ServerHost::ServerHost(NodeId id, server::Server server, const Parts& parts)
    : id_(id), server_(std::move(server)), parts_(parts) {
    publish();  // A status request before the first step learns the members, too.
}

server::Output ServerHost::step(Time now, std::vector<server::Input> inputs) {
    return server_.step(now, std::move(inputs), reply_room());
}

void ServerHost::deliver(server::Output& output) {
    parts_.metrics.values_withheld.add(output.values_withheld);
    publish();
    note(output.trace);
    if (output.messages.empty() && output.replies.empty()) {
        return;
    }
    Outgoing outgoing{{}, std::move(output.replies)};
    outgoing.messages.reserve(output.messages.size());
    for (const Envelope& envelope : output.messages) {
        outgoing.messages.push_back({envelope.to, encode(envelope)});
    }
    parts_.network.carry(std::move(outgoing));
}

void ServerHost::publish() {
    const bool settled = server_.members_settled();
    if (!members_ || members_->settled != settled || members_->members != server_.members()) {
        members_ = std::make_shared<const MembersStatus>(MembersStatus{server_.members(), settled});
    }
    const Status status = server_.status();
    if (status.refusals.lost_entries > 0 && !std::exchange(restored_, true)) {
        log_event(id_,
                  "entries that this node acknowledged are missing from its log; was it restored "
                  "from a backup? It may also have forgotten votes. Stop it, remove it from the "
                  "cluster (raft-node admin --remove), empty its data directory and start it with "
                  "--join");
    }
    // A node that was replaced properly still gets such messages from outdated candidates.
    const bool refused =
        std::exchange(other_disk_, status.refusals.other_disk) < status.refusals.other_disk;
    if (refused && (status.displaced || (status.last == 0 && status.leader == no_node)) &&
        !std::exchange(forgotten_, true)) {
        log_event(
            id_,
            "the cluster knows this node by another disk, which held its votes and entries, so it "
            "does not participate. Remove it from the cluster (raft-node admin), and let it join "
            "again with an empty data directory and --join");
    }
    if (status.refusals.other_cluster > 0 && !std::exchange(met_other_cluster_, true)) {
        log_event(
            id_,
            "refused a message of another cluster. If this node is to join that cluster, stop it "
            "and start it with an empty data directory and --join; otherwise check the addresses");
    }
    if (std::exchange(snapshots_rejected_, status.snapshots_rejected) < status.snapshots_rejected) {
        log_event(id_, "a follower could not use this node's snapshot; it will get a new one");
    }
    parts_.status.publish({status, members_, server_.applied(), server_.applied_hash()});
}

std::size_t ServerHost::reply_room() const {
    const std::size_t taken = parts_.network.unsent_bytes();
    return limits::reply_bytes - std::min(taken, limits::reply_bytes);
}

void ServerHost::note(const std::vector<TraceEvent>& events) {
    for (const TraceEvent& event : events) {
        if (const auto* role = std::get_if<RoleTrace>(&event)) {
            log_event(id_,
                      fmt::format(
                          "{} term={} leader={}", to_string(role->role), role->term, role->leader));
            if (role->role == Role::leader) {
                log_event(id_, fmt::format("became leader of term {}", role->term));
            }
        } else if (const auto* change = std::get_if<ConfigurationTrace>(&event)) {
            log_event(id_,
                      fmt::format("members index={} voters={} outgoing={} learners={}",
                                  change->index,
                                  fmt::join(change->members->voters, ","),
                                  fmt::join(change->members->outgoing, ","),
                                  fmt::join(non_voters(change->members), ",")));
        } else if (const auto* snapshot = std::get_if<SnapshotTrace>(&event)) {
            (snapshot->installed ? parts_.metrics.snapshots_installed
                                 : parts_.metrics.snapshots_taken)
                .add();
            log_event(id_,
                      fmt::format("{} term={} index={}",
                                  snapshot->installed ? "snapshot_installed" : "snapshot_taken",
                                  snapshot->last.term,
                                  snapshot->last.index));
        }
    }
}

}  // namespace squall::raft::node
