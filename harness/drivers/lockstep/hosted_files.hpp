// The files of one life of a hosted node, on its virtual disk. Must be gone before the disk
// crashes. Plans with `ordered_journal` use JournaledFiles instead.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/drivers/lockstep/effects.hpp"
#include "raft/storage/disk.hpp"

namespace squall::harness::lockstep {

using FileContents = std::map<std::string, std::string>;  ///< By name.

/// Throws HostFailure if the write does not fit on a disk with so many bytes and files.
void require_room(const DiskOperation& write, std::uint64_t bytes, std::size_t files);

/// Throws HostFailure.
[[noreturn]] void refuse_missing_file(const std::string& name);

/// Adds a file to `object`, the text of the JSON object `files` of a `start`. If `sparse`, its
/// value is an object with its size and without its final zeros, which many programs preallocate.
void add_file_json(std::string& object,
                   const std::string& name,
                   std::string_view bytes,
                   bool sparse);

class HostedFiles {
  public:
    /// With `strict_names`, only a sync of the directory makes names durable.
    /// `unsynced_truncation`: an earlier life may have left one.
    HostedFiles(raft::storage::Disk& disk, bool strict_names, bool unsynced_truncation);

    /// Returns the field `files` of `start`.
    [[nodiscard]] std::string to_json(bool sparse = false) const;

    [[nodiscard]] FileContents contents() const;

    /// Throws raft::storage::DiskError on an injected fault, and HostFailure on an impossible
    /// operation.
    void execute(const DiskOperation& operation);

    [[nodiscard]] bool has_truncated() const { return has_truncated_; }

  private:
    [[nodiscard]] raft::storage::File& existing(const std::string& name);
    void write(const DiskOperation& operation);
    void truncate(const std::string& name, std::uint64_t size);
    void rename(const std::string& from, const std::string& to);
    void sync_names();

    raft::storage::Disk& disk_;
    bool strict_names_;
    std::map<std::string, std::unique_ptr<raft::storage::File>> files_;
    bool names_changed_ = true;  ///< An earlier life may have left unsynced names.
    bool unsynced_truncation_;
    bool has_truncated_ = false;
};

}  // namespace squall::harness::lockstep
