// What a machine that loses its power loses of a node's files: bytes that were written and never
// synced. The preloaded library has noted what stood there before (disk_shim/).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/process/disk_shim/undo_record.hpp"

namespace squall::harness::process {

/// A change that no sync has made durable yet.
struct Unsynced {
    std::uint64_t offset = 0;
    std::uint64_t size_before = 0;
    std::uint64_t written = 0;
    std::string bytes_before;
};

/// The changes of one list that are not durable, in their order. The end of the list may be torn.
[[nodiscard]] std::vector<Unsynced> unsynced_changes(const std::string& list);

/// How much of a file's changes reached the disk: a disk may hold back all, or take some in their
/// order, the last one of them in part.
struct Kept {
    std::size_t whole = 0;    ///< So many changes.
    std::uint64_t bytes = 0;  ///< Of the next one.
    friend bool operator==(const Kept&, const Kept&) = default;
};

/// Decided by random `bits`.
[[nodiscard]] Kept kept_of(const std::vector<Unsynced>& changes, std::uint64_t bits);

/// A kill can tear the last note of a list. What the next life adds must not be read as its rest.
void drop_torn_notes(const std::string& lists);

/// Undoes what was not synced in the files below `data`, whole or in part by `bits`, and forgets
/// the notes in `lists`. Returns how many bytes were lost; nothing if no write was ever seen, as of
/// a program that goes past the C library. Throws Failure when files cannot be changed.
[[nodiscard]] std::optional<std::uint64_t> lose_unsynced(const std::string& data,
                                                         const std::string& lists,
                                                         std::uint64_t bits);

}  // namespace squall::harness::process
