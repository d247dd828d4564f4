// The connections between simulated nodes. Each node has a raft::PeerDirectory, as in raft-node,
// and a message passes only if the directories allow a connection that could carry it. Connections
// open and close instantly.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/server_ids.hpp"
#include "raft/message.hpp"
#include "raft/peer_directory.hpp"

namespace squall::harness::sim {

class VirtualPeers {
  public:
    /// A node starts at `address`, with the addresses that its command line gives it.
    void start(raft::NodeId server,
               std::string address,
               const std::map<raft::NodeId, std::string>& given,
               const raft::zoo::Bugs& bugs);

    /// The membership in the log of a node that has started. Cheap when it is unchanged.
    void follow(raft::NodeId server, const raft::Membership& members);

    /// A node asks another one for the addresses that it knows, including its own.
    void ask(raft::NodeId server, raft::NodeId asked);

    [[nodiscard]] bool lacks_addresses(raft::NodeId server) const {
        return peers_.at(node_of(server)).directory.lacks_addresses();
    }

    /// Returns whether a connection could carry a message, link faults aside.
    [[nodiscard]] bool reaches(raft::NodeId from, raft::NodeId to);

    /// A second machine starts on the node of `server`, as for `start`.
    void start_stray(raft::NodeId server,
                     std::string address,
                     const std::map<raft::NodeId, std::string>& given,
                     const raft::zoo::Bugs& bugs,
                     raft::DiskId disk);

    void stop_stray(history::NodeId node) { strays_.erase(node); }

    void follow_stray(history::NodeId node, const raft::Membership& members);
    /// The links to the node break, and those with a second route may end up at its stray machine.
    void member_ended(history::NodeId node);

    enum class Target : std::uint8_t { nobody, member, stray };
    /// Returns the machine that gets the message, link faults aside.
    [[nodiscard]] Target route(raft::Time now, const raft::Envelope& envelope, bool from_stray);

  private:
    struct Peer {
        raft::NodeId server;
        std::string address;
        raft::PeerDirectory directory;
        raft::Membership followed{};
    };

    struct StrayPeer {
        Peer peer;
        raft::DiskId disk = 0;
        std::set<history::NodeId> captured{};  ///< Nodes whose links have left the first route.
        std::map<history::NodeId, raft::Time> closed_until{};
        /// The nodes that have heard the member last, if this is its clone.
        std::set<history::NodeId> superseded{};
    };

    [[nodiscard]] static Peer make_peer(raft::NodeId server,
                                        std::string address,
                                        const std::map<raft::NodeId, std::string>& given,
                                        const raft::zoo::Bugs& bugs);
    [[nodiscard]] bool goes_astray(raft::Time now,
                                   const Peer& sender,
                                   const raft::Envelope& envelope,
                                   StrayPeer& stray) const;
    [[nodiscard]] static bool connects(const Peer& from, const Peer& to, bool dialled_back);

    [[nodiscard]] bool has_connection(const Peer& sender, raft::NodeId to) const;

    std::map<history::NodeId, Peer> peers_;
    std::map<history::NodeId, StrayPeer> strays_;
    /// By sending node: the servers that it was found to reach since any directory last changed.
    std::vector<std::vector<raft::NodeId>> reached_;
};

}  // namespace squall::harness::sim
