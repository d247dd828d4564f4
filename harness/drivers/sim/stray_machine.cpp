#include "harness/drivers/sim/stray_machine.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft/storage/disk_id.hpp"

namespace squall::harness::sim {

namespace {

[[nodiscard]] raft::server::ServerConfig for_stray(raft::server::ServerConfig config,
                                                   raft::DiskId disk,
                                                   std::vector<raft::DiskId> disks) {
    config.core.disk = disk;
    config.core.disks = std::move(disks);
    config.core.traces = false;
    config.snapshots_aside = false;
    return config;
}

}  // namespace

StrayMachine::StrayMachine(raft::storage::Disk& disk,
                           raft::server::ServerConfig server,
                           const raft::storage::StorageConfig& storage,
                           raft::Time now)
    : storage_(disk, storage),
      disk_id_(raft::storage::identify(disk, server.core.disk)),
      server_(raft::server::Server(
          for_stray(std::move(server), disk_id_, raft::storage::disk_ids(disk)),
          storage_.take_recovered(),
          now)) {}

std::vector<raft::Envelope> StrayMachine::step(raft::Time now, raft::server::Input input) {
    std::vector<raft::Envelope> messages;
    for (raft::server::Output output;;) {
        server_.step(now, {&input, 1}, output);
        std::ranges::move(output.messages, std::back_inserter(messages));
        if (output.persist.empty()) {
            return messages;
        }
        storage_.write(output.persist);
        input = raft::server::PersistedInput{output.persist.back().id};
    }
}

}  // namespace squall::harness::sim
