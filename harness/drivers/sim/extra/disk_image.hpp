// A copy of a node's files, which a drill can load and damage without affecting the run.
#pragma once

#include <map>
#include <string>

#include "harness/run/plan/draws.hpp"
#include "raft/storage/memory_disk.hpp"

namespace squall::harness::sim {

/// Contents by file name.
using DiskImage = std::map<std::string, std::string>;

/// Creates the files durably on an empty disk.
void load_image(raft::storage::MemoryDisk& disk, const DiskImage& image);

[[nodiscard]] DiskImage image_of(raft::storage::MemoryDisk& disk);

/// Damages or removes one file of a non-empty image, and returns a description.
[[nodiscard]] std::string damage_image(DiskImage& image, Draws& draws);

}  // namespace squall::harness::sim
