// The head file is evidence, outside the segments, of how far the log reaches. It is empty and its
// name holds the data, so one rename updates it. Releases that do not know it ignore it, and it
// then remains a valid lower bound.
#pragma once

#include <cstdint>
#include <optional>

#include "raft/storage/disk.hpp"
#include "raft/types.hpp"

namespace squall::raft::storage {

struct LogHead {
    std::uint64_t sequence = 0;  ///< Of a segment whose header and size are durable.
    std::uint64_t bytes = 0;     ///< The size of that segment.
    Index before = 0;            ///< The last entry of the log when that segment began, or 0.
};

/// Returns nothing for a new directory, or one that only earlier releases have written.
[[nodiscard]] std::optional<LogHead> read_head(Disk& disk);
/// The head is durable when it returns.
void write_head(Disk& disk, const LogHead& head);

}  // namespace squall::raft::storage
