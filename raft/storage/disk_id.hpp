// Tells a node's disk from every other: drawn when it is first used and kept in a file of its own,
// so that it goes with the data. What was written before there were such files gets one, too.
#pragma once

#include <vector>

#include "raft/storage/disk.hpp"
#include "raft/types.hpp"

namespace squall::raft::storage {

/// `drawn`: what it becomes if the disk has none. Throws Corruption when the file is damaged, or
/// missing beside a log that depends on it.
[[nodiscard]] DiskId identify(Disk& disk, DiskId drawn);

/// Throws Corruption if the disk has an id and no log, since it would then vote as a member that
/// has forgotten everything. For drivers that open their Storage before `identify`, before they do.
[[nodiscard]] Disk& with_its_log(Disk& disk);

/// Replaces the id, which makes the disk another server. `id` is not 0.
void set_disk_id(Disk& disk, DiskId id);

/// Returns all ids, oldest first, for CoreConfig::disks. A disk gets another one when it moves, and
/// `identify` returns the last. Throws Corruption when the file is damaged.
[[nodiscard]] std::vector<DiskId> disk_ids(Disk& disk);
void set_disk_ids(Disk& disk, const std::vector<DiskId>& ids);

}  // namespace squall::raft::storage
