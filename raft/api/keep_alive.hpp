// Repeats a node's latest heartbeats, or its responses to them, while the state machine occupies
// its thread. Followers then do not campaign, and the leader does not miss its quorum. This cannot
// affect safety, because the network may repeat any message too.
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "raft/api/transport.hpp"
#include "raft/core.hpp"

namespace squall::raft::api {

/// All calls come from the node's thread.
class KeepAlive {
  public:
    /// `transport` is used only between `begin_step` and `end_step`.
    KeepAlive(Transport& transport, const CoreConfig& config);
    ~KeepAlive();
    KeepAlive(const KeepAlive&) = delete;
    KeepAlive& operator=(const KeepAlive&) = delete;

    void set_timing(const CoreConfig& config);

    /// Between steps: the term or the leader has changed.
    void forget() { latest_.clear(); }

    /// Between steps: the node sends this message.
    void note(const Envelope& sent);

    void begin_step(Time now);
    /// A command has been applied.
    void progress();
    void end_step();

  private:
    void watch();
    void repeat();

    Transport& transport_;
    const bool sends_on_any_thread_;
    const Level level_;
    std::map<NodeId, Envelope> latest_;  ///< Written between steps, read during them.
    std::atomic<bool> due_ = false;

    std::mutex mutex_;
    std::condition_variable changed_;
    Duration interval_{};
    Duration patience_{};
    Time progress_at_ = Time::max();  ///< Time::max() between steps.
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace squall::raft::api
