// A cluster over TCP that is configured from addresses alone. A node's id is a hash of its address,
// so the order of the list does not matter, and ids stay the same when members change.
//
//     TcpCluster cluster({.self = "db1:7000", .founders = {"db1:7000", "db2:7000", "db3:7000"}});
//     DiskLogStore log("data", cluster.id());
//     Node node({cluster.config(), log, cluster.transport(), make_my_state_machine});
//
// Addresses are compared as text: spell each one the same everywhere. Nodes whose `founders` differ
// refuse each other's connections. All functions are thread-safe; only the constructor may block.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "raft/api/tcp_transport.hpp"
#include "raft/membership.hpp"
#include "raft/replica/replica.hpp"

namespace squall::raft::api {

struct TcpClusterConfig {
    std::string self;  ///< HOST:PORT at which the others reach this node.
    /// The nodes with which the cluster began, in any order. It identifies the cluster, so it stays
    /// the same on every node, even after members have changed.
    std::vector<std::string> founders;
    /// The node waits until a member adds it: it is new, or it has lost its data.
    bool joins = false;
    std::string listen{};  ///< Empty: `self`.
    TcpOptions tcp{};      ///< `advertise` is not used: it is `self`.
};

class TcpCluster {
  public:
    /// Listens at once. Throws std::invalid_argument if `founders` is empty, too long, has an
    /// address twice or two with the same id, or lacks `self` although the node does not join;
    /// otherwise as `TcpTransport` does.
    explicit TcpCluster(const TcpClusterConfig& config);

    [[nodiscard]] NodeId id() const { return id_; }

    /// `base` with the id and the voters of this node.
    [[nodiscard]] replica::ReplicaConfig config(replica::ReplicaConfig base = {}) const;

    /// Serves one node, once. Valid as long as this object.
    [[nodiscard]] TcpTransport& transport() { return transport_; }

    /// Of the founders and this node, by id.
    [[nodiscard]] const std::map<NodeId, std::string>& addresses() const { return addresses_; }

    /// The change that gives the node at `address` this role, for `change_members`. Throws
    /// std::invalid_argument if `members` has another address under the same id, and
    /// std::runtime_error if `address` is invalid.
    [[nodiscard]] static MemberChange change(const std::string& address,
                                             MemberChange::To role,
                                             const Membership& members);

  private:
    std::map<NodeId, std::string> addresses_;
    NodeId id_;
    bool joins_;
    TcpTransport transport_;
};

}  // namespace squall::raft::api
