// Connects the copies of one Mailbox to their node. Until the node exists, requests wait here in
// order, each for a limited time. A link is attached to one node at most. Thread-safe; callbacks
// run without a lock.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "raft/api/done.hpp"
#include "raft/api/node.hpp"
#include "raft/logger.hpp"

namespace squall::raft::api {

/// Returns the time `timeout` from now. A timeout above ten years would overflow and is shortened.
[[nodiscard]] inline std::chrono::steady_clock::time_point deadline_after(
    std::chrono::milliseconds timeout) {
    const std::chrono::milliseconds longest = std::chrono::years(10);
    return std::chrono::steady_clock::now() + std::clamp(timeout, -longest, longest);
}

/// Returns whether the node knows a membership that does not contain `id`. A node that knows no
/// membership proves nothing, and a leader has to stay until its own removal is committed.
[[nodiscard]] bool shows_removal(const NodeStatus& status, NodeId id);

class MailboxLink : public std::enable_shared_from_this<MailboxLink> {
  public:
    struct Target {
        std::shared_ptr<Node> node;
        std::function<std::set<NodeId>()> reachable;
    };

    struct Request {
        bool query = false;
        std::string bytes;
        Done done;
    };

    /// The owner must call `attach` or `close` last, which ends the timer thread.
    explicit MailboxLink(std::chrono::milliseconds timeout = {}, Logger logger = {});

    /// Passes the request to the node, queues it, or refuses it.
    void pass(Request request);

    /// Passes the queued requests and all later ones to the node.
    void attach(Target target);

    /// Refuses new requests until `reopen`. Runs no callback, so the caller may hold a lock. It
    /// calls the result without one, which fails the queued requests.
    [[nodiscard]] std::function<void()> close(const std::string& reason);
    void reopen();

    /// The node has left. It would forward commands for a little longer and never learn their
    /// results, so they are refused from now on, unless it is added again.
    void note_departure() { departed_ = true; }

    /// The node is null before `attach`.
    [[nodiscard]] Target target() const;

  private:
    struct Queued {
        Request request;
        std::chrono::steady_clock::time_point deadline;
    };

    void expire_requests();
    void fail(Request request, const std::string& reason) const;
    void guarded(const std::function<void()>& call) const;

    std::chrono::milliseconds timeout_;
    Logger logger_;
    std::atomic<bool> departed_ = false;
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    Target target_;
    bool attaching_ = false;
    std::string refusal_;  ///< Empty: requests may wait.
    std::deque<Queued> queue_;
    std::thread timer_;  ///< Started by the first request that waits.
};

}  // namespace squall::raft::api
