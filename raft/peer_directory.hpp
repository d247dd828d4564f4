// The decisions of a node's network layer: which peers may connect, which are dialled, and at which
// address. Pure, so that the simulator runs the same code as net::PeerNetwork.
//
// A node's configuration can be arbitrarily old, so it must hear and answer servers outside it
// (dissertation §4.1). If it has no working address for one, it responds on the connection that the
// server opened.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "raft/types.hpp"
#include "raft/zoo/zoo.hpp"

namespace squall::raft {

class PeerDirectory {
  public:
    explicit PeerDirectory(NodeId self, const zoo::Bugs& bugs = {}) : self_(self), bugs_(bugs) {}

    /// Records an address from the command line or from another node, unless one is known already.
    void learn(NodeId node, const std::string& address);

    /// Adopts the membership in the node's log. Its addresses take precedence over those from
    /// `learn`, except for wildcard addresses, which say nothing about the host.
    void follow(const Membership& members);

    /// The addresses of other nodes, including former members.
    [[nodiscard]] const std::map<NodeId, std::string>& addresses() const { return addresses_; }

    /// Returns the addresses to try in turn: the one in the log, then a different one from `learn`,
    /// which may be newer or lead through a proxy.
    [[nodiscard]] std::vector<std::string> routes(NodeId node) const;

    /// Returns whether `address` is among them.
    [[nodiscard]] bool has_route(NodeId node, const std::string& address) const;

    /// Returns whether the node has an address here or is a member, or no members are known yet.
    [[nodiscard]] bool knows(NodeId node) const;

    /// Returns whether some member has no address here. The log lacks those of the founders, so a
    /// node that joined asks the members in `--join` until it has them.
    [[nodiscard]] bool lacks_addresses() const;

    /// Returns whether a node that names the right cluster may connect.
    [[nodiscard]] bool accepts(NodeId node) const;

    /// Returns whether to dial the node. `connected`: it has a connection to this one.
    [[nodiscard]] bool dials(NodeId node, bool connected) const;

    /// Returns whether messages may use the connection that a peer opened when dialling it fails.
    [[nodiscard]] bool responds_on_accepted() const;

    /// Returns whether only the address in the log leads to the node. That holds while a reused id
    /// is being added, when the former machine would accept its messages too.
    [[nodiscard]] bool is_exclusive(NodeId node) const;
    /// Returns whether a message for `disk` should use a connection that this disk opened, because
    /// the dialled one may lead to another machine. `first_route`: it uses the first of `routes`.
    [[nodiscard]] bool prefers_accepted(NodeId node, DiskId disk, bool first_route) const;
    /// Returns whether the server with the disk `own` closes a connection that brings a message for
    /// `disk`, so that the sender tries its next route.
    [[nodiscard]] bool turns_away(DiskId disk, DiskId own) const;

    /// Records further ids of this server's disk, for `turns_away`.
    void own(std::vector<DiskId> disks) { own_disks_ = std::move(disks); }

    /// Returns whether connections with the same id are distinguished by their disks.
    [[nodiscard]] bool knows_identities() const { return knows_identities_; }

  private:
    [[nodiscard]] bool may_be_member(NodeId node) const;

    NodeId self_;
    zoo::Bugs bugs_;
    std::map<NodeId, std::string> addresses_;
    std::map<NodeId, std::string> learned_;
    std::vector<NodeId> members_;
    std::map<NodeId, DiskId> disks_;
    std::vector<DiskId> own_disks_;
    std::vector<NodeId> exclusive_;
    bool knows_identities_ = false;
};

}  // namespace squall::raft
