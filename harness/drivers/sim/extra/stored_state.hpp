// A model of the state that raft::Persist writes leave on a disk.
#pragma once

#include <span>
#include <string>

#include "raft/persist.hpp"

namespace squall::harness::sim {

/// Returns the last entry of the log, or else that of the snapshot.
[[nodiscard]] raft::LogId last_of(const raft::Recovered& state);

/// Returns `state` after the writes.
[[nodiscard]] raft::Recovered after_writes(raft::Recovered state,
                                           std::span<const raft::Persist> writes);

/// Names a part that differs, or returns nothing. Entries that the snapshot covers may be missing.
[[nodiscard]] std::string difference(const raft::Recovered& found, const raft::Recovered& expected);

/// Returns whether `found` is `before` with a prefix of the records of the writes.
[[nodiscard]] bool is_partial_result(const raft::Recovered& found,
                                     raft::Recovered before,
                                     std::span<const raft::Persist> writes);

}  // namespace squall::harness::sim
