#include "raft/runtime/raft_loop.hpp"

#include <utility>

#include <pthread.h>

#include "raft/limits.hpp"
#include "raft/runtime/clock.hpp"

namespace squall::raft::runtime {

namespace {

[[nodiscard]] std::size_t size_of(std::span<const Persist> writes) {
    std::size_t bytes = 0;
    for (const Persist& write : writes) {
        bytes += sizeof(Persist);
        bytes += write.snapshot && !write.snapshot_stored ? write.snapshot->data->size() : 0;
        for (const Entry& entry : write.append) {
            bytes += sizeof(Entry) + entry.data.size();
        }
    }
    return bytes;
}

/// The loop to which the calling thread belongs.
thread_local const RaftLoop* current_loop = nullptr;

}  // namespace

RaftLoop::RaftLoop(Parts parts)
    : parts_(std::move(parts)),
      log_("raft-log",
           [this](const std::vector<Persist>& batch) {
               return attempt(parts_.inbox, [&] { write(batch); });
           }),
      snapshots_("raft-snapshot",
                 [this](std::vector<replica::SnapshotOrder> orders) {
                     // A replica orders one snapshot at a time.
                     return attempt(parts_.inbox, [&] { make_snapshot(std::move(orders.back())); });
                 }),
      thread_(parts_.polled ? std::thread() : std::thread([this] { run(); })) {}

void RaftLoop::stop() {
    parts_.inbox.close();
    if (on_own_thread()) {
        return;
    }
    const std::scoped_lock lock(stop_mutex_);
    if (thread_.joinable()) {
        thread_.join();
    }
    finish_writes();
}

void RaftLoop::finish_writes() {
    snapshots_.stop();
    log_.stop();
}

bool RaftLoop::on_own_thread() const {
    return current_loop == this;
}

void RaftLoop::run() {
    current_loop = this;
    ::pthread_setname_np(::pthread_self(), "raft-loop");
    attempt(parts_.inbox, [this] {
        step({replica::TickInput{}});
        while (auto inputs = parts_.inbox.take(parts_.next_deadline(), log_lags())) {
            step(std::move(*inputs));
        }
    });
    parts_.stopped(parts_.inbox.failure());
}

void RaftLoop::poll() {
    const bool lagged = log_lags();
    auto inputs = parts_.inbox.take(Time{}, lagged);
    if (!inputs || !attempt(parts_.inbox, [&] { step(std::move(*inputs)); })) {
        parts_.stopped(parts_.inbox.failure());
    } else if (lagged && !log_lags()) {
        parts_.inbox.wake();  // Peers and clients may have been left waiting.
    }
}

/// While the disk lags, peers and clients wait in the inbox: it fills up and refuses, instead of
/// the log's queue growing without bound. Timers and confirmations go on.
bool RaftLoop::log_lags() const {
    return unwritten_bytes() > limits::log_queue_bytes;
}

void RaftLoop::step(std::vector<replica::Input> inputs) {
    replica::Output output = parts_.step(monotonic_now(), std::move(inputs));
    if (!output.persist.empty()) {
        unwritten_bytes_ += size_of(output.persist);
        if (parts_.writes_inline) {
            write(output.persist);
        } else {
            log_.submit(std::move(output.persist));
        }
    }
    if (output.snapshot) {
        snapshots_.submit({*std::exchange(output.snapshot, std::nullopt)});
    }
    if (parts_.trace != nullptr) {
        parts_.trace->write(true_now(), output.trace);
    }
    parts_.deliver(output);
}

void RaftLoop::write(std::span<const Persist> batch) {
    current_loop = this;
    parts_.write(batch);
    unwritten_bytes_ -= size_of(batch);
    parts_.inbox.push_persisted(batch.back().id);
}

void RaftLoop::make_snapshot(replica::SnapshotOrder order) {
    current_loop = this;

    Snapshot snapshot = replica::make_snapshot(order);
    order.state.reset();
    const bool stored = parts_.store_snapshot != nullptr;
    if (stored) {
        parts_.store_snapshot(snapshot);
    }
    parts_.inbox.push_snapshot({std::move(snapshot), stored});
}

}  // namespace squall::raft::runtime
