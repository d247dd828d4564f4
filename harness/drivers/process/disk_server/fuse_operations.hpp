// Translates the kernel's requests into calls of the DiskServer that is the session's context.
#pragma once

#include "harness/drivers/process/disk_server/fuse_mount.hpp"

namespace squall::harness::process::disk_server {

/// Locks and flushes have no operation: the kernel then manages the former and skips the latter.
[[nodiscard]] const fuse_lowlevel_ops& fuse_operations();

}  // namespace squall::harness::process::disk_server
