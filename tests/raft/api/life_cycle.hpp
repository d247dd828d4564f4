// A RapidCheck state machine over the life cycle of up to three nodes: start, failed start, join,
// removal, stop, destruction and restart, with requests from several threads. The model predicts
// who runs, who is a member and which requests must succeed. The oracle: a confirmed command is
// never lost, a refused one never applied, none applied twice, and every request completes once.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <string>

#include "raft/api/done.hpp"
#include "raft/types.hpp"

namespace squall::raft::api::member_test {

inline constexpr NodeId life_cycle_nodes = 3;

/// One API under test. Its state machine is `Text`. A function throws if the API misbehaves.
class Subject {
  public:
    Subject() = default;
    virtual ~Subject() = default;
    Subject(const Subject&) = delete;
    Subject& operator=(const Subject&) = delete;

    virtual void found(NodeId id) = 0;
    /// Returns when `id` is a voter. It may be running as a removed node.
    virtual void join(NodeId id, NodeId through) = 0;
    /// `id` is a member, and may be running.
    virtual void restart(NodeId id) = 0;
    /// Tries a start that must throw and change nothing. `way` selects the cause.
    virtual void fail_to_start(NodeId id, bool running, unsigned way) = 0;
    /// `id` may equal `through`.
    virtual void remove(NodeId id, bool running, NodeId through) = 0;
    /// Called on several threads at once, and from callbacks.
    virtual void stop(NodeId id) = 0;
    /// Also called from callbacks.
    virtual void destroy(NodeId id) = 0;
    /// Called on several threads at once, in every state.
    virtual void send(NodeId id, std::string command, Done done) = 0;
    [[nodiscard]] virtual std::future<replica::Reply> query(NodeId id) = 0;
};

/// Runs random sequences, each on a new subject, and fails the current test on a violation.
void check_life_cycle(const std::function<std::unique_ptr<Subject>()>& make);

}  // namespace squall::raft::api::member_test
