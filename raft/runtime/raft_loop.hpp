// The threads that drive a replica. The loop takes everything that waits in the inbox, steps, and
// carries out the output in the order persist, trace, send. The log thread makes queued writes
// durable together, and the snapshot thread encodes copies of the state.
//
// Invariant: an event is in the trace file before anything that others can see because of it.
#pragma once

#include <atomic>
#include <cstddef>
#include <exception>
#include <functional>
#include <mutex>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "raft/replica/replica.hpp"
#include "raft/runtime/inbox.hpp"
#include "raft/runtime/trace_writer.hpp"
#include "raft/runtime/worker.hpp"

namespace squall::raft::runtime {

/// False: `work` threw, and the inbox is closed with that failure.
template <typename Work>
bool attempt(Inbox& inbox, const Work& work) {
    try {
        work();
        return true;
    } catch (const std::exception& error) {
        inbox.close(*error.what() == '\0' ? "an exception without a message" : error.what());
    } catch (...) {
        inbox.close("an exception that is not a std::exception");
    }
    return false;
}

class RaftLoop {
  public:
    /// All of it outlives the loop. An exception on any thread ends the loop for good, because a
    /// node that does not know what its disk holds must promise nothing.
    struct Parts {
        Inbox& inbox;
        TraceWriter* trace = nullptr;  ///< Null: no trace.

        /// These four run on the loop's thread. `step` and `next_deadline` are the replica's.
        std::function<replica::Output(Time, std::vector<replica::Input>)> step;
        std::function<Time()> next_deadline;
        /// Sends messages and replies; the writes are queued and the trace is written by then.
        std::function<void(replica::Output&)> deliver;
        /// The last call; must not throw. `failure` is empty after a regular stop.
        std::function<void(const std::string& failure)> stopped;

        /// Runs on the log thread, and returns when the writes are durable.
        std::function<void(std::span<const Persist>)> write{};
        /// Runs on the snapshot thread, concurrently with `write`. Empty: `write` stores snapshots.
        std::function<void(const Snapshot&)> store_snapshot{};

        /// The loop has no thread of its own: its owner calls `poll`, always on the same thread.
        bool polled = false;
        /// `write` runs on the loop's thread, because it never blocks or must not overlap a step.
        bool writes_inline = false;
    };

    /// Starts the loop's thread, unless it is polled. The others start with their first job.
    explicit RaftLoop(Parts parts);

    ~RaftLoop() { stop(); }

    RaftLoop(const RaftLoop&) = delete;
    RaftLoop& operator=(const RaftLoop&) = delete;

    /// Closes the inbox, finishes queued writes and joins. Any thread may call it, repeatedly. On
    /// one of the loop's three threads it only closes the inbox.
    void stop();

    /// Waits for queued writes and snapshots. Only on the loop's thread, after its last step.
    void finish_writes();

    /// Whether the caller runs on one of the loop's three threads.
    [[nodiscard]] bool on_own_thread() const;

    /// Steps with what waits in the inbox, or with a tick; never waits. The owner of a polled loop
    /// calls it first of all, after each signal of the inbox, and at `next_deadline`.
    void poll();

    /// Bytes that are queued for the log or being written.
    [[nodiscard]] std::size_t unwritten_bytes() const { return unwritten_bytes_.load(); }

  private:
    void run();
    [[nodiscard]] bool log_lags() const;
    void step(std::vector<replica::Input> inputs);
    void write(std::span<const Persist> batch);
    void make_snapshot(replica::SnapshotOrder order);

    Parts parts_;
    std::atomic<std::size_t> unwritten_bytes_ = 0;
    std::mutex stop_mutex_;  ///< Only one caller can join a thread.
    Worker<Persist> log_;
    Worker<replica::SnapshotOrder> snapshots_;
    std::thread thread_;  ///< Last: uses all of the above.
};

}  // namespace squall::raft::runtime
