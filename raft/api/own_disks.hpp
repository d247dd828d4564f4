// Passes the ids of a node's disk from its store to its core, and from there to its transport.
#pragma once

#include <algorithm>
#include <vector>

#include "raft/api/drawn.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/transport.hpp"
#include "raft/core.hpp"

namespace squall::raft::api {

inline void take_disks(CoreConfig& core, const LogStore& log) {
    core.disks = log.disks();
    core.disk = core.disks.empty() ? log.disk() : core.disks.back();
    core.new_disk_seed = core.disks.empty() ? 0 : drawn() | 1U;
}

/// Tells the transport the ids in `disks` that are not in `told`, and adds them there.
inline void tell_disks(Transport& transport,
                       const std::vector<DiskId>& disks,
                       std::vector<DiskId>& told) {
    for (const DiskId disk : disks) {
        if (std::ranges::find(told, disk) == told.end()) {
            told.push_back(disk);
            transport.know_disk(disk);
        }
    }
}

}  // namespace squall::raft::api
