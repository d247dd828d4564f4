// The thread that makes snapshots: turns a state into bytes and stores them, while the Raft loop
// serves and the log thread writes. One at a time.
#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>

#include "raft/runtime/inbox.hpp"
#include "raft/server/server.hpp"
#include "raft/storage/disk.hpp"

namespace squall::raft::node {

class SnapshotThread {
  public:
    /// Starts the thread. `disk` is used from several threads at once; it and `inbox` outlive this.
    SnapshotThread(storage::Disk& disk, Inbox& inbox);

    /// Finishes what it has begun, then joins.
    ~SnapshotThread();

    SnapshotThread(const SnapshotThread&) = delete;
    SnapshotThread& operator=(const SnapshotThread&) = delete;

    /// Never blocks. The inbox learns when it is done.
    void submit(server::SnapshotOrder order);

  private:
    void run();
    void make(server::SnapshotOrder order);

    storage::Disk& disk_;
    Inbox& inbox_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::optional<server::SnapshotOrder> order_;
    bool stopping_ = false;
    std::thread thread_;  ///< Last: uses all of the above.
};

}  // namespace squall::raft::node
