// A member of a cluster, for programs whose nodes talk by request and reply: gRPC, HTTP, or an RPC
// library of their own. The user writes a RaftNetwork, which makes three calls, and a server that
// passes what arrives to the three handlers. The names are those of async-raft and openraft.
//
//     Raft raft(1, config, network, storage, make_my_state_machine);
//     raft.initialize({1, 2, 3});                  // once, when the cluster begins
//     raft.client_write("any bytes").get();        // on the leader
//     raft.client_read("any bytes").get();         // linearizable
//
// Everything may be called on any thread. `Done` runs on the node's thread: it must return soon,
// and may write, read, shut down or destroy the node. A call that would wait for the node throws
// std::logic_error there. A request that is refused at once runs its `Done` on the caller's thread.
//
// Every call completes; after a stop, requests are `overloaded`. Exceptions from your code follow
// the rule in raft/api/node.hpp, with the message in `Metrics::failure`, except that one from the
// three calls of the network is a failed call.
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "raft/api/done.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/raft_network.hpp"
#include "raft/logger.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::api {

/// What a node knows at one moment.
struct Metrics {
    NodeId id = no_node;
    Role state = Role::follower;
    Term term = 0;
    NodeId leader = no_node;  ///< no_node: not known.
    Index last_log_index = 0;
    Index last_applied = 0;
    Membership membership;  ///< Without voters: the node waits for a cluster.
    bool settled = true;    ///< No change of the membership is under way.
    /// Leader: up to which entry each of the others is known to have the log.
    std::map<NodeId, Index> replication;
    std::string failure;  ///< Why the node has stopped by itself; empty: it has not.
    std::string problem;  ///< The last call between nodes that failed, and why.
    friend bool operator==(const Metrics&, const Metrics&) = default;
};

class Raft {
  public:
    using Patience = std::chrono::milliseconds;

    /// Recovers what `storage` holds and begins to take part. The id and the voters of `config` are
    /// not used. A node that belongs to no cluster yet calls nobody.
    /// `network` and `storage` outlive this. Throws as the constructor of `Node` does. `logger`
    /// also receives failed calls.
    Raft(NodeId id,
         replica::ReplicaConfig config,
         RaftNetwork& network,
         LogStore& storage,
         replica::MakeStateMachine make_state_machine,
         Logger logger = {});
    /// As `shutdown`. No handler may be running. In a `Done`, pending requests complete after the
    /// destructor has returned. Not allowed inside the state machine, the storage or the network.
    ~Raft();
    Raft(const Raft&) = delete;
    Raft& operator=(const Raft&) = delete;

    /// For the server of this node: node `from` has called with these bytes. Each returns the bytes
    /// of the reply, as soon as this node has an answer that it will stand by after a restart, and
    /// after one heartbeat interval at the latest. Nothing: the call has to fail, because the bytes
    /// are no request (`Metrics::problem` says so) or the node has stopped.
    [[nodiscard]] std::optional<std::string> handle_append_entries(NodeId from,
                                                                   std::string_view request);
    [[nodiscard]] std::optional<std::string> handle_vote(NodeId from, std::string_view request);
    [[nodiscard]] std::optional<std::string> handle_install_snapshot(NodeId from,
                                                                     std::string_view request);

    /// Begins a cluster with these voters, and the addresses that `members` has for them. One of
    /// them calls it, or several do with the same members. `applied` is false in a node that
    /// belongs to a cluster already, where it changes nothing: so every start may call it,
    /// except that of a node which lost its data: it would begin a second cluster. `malformed`:
    /// this node is not among the voters, or they are impossible. `unknown`: the node has stopped,
    /// or the time is over.
    replica::Reply initialize(Membership members, Patience patience = default_patience);

    /// Has the state machine apply a command, if this node leads. Otherwise nothing happens, and
    /// the message is "forward to leader n2". `unknown`: it may take effect, now or later. `done`
    /// may be empty.
    void client_write(std::string command, Done done);
    [[nodiscard]] std::future<replica::Reply> client_write(std::string command);

    /// Puts a question to the state machine, if this node leads. The answer reflects every write
    /// that was done before (linearizable).
    void client_read(std::string question, Done done);
    [[nodiscard]] std::future<replica::Reply> client_read(std::string question);

    /// On the leader: a node that receives the log and does not vote. Returns once that is
    /// committed. A node that is a voter, or is becoming one, keeps its role and gets the address.
    [[nodiscard]] replica::Reply add_learner(NodeId id,
                                             std::string address,
                                             Patience patience = default_patience);

    /// On the leader: exactly these are the voters from now on, by joint consensus. New ones first
    /// catch up as learners; whoever is left out leaves the cluster. Returns once all of it is
    /// done. `unknown`: the patience was over before that, and the change may go on.
    [[nodiscard]] replica::Reply change_membership(const std::set<NodeId>& voters,
                                                   Patience patience = default_patience);

    [[nodiscard]] Metrics metrics() const;

    /// The metrics as soon as `condition` holds. Nothing: it did not in time, or the node stopped.
    /// The condition is tried again whenever state, term, leader, membership or last_applied has
    /// changed; a value that is replaced at once may be missed. It runs on this thread. Throws
    /// std::invalid_argument if it is empty.
    std::optional<Metrics> wait_for(const std::function<bool(const Metrics&)>& condition,
                                    Patience patience = default_patience) const;

    /// A stream: the metrics as soon as they differ from those that were `seen`.
    [[nodiscard]] std::optional<Metrics> next_metrics(const Metrics& seen,
                                                      Patience patience = default_patience) const;

    /// no_node: not known.
    [[nodiscard]] NodeId current_leader() const { return metrics().leader; }

    /// Stops, and waits for the calls under way. Writes that still wait are answered `unknown`.
    /// Idempotent. Inside a callback, the storage or the network, it returns at once and the node
    /// stops after that call.
    void shutdown();

    static constexpr Patience default_patience = std::chrono::seconds(10);

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
