#include "raft/runtime/snapshot_thread.hpp"

#include <sys/resource.h>
#include <unistd.h>
#include <utility>

#include <pthread.h>

#include "raft/limits.hpp"
#include "raft/node/event_log.hpp"
#include "raft/storage/snapshot_file.hpp"

namespace squall::raft::node {

namespace {

constexpr int lowest_priority = 19;

}  // namespace

SnapshotThread::SnapshotThread(storage::Disk& disk, Inbox& inbox)
    : disk_(disk), inbox_(inbox), thread_([this] { run(); }) {}

SnapshotThread::~SnapshotThread() {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_one();
    thread_.join();
}

void SnapshotThread::submit(server::SnapshotOrder order) {
    {
        const std::scoped_lock lock(mutex_);
        order_ = std::move(order);
    }
    changed_.notify_one();
}

void SnapshotThread::run() {
    ::pthread_setname_np(::pthread_self(), "raft-snapshot");
    // Of this thread alone. Where processors are few, those that serve go first.
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), lowest_priority);
    while (true) {
        server::SnapshotOrder order;
        {
            std::unique_lock lock(mutex_);
            changed_.wait(lock, [this] { return stopping_ || order_; });
            if (stopping_) {
                return;
            }
            order = std::exchange(order_, std::nullopt).value_or(server::SnapshotOrder{});
        }
        make(std::move(order));
    }
}

void SnapshotThread::make(server::SnapshotOrder order) {
    Snapshot snapshot = make_snapshot(order);
    order.state.reset();
    try {
        storage::store_snapshot(disk_, snapshot, limits::snapshot_portion_bytes);
    } catch (const storage::DiskError& error) {
        fatal(exit_disk, error.what());
    }
    inbox_.push_snapshot({std::move(snapshot), true});
}

}  // namespace squall::raft::node
