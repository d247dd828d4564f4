// The fallback for machines without FUSE: power loss through the preloaded library. It ignores the
// requests for other faults.
#pragma once

#include <atomic>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/drivers/process/node/node_disk.hpp"
#include "harness/support/os/sync_watcher.hpp"

namespace squall::harness::process {

class PreloadedDisk final : public NodeDisk {
  public:
    /// `directory` is the node's, and contains `data`.
    PreloadedDisk(const std::string& directory, std::string library, bool ordered_journal);

    void attach(os::Command& command) override;
    DiskResponse ask(const volume::Request& request) override;

    [[nodiscard]] bool may_miss_syncs() const override { return watcher_.blind(); }

  private:
    [[nodiscard]] bool written_since_startup() const;

    std::string data_;
    std::string lists_;
    std::string library_;
    bool ordered_journal_;
    bool lists_current_ = false;
    bool in_use_ = false;
    std::optional<std::filesystem::file_time_type> serves_since_;
    std::atomic<bool> unseen_sync_ = false;
    os::SyncWatcher watcher_;
};

}  // namespace squall::harness::process
