// System calls on the plain files under a node's disk, and the application of a rollback to them.
// Failures throw std::system_error, whose code the file system passes on to the node.
#pragma once

#include <cerrno>
#include <cstdint>
#include <string>
#include <string_view>
#include <sys/stat.h>
#include <vector>

#include "harness/drivers/disk/unsynced_file.hpp"
#include "harness/support/os/descriptor.hpp"

namespace squall::harness::process::volume {

using disk::ByteRange;

[[noreturn]] void throw_error(int error, const char* call);

/// Returns the result of a system call, unless it reports a failure.
template <typename Result>
Result checked(Result result, const char* call) {
    if (result < 0) {
        throw_error(errno, call);
    }
    return result;
}

/// A path that leads to the open file, even if it is unlinked or covered by a mount.
[[nodiscard]] std::string path_through_proc(int file);

[[nodiscard]] struct stat status_of(int file);

/// Opens a regular file for reading and writing, even if its owner has denied that by chmod.
[[nodiscard]] os::Descriptor open_for_changes(int directory, const std::string& name);

/// The result is shorter at the end of the file.
[[nodiscard]] std::string read_at(int file, ByteRange range);

void write_at(int file, std::uint64_t offset, std::string_view bytes);

/// Returns the parts of `range` that are no holes.
[[nodiscard]] std::vector<ByteRange> data_ranges(int file, ByteRange range);

/// Returns the offset after the last byte that is not zero. It reads no holes.
[[nodiscard]] std::uint64_t bytes_in_use(int file);

/// Frees the blocks after that offset in every file below `directory`, so that a stored run does
/// not keep its preallocated logs. Sizes and contents stay. Returns the length of the freed ranges,
/// and skips files for which a call fails.
std::uint64_t free_trailing_zeros(const std::string& directory);

/// Collects the damage of one fault for the history, within bounds.
class LossReport {
  public:
    /// Joins damage of the same file and kind. Changes of names and sizes have no ranges.
    void add(const std::string& file, const char* kind, std::vector<ByteRange> ranges = {});

    void add(const std::string& file, const disk::Rollback& rollback);

    std::vector<history::FileLoss> files;  ///< Without the node.
    std::uint64_t bytes = 0;               ///< Written and lost, including files not listed.
    std::uint64_t directory_changes = 0;
};

void roll_back(int file, const disk::Rollback& rollback);

}  // namespace squall::harness::process::volume
