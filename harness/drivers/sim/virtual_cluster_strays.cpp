// The simulated cluster: the old and foreign machines that a careless operator starts.
#include <algorithm>
#include <stdexcept>
#include <utility>

#include "harness/drivers/sim/virtual_cluster.hpp"

namespace squall::harness::sim {

namespace {

[[nodiscard]] Affiliation affiliation_of(const raft::Status& status,
                                         const raft::Membership& members) {
    if (members.cluster != 0 && status.members_committed && status.durable >= status.commit) {
        return Affiliation::durable;
    }
    if (status.refusals.other_cluster > 0) {
        return Affiliation::refuses;
    }
    return members.cluster == 0 ? Affiliation::none : Affiliation::pending;
}

}  // namespace

void VirtualCluster::watch_machines() {
    for (Member& each : members_) {
        if (each.node.up()) {
            members_book_.mistakes().see_node(
                each.node.id(),
                affiliation_of(each.node.status(), each.node.members()),
                each.node.members().addresses);
            const raft::Status status = each.node.status();
            members_book_.see_commit(each.node.id(), std::min(status.commit, status.durable));
            // A node that still withholds its vote has not caught up.
            members_book_.mistakes().backup().see_node(
                each.node.id(), status.lost_data ? 0 : status.commit, status.last, gate_);
        }
        if (each.stray) {
            step_stray(each, now_, raft::server::TickInput{});
        }
    }
}

void VirtualCluster::update_stray(Member& member) {
    const NodeId id = member.node.id();
    const std::optional<Stray>& wanted = members_book_.mistakes().stray(id);
    if (std::exchange(member.stray_started, wanted) == wanted) {
        return;
    }
    member.stray.reset();
    peers_.stop_stray(id);
    // squall::testing assumes that it sees every replica.
    if (!wanted || application_ != nullptr) {
        return;
    }
    const bool founder = wanted->command == Stray::Command::founder;
    raft::server::ServerConfig server = member.node.server_config();
    raft::storage::StorageConfig storage = member.node.storage_config();
    storage.node = server.core.id = wanted->server;
    server.core.replaced = wanted->command == Stray::Command::joiner;
    server.core.voters =
        founder ? founders_ : std::vector<NodeId>(server.core.replaced ? 0 : 1, wanted->server);
    server.core.seed = server.core.disk = members_stream_.bits(wanted->directory, 0) | 1U;
    try {
        const NodeCrashGuard guard;
        member.stray =
            std::make_unique<StrayMachine>(directories_[wanted->directory], server, storage, now_);
    } catch (const NodeCrash& crash) {
        members_book_.mistakes().stray_crashed(id, crash.last_words);
        return;
    } catch (const std::runtime_error&) {
        return;  // It refuses to start.
    }
    peers_.start_stray(wanted->server,
                       members_book_.address(id, wanted->address),
                       wanted->command == Stray::Command::alone
                           ? std::map<raft::NodeId, std::string>{}
                           : founder_addresses(),
                       member.node.bugs(),
                       member.stray->disk_id());
    if (!member.node.up()) {
        peers_.member_ended(id);
    }
    // A foreign cluster has a past, so its first election need not be awaited.
    const bool founds = wanted->address == unreachable_address;
    step_stray(
        member, founds ? member.stray->replica().next_deadline() : now_, raft::server::TickInput{});
}

void VirtualCluster::step_stray(Member& member, Time now, raft::server::Input input) {
    const NodeId id = member.node.id();
    std::optional<std::vector<raft::Envelope>> messages;
    try {
        const NodeCrashGuard guard;
        messages = member.stray->step(now, std::move(input));
    } catch (const NodeCrash& crash) {
        members_book_.mistakes().stray_crashed(id, crash.last_words);
    } catch (const raft::replica::Diverged&) {
        // It stops by itself, as it should.
    }
    if (!messages) {
        member.stray.reset();
        peers_.stop_stray(id);
        return;
    }
    const raft::replica::Replica& replica = member.stray->replica();
    const raft::Status status = replica.status();
    members_book_.mistakes().see_stray(id,
                                       status.role == raft::Role::leader,
                                       node_of(status.leader),
                                       affiliation_of(status, replica.members()));
    peers_.follow_stray(id, replica.members());
    for (raft::Envelope& envelope : *messages) {
        const VirtualPeers::Target target = peers_.route(now_, envelope, true);
        if (target != VirtualPeers::Target::nobody) {
            transmit(std::move(envelope), target == VirtualPeers::Target::stray);
        }
    }
}

}  // namespace squall::harness::sim
