// Repeats one write of a node on copies of its disk, through PosixDisk, with a failed system call,
// a crash or damage. The node and its run are not affected.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/drivers/sim/extra/disk_image.hpp"
#include "harness/drivers/sim/extra/findings.hpp"
#include "raft/storage/storage.hpp"

namespace squall::harness::sim {

/// Reports the first violation of docs/internals/storage.md as that of `node`. Returns false if the
/// storage needs more than VirtualKernel models. `batch` must be a valid next write for `image`.
[[nodiscard]] bool drill_storage(const DiskImage& image,
                                 const raft::storage::StorageConfig& config,
                                 std::vector<raft::Persist> batch,
                                 std::uint64_t seed,
                                 const ObservedNode& node,
                                 Findings& findings);

}  // namespace squall::harness::sim
