// Applies a power loss to a data directory from the undo lists of the preloaded library
// (disk_shim/). Both functions throw std::system_error.
#pragma once

#include <cstdint>
#include <string>

#include "harness/drivers/process/volume/file_io.hpp"

namespace squall::harness::process {

/// Empties `lists`, and declares the present content of the files below `data` durable.
void reset_undo_lists(const std::string& data, const std::string& lists);

/// Rolls files back as `bits` decides. A file that was changed past the library stays intact and is
/// reported as "unobserved". With `unseen_sync`, so does every file with unsynced changes.
/// With `ordered_journal`, size changes survive, because every later change of a name does.
[[nodiscard]] volume::LossReport lose_unsynced(const std::string& data,
                                               const std::string& lists,
                                               std::uint64_t bits,
                                               bool unseen_sync,
                                               bool ordered_journal);

}  // namespace squall::harness::process
