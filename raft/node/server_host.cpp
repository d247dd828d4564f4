#include "raft/node/server_host.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/limits.hpp"
#include "raft/message.hpp"
#include "raft/node/event_log.hpp"
#include "raft/settings.hpp"

namespace squall::raft::node {

ServerHost::ServerHost(NodeId id, server::Server server, const Parts& parts)
    : id_(id), server_(std::move(server)), parts_(parts) {
    publish();  // A status request before the first step learns the members, too.
}

server::Output ServerHost::step(Time now, std::vector<server::Input> inputs) {
    try {
        return server_.step(now, std::move(inputs), reply_room());
    } catch (const replica::Diverged& error) {
        fatal(exit_diverged, error.what());
    }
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
    if (!members_ || members_->settled != settled || members_->members != server_.members() ||
        members_->disks != server_.disks()) {
        members_ = std::make_shared<const MembersStatus>(
            MembersStatus{server_.members(), settled, server_.disks()});
        warn_of_session_limit();
    }
    const Status status = server_.status();
    if (std::exchange(restored_, status.lost_data) != status.lost_data) {
        log_event(id_,
                  status.lost_data
                      ? "entries that this node acknowledged are missing from its log; was it "
                        "restored from a backup? It neither votes nor serves until it has caught up"
                      : "has caught up after its loss of data, and votes again");
    }
    if (auto differing = server_.differing_members(); differing != differing_) {
        differing_ = std::move(differing);
        if (!differing_.empty()) {
            log_event(id_,
                      fmt::format("warning: the state of node {} differs from this leader's; the "
                                  "side without a majority stops once there is one",
                                  fmt::join(differing_, ", ")));
        }
    }
    // A node that was replaced properly still gets such messages from outdated candidates.
    const bool refused =
        std::exchange(other_disk_, status.refusals.other_disk) < status.refusals.other_disk;
    // A sole founder takes part until a leader's heartbeat displaces it.
    if (refused &&
        (status.displaced ||
         (status.last == 0 && status.leader == no_node && server_.members().voters.size() != 1)) &&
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

void ServerHost::warn_of_session_limit() {
    const Membership& members = server_.members();
    const std::uint64_t logged = value_of(members.settings, Setting::max_sessions);
    const std::uint64_t limit = logged == 0 ? limits::default_max_sessions : logged;
    if (members.level >= determinism_level && parts_.max_sessions != limit &&
        parts_.max_sessions != limits::default_max_sessions &&
        !std::exchange(warned_of_sessions_, true)) {
        log_event(id_,
                  fmt::format("warning: --max-sessions {0} has no effect, because the cluster has "
                              "agreed on {1}; run raft-node admin --set max-sessions={0}",
                              parts_.max_sessions,
                              limit));
    }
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
