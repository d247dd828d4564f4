// What nodes reserved on their disks and never wrote is given back when their run is over: a log
// that is preallocated in megabytes takes them for as long as the run is kept otherwise.
#pragma once

#include <cstdint>
#include <string>

namespace squall::harness::os {

/// Frees the blocks behind the last byte that is not zero of every file below `directory`. Sizes
/// and contents stay as they are. Returns how many bytes were behind them; where the file system
/// has no holes nothing happens.
std::uint64_t free_trailing_zeros(const std::string& directory);

}  // namespace squall::harness::os
