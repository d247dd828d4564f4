// What waits for the Raft loop: messages of peers, requests of clients, confirmations of the log
// thread. Many threads push, one takes everything at once.
//
// Bounded: peers and clients each have a limit in bytes (one item always fits); beyond it a push is
// refused and whoever pushed decides what that means.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/replica/replica.hpp"

namespace squall::raft::runtime {

class Inbox {
  public:
    /// Per kind. Bounds what a step can be handed and so how long it takes.
    static constexpr std::size_t max_bytes = limits::inbox_bytes;

    Inbox() = default;

    /// For a taker that waits elsewhere. The first change after each `take` calls `signal`, on the
    /// thread that made the change.
    explicit Inbox(std::function<void()> signal) : signal_(std::move(signal)) {}

    /// Never blocks. `bytes` is how large the item was on the wire; it counts for that and for its
    /// place here, which for small ones is more. False: full, nothing was taken.
    [[nodiscard]] bool push_peer(Envelope envelope, std::size_t bytes);
    [[nodiscard]] bool push_client(replica::ClientInput request, std::size_t bytes);
    [[nodiscard]] bool push_client(replica::MembersInput request, std::size_t bytes);

    /// Never blocks, is never refused: confirmations replace each other.
    void push_persisted(PersistId id);

    /// Never blocks, is never refused: there is one at a time.
    void push_snapshot(replica::SnapshotInput made);

    /// Makes `take` return, with a tick if nothing else waits. For callers with a queue of their
    /// own.
    void wake();

    /// `take` yields nothing from now on. The first failure is kept.
    void close(const std::string& failure = {});

    /// Empty: none.
    [[nodiscard]] std::string failure() const;

    /// Waits for input, but not beyond `deadline`; a tick stands for "nothing came". With
    /// `persisted_only` peers and clients are left waiting. Nothing: closed.
    [[nodiscard]] std::optional<std::vector<replica::Input>> take(Time deadline,
                                                                  bool persisted_only);

    /// Bytes waiting, of peers and of clients.
    [[nodiscard]] std::size_t waiting_bytes() const;

  private:
    template <typename Item>
    [[nodiscard]] bool push(Item item, std::size_t bytes, std::size_t& total);

    /// Makes the change under the mutex, and wakes `take`.
    template <typename Change>
    void notify(const Change& change);

    /// Releases the lock.
    void announce(std::unique_lock<std::mutex>& lock);
    void spin(Time begin);

    std::function<void()> signal_;
    std::atomic<bool> announced_ = false;  ///< Since the last `take`; written under the mutex.
    bool busy_ = false;                    ///< The last wait was short. Only the taker uses it.
    Time spin_from_{};                     ///< Likewise.
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<replica::Input> inputs_;
    std::size_t peer_bytes_ = 0;
    std::size_t client_bytes_ = 0;
    std::optional<PersistId> persisted_;
    std::optional<replica::SnapshotInput> made_;
    bool woken_ = false;
    bool closed_ = false;
    std::string failure_;
};

}  // namespace squall::raft::runtime
