// A member of a cluster that replicates your state machine: the threads that drive a replica, and
// what it needs from outside, each of which can be your own. `Broadcaster`, `Member` and `Raft`
// stand on it.
//
//     MemoryLogStore log;                                   // or DiskLogStore, or yours
//     Node node({config, log, transport, make_my_state_machine});
//     node.submit("any bytes").get();                       // once, wherever the leader is
//     node.query("any bytes").get();                        // linearizable
//
// Threads. Every function may be called on any thread. `Done` and the callbacks run on the node's
// thread: they must return soon, and may call, stop or destroy the node, but not wait for one of
// its futures. A request that is refused at once runs its `Done` on the caller's thread. The log is
// written on a second thread, and a third takes snapshots of state machines that implement `copy`.
// With a `serial` log store (LogStore::threading), the node's thread does both. A fourth repeats
// heartbeats while the state machine is slow, for up to ten election timeouts per command.
//
// Results. Every request completes exactly once, at the latest after `request_timeout`. `unknown`
// means that it may take effect; after any other error it never does. A node that has stopped, or
// holds 16 MiB of requests, answers `overloaded`; one that was removed answers `not_leader`.
//
// Exceptions from your code. One from `StateMachine::query` fails that query as `malformed`. Any
// other on the library's threads stops the node and sets `NodeStatus::failure`.
//
// The node writes a trace (docs/reference/trace-format.md) if SQUALL_TRACE_DIR is set, unless
// `core.traces` is false or another running node writes there.
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft/api/log_store.hpp"
#include "raft/api/submissions.hpp"
#include "raft/api/transport.hpp"
#include "raft/logger.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::api {

struct NodeStatus {
    Status core;
    Membership members;
    bool settled = true;  ///< No change of the members is under way.
    std::string failure;  ///< Why the node has stopped by itself; empty: it has not.
    /// Leader: up to which entry each of the others is known to have the log.
    std::map<NodeId, Index> replicated;
    /// By `stop` or by a failure. The role is then follower, and there is no leader.
    bool stopped = false;
    /// This node appended its own removal as the leader, and has not seen it committed. The others
    /// may still need its vote.
    bool removal_pending = false;
};

inline constexpr Duration default_request_timeout = std::chrono::seconds(60);

struct NodeParts {
    /// `core.id`, and `core.voters` where the cluster begins; none: the node waits to be added.
    replica::ReplicaConfig config;
    /// Both must outlive the node. Another node may use them once `stop` has returned, or
    /// `on_status` has reported a failure.
    LogStore& log;
    Transport& transport;
    /// A state machine whose state outlives the node must implement replica::DurableState.
    replica::MakeStateMachine make_state_machine;
    /// Whenever role, term, leader or members have changed, and when the node stops by itself.
    std::function<void(const NodeStatus&)> on_status{};
    /// Whenever the state has changed, by entries up to `applied` or by a snapshot. Not for each
    /// entry: several may have been applied.
    std::function<void(const replica::StateMachine& state, Index applied)> on_applied{};
    /// Receives elections, membership changes, snapshots and failures.
    Logger logger{};
    /// How long a request waits, for example without a majority. Duration::max(): without limit.
    Duration request_timeout = default_request_timeout;
    /// Once, when the node stops for any reason, unless a callback has destroyed it.
    std::function<void(const NodeStatus&)> on_stopped{};
};

class Node {
  public:
    /// Recovers and begins to take part. Throws std::invalid_argument for an unusable `parts`,
    /// std::logic_error if another running node uses the log store or the transport, and
    /// std::runtime_error if the stored state cannot be used.
    explicit Node(NodeParts parts);
    /// Stops. In a callback, pending requests complete after the destructor has returned. Not
    /// allowed inside the state machine, the log store or the transport.
    ~Node();
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    /// Has the cluster apply a command exactly once, after all that were submitted here before. It
    /// is retried wherever the leader is, even after a timeout has answered `unknown`. `malformed`:
    /// `apply` returned nothing, or the command is not below 8 MiB. `done` may be empty.
    /// Submitting it again after a timeout applies it twice; a node's first one logs a warning.
    void submit(std::string command, Done done);
    [[nodiscard]] std::future<replica::Reply> submit(std::string command);

    /// Has this node, if it leads, append a command, and tries nothing else: `unknown` may still
    /// take effect, every other refusal never.
    void propose(std::string command, Done done);
    [[nodiscard]] std::future<replica::Reply> propose(std::string command);

    /// Puts a question to the state machine. `current_anywhere` asks the leader how far to apply,
    /// and waits for one; after `request_timeout` the answer is `not_leader`.
    void query(std::string question,
               Done done,
               replica::Freshness freshness = replica::Freshness::current_anywhere);
    [[nodiscard]] std::future<replica::Reply> query(
        std::string question, replica::Freshness freshness = replica::Freshness::current_anywhere);

    /// Members that join, leave, become learners, or get the leadership. Answered once the change
    /// has begun for good; `status().settled` tells when it is done. `overloaded`: another change
    /// is in progress, or no majority of the remaining voters is reachable. `malformed`: no cluster
    /// could result.
    void change_members(std::vector<MemberChange> changes, Done done);
    [[nodiscard]] std::future<replica::Reply> change_members(std::vector<MemberChange> changes);

    /// Timeouts, leases and limits of the whole cluster (raft/settings.hpp).
    void change_settings(Settings settings, Done done);

    /// Never blocks. Valid from construction on, and after a stop.
    [[nodiscard]] NodeStatus status() const;

    /// Completes pending requests as `unknown`, and waits for a write in progress. Idempotent.
    /// On one of the node's own threads it returns at once, and the node stops after that call.
    void stop();

    /// Begins to stop without waiting, for a thread that `stop` would wait for.
    void request_stop();

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
