// The directory of a Member. Files of a log do not prove membership: a failed start and a removal
// leave them behind. An empty marker file records these two states, and only a directory with a
// marker is ever cleared. Functions throw std::runtime_error if the file system fails.
#pragma once

#include <cstdint>
#include <string>

namespace squall::raft::api {

enum class DirectoryHolds : std::uint8_t {
    nothing,        ///< No log, or that of a start that did not finish.
    former_member,  ///< The log of a member that has seen its removal.
    member
};

/// An empty name is a member in memory, which holds `nothing`.
[[nodiscard]] DirectoryHolds inspect_directory(const std::string& directory);

/// Records the state durably. The caller has locked the directory.
void mark_directory(const std::string& directory, DirectoryHolds holds);

/// Creates the directory or deletes its log. `for_start` leaves it marked as holding `nothing`;
/// otherwise no marker remains. Throws if it is in use or holds a member.
void clear_directory(const std::string& directory, bool for_start);

[[noreturn]] void throw_holds_member(const std::string& directory);

}  // namespace squall::raft::api
