// Repeats one write of a node on copies of its disk, through PosixDisk, with a failed system call,
// a crash or damage. The node and its run are not affected.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "raft/storage/storage.hpp"

namespace squall::harness::sim {

/// Contents by file name.
using DiskImage = std::map<std::string, std::string>;

/// Describes the first breach of docs/internals/storage.md, with the storage as the subject of the
/// sentence. The text is empty if there is none, and absent if the storage needs more than
/// VirtualKernel models. `batch` must be a valid next write for `image`.
[[nodiscard]] std::optional<std::string> drill_storage(const DiskImage& image,
                                                       const raft::storage::StorageConfig& config,
                                                       std::vector<raft::Persist> batch,
                                                       std::uint64_t seed);

}  // namespace squall::harness::sim
