// A snapshot as one checksummed file. Writing is crash-safe: until `store` returns, whatever was
// there before is still there.
#pragma once

#include <cstddef>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/snapshot_stream.hpp"
#include "raft/storage/disk.hpp"
#include "raft/types.hpp"

namespace squall::raft::storage {

/// `snap-<16 hex digits of term>-<16 of index>`.
[[nodiscard]] std::string snapshot_name(LogId last);
[[nodiscard]] bool is_snapshot_name(std::string_view name);

/// Ends the names of files that are being written; whatever bears it after a start is a leftover.
inline constexpr std::string_view temporary_suffix = ".tmp";

/// `portion`: so many bytes are made durable at a time, so that whoever waits for the same disk
/// meanwhile waits for no more than that.
void store_snapshot(Disk& disk,
                    const Snapshot& snapshot,
                    std::size_t portion = std::numeric_limits<std::size_t>::max());

/// Begins a streamed snapshot in a temporary file, which `store_snapshot` later renames.
[[nodiscard]] std::unique_ptr<SnapshotSink> open_snapshot_sink(const std::shared_ptr<Disk>& disk,
                                                               LogId last,
                                                               const Membership& members);

/// Throws Corruption unless the file is there and whole.
[[nodiscard]] Snapshot load_snapshot(Disk& disk, LogId last);

}  // namespace squall::raft::storage
