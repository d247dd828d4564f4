// A data directory that squall-disk serves through FUSE. The mount is private to the node unless it
// needs fusermount3, so Squall itself always sees the plain files.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/process/node/node_disk.hpp"

namespace squall::harness::process {

/// Why this machine cannot mount such a disk; empty if it can. The first call tries a mount.
/// SQUALL_FUSE=off or SQUALL_FUSE=fusermount restricts the ways that it tries.
[[nodiscard]] const std::string& obstacle_to_fuse();

/// Starts the server for the existing directory. Requires that there is no obstacle. `io` must
/// outlive the disk, and the calling thread must too.
[[nodiscard]] std::unique_ptr<NodeDisk> mount_disk(boost::asio::io_context& io,
                                                   const std::string& directory,
                                                   std::uint64_t seed,
                                                   bool strict_names);

}  // namespace squall::harness::process
