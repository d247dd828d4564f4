// A data directory that squall-disk serves through FUSE. The mount is private to the node unless it
// needs fusermount3, so Squall itself always sees the plain files.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/drivers/disk/survival.hpp"
#include "harness/drivers/process/node/node_disk.hpp"

namespace squall::harness::process {

/// Names the place for the trial mount, because a security policy can restrict fusermount3 to some
/// directories. It need not exist yet. Call it before the functions below, and before any thread.
void expect_mounts_below(std::string directory);

/// Why no disk can be mounted in that place; empty if one can. The first call tries a mount.
/// SQUALL_FUSE=off or SQUALL_FUSE=fusermount restricts the ways that it tries.
[[nodiscard]] const std::string& obstacle_to_fuse();

/// Whether a mount works in that place or at least in the temporary directory.
[[nodiscard]] bool machine_has_fuse();

/// Mounts the existing directory, or throws MissingCapability. `io` must outlive the disk, and the
/// calling thread must too.
[[nodiscard]] std::unique_ptr<NodeDisk> mount_disk(boost::asio::io_context& io,
                                                   const std::string& directory,
                                                   std::uint64_t seed,
                                                   disk::Rules rules);

}  // namespace squall::harness::process
