// Removes FUSE mounts whose squall-disk was killed. Only mounts made through fusermount3 can
// outlive their processes; the others end with their namespace.
#pragma once

#include <string_view>

namespace squall::harness::os {

/// The source of each mount is this prefix and the id of the process that serves it.
inline constexpr std::string_view mount_source_prefix = "squall-disk:";

/// Unmounts this user's volumes whose server is gone. Reports nothing.
void remove_stale_mounts();

}  // namespace squall::harness::os
