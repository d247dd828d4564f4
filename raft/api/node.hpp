// A member of a cluster that replicates your state machine: the threads that drive a replica, and
// what it needs from outside, each of which can be your own. `Broadcaster`, `Member` and `Raft`
// stand on it.
//
//     MemoryLogStore log;                                   // or DiskLogStore, or yours
//     Node node({config, log, transport, make_my_state_machine});
//     node.submit("any bytes").get();                       // once, wherever the leader is
//     node.query("any bytes").get();                        // linearizable
//
// Everything may be called on any thread. `Done` and the two callbacks run on the node's thread:
// they must return soon, and may call the node, but not wait for it. The log is written on a second
// thread, and a third takes snapshots of state machines that implement `copy`.
//
// The node writes a trace (docs/reference/trace-format.md) if SQUALL_TRACE_DIR is set, unless
// `core.traces` is false or another running node writes there.
#pragma once

#include <functional>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft/api/log_store.hpp"
#include "raft/api/submissions.hpp"
#include "raft/api/transport.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::api {

struct NodeStatus {
    Status core;
    Membership members;
    bool settled = true;  ///< No change of the members is under way.
    std::string failure;  ///< Why the node has stopped by itself; empty: it has not.
    /// Leader: up to which entry each of the others is known to have the log.
    std::map<NodeId, Index> replicated;
};

struct NodeParts {
    /// `core.id`, and `core.voters` where the cluster begins; none: the node waits to be added.
    replica::ReplicaConfig config;
    LogStore& log;
    Transport& transport;
    replica::MakeStateMachine make_state_machine;
    /// Whenever role, term, leader or members have changed, and when the node stops by itself.
    std::function<void(const NodeStatus&)> on_status{};
    /// Whenever the state has changed, by entries up to `applied` or by a snapshot. Not for each
    /// entry: several may have been applied.
    std::function<void(const replica::StateMachine& state, Index applied)> on_applied{};
};

class Node {
  public:
    /// Recovers and begins to take part. Throws when what the log store holds cannot be used.
    explicit Node(NodeParts parts);
    /// Stops. Whoever still waits is told that the outcome is unknown.
    ~Node();
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    /// Has the cluster apply a command exactly once, after all that were submitted here before. It
    /// is tried until it is done, wherever the leader is.
    void submit(std::string command, Done done);
    [[nodiscard]] std::future<replica::Reply> submit(std::string command);

    /// Has this node, if it leads, append a command, and tries nothing else: `unknown` may still
    /// take effect, every other refusal never.
    void propose(std::string command, Done done);
    [[nodiscard]] std::future<replica::Reply> propose(std::string command);

    /// Puts a question to the state machine. `current_anywhere` asks the leader how far to apply,
    /// and waits for one.
    void query(std::string question,
               Done done,
               replica::Freshness freshness = replica::Freshness::current_anywhere);
    [[nodiscard]] std::future<replica::Reply> query(
        std::string question, replica::Freshness freshness = replica::Freshness::current_anywhere);

    /// Members that join, leave, become learners, or get the leadership. Answered once the change
    /// has begun for good; `status().settled` tells when it is done.
    void change_members(std::vector<MemberChange> changes, Done done);
    [[nodiscard]] std::future<replica::Reply> change_members(std::vector<MemberChange> changes);

    /// Timeouts, leases and limits of the whole cluster (raft/settings.hpp).
    void change_settings(Settings settings, Done done);

    [[nodiscard]] NodeStatus status() const;

    /// As the destructor does; not on the node's thread.
    void stop();

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
