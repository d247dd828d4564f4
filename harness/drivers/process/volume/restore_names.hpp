// Puts directory entries back as a power loss leaves them.
#pragma once

#include <span>
#include <string>

#include "harness/drivers/process/volume/inode_table.hpp"

namespace squall::harness::process::volume {

/// `directory` is the table's root, with nothing mounted on it. An inode that was deleted comes
/// back as a copy, so the table is of no further use for lookups.
void restore_names(const std::string& directory,
                   InodeTable& inodes,
                   std::span<const disk::Rebinding> undo);

}  // namespace squall::harness::process::volume
