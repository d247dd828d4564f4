// Temporary directories and bounded reads of files that Squall wrote itself. Files that users name
// are read by experiment/read_files.hpp, which reports errors.
#pragma once

#include <string>
#include <utility>

namespace squall::harness::os {

/// A new private directory that is removed with its content when the object is destroyed.
class ScratchDirectory {
  public:
    /// Owns no directory.
    ScratchDirectory() = default;

    /// Creates the directory in `parent`, or in the system's temporary directory if that is empty.
    /// In `parent`, its name begins with `prefix`. Throws Failure.
    explicit ScratchDirectory(const std::string& parent, const std::string& prefix = "trial-");

    ~ScratchDirectory();

    ScratchDirectory(ScratchDirectory&& other) noexcept : path_(std::exchange(other.path_, {})) {}

    ScratchDirectory& operator=(ScratchDirectory&& other) noexcept {
        path_.swap(other.path_);
        return *this;
    }

    [[nodiscard]] const std::string& path() const { return path_; }

  private:
    std::string path_;
};

/// Returns at most the first 16 MiB of the file, or an empty string if it cannot be read.
[[nodiscard]] std::string content_of(const std::string& path);

/// The same for at most `bytes_max` from `offset`, and not beyond the size at the time of the call.
[[nodiscard]] std::string part_of(const std::string& path,
                                  std::size_t offset,
                                  std::size_t bytes_max);

/// The same for the last `bytes_max`.
[[nodiscard]] std::string tail_of(const std::string& path, std::size_t bytes_max);

/// Returns "STATE PARENT GROUP SESSION ..." for a process or thread in /proc; empty if it is gone.
[[nodiscard]] std::string stat_fields(const std::string& directory);

}  // namespace squall::harness::os
