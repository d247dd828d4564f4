// Notices the first file in any node's data directory, for Plan::kills_need_data, and keeps
// backups.
#pragma once

#include <dirent.h>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/check.hpp"

namespace squall::harness::process {

class DataDirectories {
  public:
    /// Call it before a disk is mounted there, because reading through the mount could wait for a
    /// call that a fault holds. Throws Failure.
    void add(const std::string& directory);

    /// Returns whether any directory has had an entry, now or at an earlier call.
    bool look();

    /// Returns the check `no_kills_check` if there are directories, and none has had an entry.
    [[nodiscard]] std::optional<checker::Check> check() const;

  private:
    std::vector<std::unique_ptr<DIR, int (*)(DIR*)>> directories_;
    bool used_ = false;
};

/// Returns the check that says that no node was killed, because none stores anything.
[[nodiscard]] checker::Check unused_data_check();

/// Copies `data` in the directory of a stopped node to `backup` beside it. Throws Failure.
void take_backup(const std::string& directory);

/// Replaces `data` in the directory of a stopped node by `backup` in `source`. Throws Failure.
void restore_backup(const std::string& directory, const std::string& source);

}  // namespace squall::harness::process
