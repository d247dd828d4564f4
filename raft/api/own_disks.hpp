// Passes the ids of a node's disk from its store to its core, and from there to its transport.
#pragma once

#include <vector>

#include "raft/api/drawn.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/node_checks.hpp"
#include "raft/api/transport.hpp"
#include "raft/core.hpp"

namespace squall::raft::api {

/// Allows new ids only if both the store and the transport can handle several.
inline void take_disks(CoreConfig& core,
                       const LogStore& log,
                       Transport& transport,
                       const Logger& logger) {
    core.disks = log.disks();
    core.disk = core.disks.empty() ? log.disk() : core.disks.back();
    core.new_disk_seed = 0;
    transport.know_disk(core.disk);
    if (core.disks.empty()) {
        return;
    }
    if (transport.know_disks(core.disks)) {
        core.new_disk_seed = drawn() | 1U;
    } else {
        warn_of_single_disk(logger, core.id);
    }
}

/// Tells the transport the ids if they differ from `told`.
inline void tell_disks(Transport& transport,
                       const std::vector<DiskId>& disks,
                       std::vector<DiskId>& told) {
    if (disks != told) {
        told = disks;
        transport.know_disks(disks);
    }
}

}  // namespace squall::raft::api
