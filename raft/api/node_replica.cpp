#include "raft/api/node_replica.hpp"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/api/drawn.hpp"
#include "raft/replica/resumption.hpp"

namespace squall::raft::api {

replica::MakeStateMachine batched_machines(replica::MakeStateMachine make,
                                           BatchMachine::OnCommand on_command) {
    return [make = std::move(make),
            on_command = std::move(on_command),
            shared = std::weak_ptr<replica::Resumption>()]() mutable
           -> std::unique_ptr<replica::StateMachine> {
        if (const auto resumption = shared.lock()) {
            return resumption->make_proxy();
        }
        std::unique_ptr<replica::StateMachine> machine = make();
        if (machine == nullptr) {
            throw std::invalid_argument("make_state_machine returned a null pointer");
        }
        auto* durable = dynamic_cast<replica::DurableState*>(machine.get());
        machine = std::make_unique<BatchMachine>(std::move(machine), on_command);
        if (durable == nullptr) {
            return machine;
        }
        const auto resumption = std::make_shared<replica::Resumption>(std::move(machine), *durable);
        shared = resumption;
        return resumption->make_proxy();
    };
}

const BatchMachine& batch_machine(const replica::Replica& own) {
    const replica::StateMachine& machine = own.state_machine();
    if (const auto* batches = dynamic_cast<const BatchMachine*>(&machine)) {
        return *batches;
    }
    return dynamic_cast<const BatchMachine&>(replica::Resumption::of(machine)->machine());
}

replica::ReplicaConfig completed_config(replica::ReplicaConfig config, LogStore& log, bool traces) {
    config.core.seed = config.core.seed == 0 ? drawn() : config.core.seed;
    config.core.open_snapshot_sink = log.snapshot_sink_opener();
    // Every member runs this program or a later one, so nothing has to wait for them to say so.
    config.core.begins_at = newest_level;
    config.core.raises_level = true;
    config.core.traces = traces;
    config.snapshots_aside = log.threading() != LogStore::Threading::serial;
    return config;
}

void announce_commit(const replica::Replica& own, std::vector<Envelope>& messages) {
    const Status core = own.status();
    const std::map<NodeId, DiskId>& disks = own.members().disks;
    for (const Progress& peer : own.progress()) {
        messages.push_back({core.id,
                            peer.id,
                            AppendRequest{core.term, {core.term, core.commit}, {}, core.commit},
                            disks.contains(peer.id) ? disks.at(peer.id) : DiskId{0}});
    }
}

void check_snapshot_sizes(const replica::Replica& own, const std::vector<replica::Input>& inputs) {
    for (const replica::Input& input : inputs) {
        const auto* peer = std::get_if<replica::PeerInput>(&input);
        const auto* chunk = peer ? std::get_if<SnapshotChunk>(&peer->envelope.message) : nullptr;
        if (chunk != nullptr && chunk->total > own.max_snapshot_bytes() &&
            peer->envelope.from == own.standing().leader && chunk->term == own.standing().term &&
            chunk->last.index > own.status().last) {
            throw std::runtime_error(fmt::format(
                "the leader's snapshot has {} bytes, but config.core.max_snapshot_bytes "
                "is {}; raise it, or use a StreamingStateMachine",
                chunk->total,
                own.max_snapshot_bytes()));
        }
    }
}

}  // namespace squall::raft::api
