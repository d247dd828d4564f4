#include "harness/drivers/sim/virtual_peers.hpp"

#include <algorithm>
#include <utility>

namespace squall::harness::sim {

VirtualPeers::Peer VirtualPeers::make_peer(raft::NodeId server,
                                           std::string address,
                                           const std::map<raft::NodeId, std::string>& given,
                                           const raft::zoo::Bugs& bugs) {
    Peer peer{server, std::move(address), raft::PeerDirectory(server, bugs)};
    for (const auto& [other, known] : given) {
        peer.directory.learn(other, known);
    }
    return peer;
}

void VirtualPeers::start(raft::NodeId server,
                         std::string address,
                         const std::map<raft::NodeId, std::string>& given,
                         const raft::zoo::Bugs& bugs) {
    peers_.insert_or_assign(node_of(server), make_peer(server, std::move(address), given, bugs));
    reached_.clear();
    for (auto& [node, stray] : strays_) {
        stray.captured.erase(node_of(server));
    }
}

void VirtualPeers::start_stray(raft::NodeId server,
                               std::string address,
                               const std::map<raft::NodeId, std::string>& given,
                               const raft::zoo::Bugs& bugs,
                               raft::DiskId disk) {
    strays_.insert_or_assign(node_of(server),
                             StrayPeer{make_peer(server, std::move(address), given, bugs), disk});
}

void VirtualPeers::follow_stray(history::NodeId node, const raft::Membership& members) {
    Peer& peer = strays_.at(node).peer;
    if (peer.followed != members) {
        peer.followed = members;
        peer.directory.follow(members);
    }
}

void VirtualPeers::member_ended(history::NodeId node) {
    if (const auto stray = strays_.find(node); stray != strays_.end()) {
        for (const auto& [other, peer] : peers_) {
            stray->second.captured.insert(other);
        }
    }
}

/// The choice of a connection in net::PeerNetwork::send, and the reaction of the wrong machine.
bool VirtualPeers::goes_astray(raft::Time now,
                               const Peer& sender,
                               const raft::Envelope& envelope,
                               StrayPeer& stray) const {
    constexpr auto redial_pause = std::chrono::milliseconds(200);
    const history::NodeId from = node_of(sender.server);
    const raft::PeerDirectory& directory = sender.directory;
    const raft::DiskId disk = envelope.identified() ? envelope.disk : 0;
    const auto member = peers_.find(node_of(envelope.to));
    const bool rival = member != peers_.end() && member->second.server == envelope.to;
    const bool dialled_in = connects(stray.peer, sender, false);
    const bool dials = connects(sender, stray.peer, dialled_in) && now >= stray.closed_until[from];
    const bool first_route = dials && directory.addresses().at(envelope.to) == stray.peer.address;
    const bool linked = dials && (first_route || !rival || stray.captured.contains(from));
    const bool addressed = disk == stray.disk && !stray.superseded.contains(from);
    if (directory.prefers_accepted(envelope.to, disk, first_route || !linked) &&
        (addressed ? dialled_in : rival && connects(member->second, sender, false))) {
        return addressed;
    }
    if (linked && stray.peer.directory.turns_away(disk, stray.disk)) {
        stray.captured.erase(from);
        stray.closed_until[from] = now + redial_pause;
    }
    return linked || (dialled_in && !rival);
}

VirtualPeers::Target VirtualPeers::route(raft::Time now,
                                         const raft::Envelope& envelope,
                                         bool from_stray) {
    const history::NodeId from = node_of(envelope.from);
    const history::NodeId to = node_of(envelope.to);
    const Peer& sender = from_stray ? strays_.at(from).peer : peers_.at(from);
    if (from == to) {
        return Target::nobody;  // The machines of one node have no link.
    }
    // Of two accepted connections with one disk id, a node keeps the one that spoke last.
    if (const auto own = strays_.find(from); own != strays_.end() && from_stray) {
        own->second.superseded.erase(to);
    } else if (own != strays_.end() && envelope.from_disk == own->second.disk) {
        own->second.superseded.insert(to);
    }
    if (const auto stray = strays_.find(to); stray != strays_.end() &&
                                             stray->second.peer.server == envelope.to &&
                                             goes_astray(now, sender, envelope, stray->second)) {
        return Target::stray;
    }
    const bool connected =
        from_stray ? has_connection(sender, envelope.to) : reaches(envelope.from, envelope.to);
    const bool needs_route = envelope.disk == 0 && sender.directory.is_exclusive(envelope.to);
    return connected && (!needs_route || connects(sender, peers_.at(to), true)) ? Target::member
                                                                                : Target::nobody;
}

void VirtualPeers::follow(raft::NodeId server, const raft::Membership& members) {
    Peer& peer = peers_.at(node_of(server));
    if (peer.followed != members) {
        peer.followed = members;
        peer.directory.follow(members);
        reached_.clear();
    }
}

void VirtualPeers::ask(raft::NodeId server, raft::NodeId asked) {
    raft::PeerDirectory& directory = peers_.at(node_of(server)).directory;
    const Peer& responder = peers_.at(node_of(asked));
    directory.learn(asked, responder.address);
    for (const auto& [other, address] : responder.directory.addresses()) {
        directory.learn(other, address);
    }
}

bool VirtualPeers::connects(const Peer& from, const Peer& to, bool dialled_back) {
    return from.directory.has_route(to.server, to.address) &&
           from.directory.dials(to.server, dialled_back) && to.directory.accepts(from.server);
}

bool VirtualPeers::reaches(raft::NodeId from, raft::NodeId to) {
    reached_.resize(std::max<std::size_t>(reached_.size(), node_of(from)));
    std::vector<raft::NodeId>& reached = reached_[node_of(from) - 1];
    if (std::ranges::find(reached, to) != reached.end()) {
        return true;
    }
    if (!has_connection(peers_.at(node_of(from)), to)) {
        return false;
    }
    reached.push_back(to);
    return true;
}

bool VirtualPeers::has_connection(const Peer& sender, raft::NodeId to) const {
    const auto receiver = peers_.find(node_of(to));
    if (receiver == peers_.end() || receiver->second.server != to) {
        return false;
    }
    return connects(sender, receiver->second, false) ||
           (connects(receiver->second, sender, false) &&
            (sender.directory.responds_on_accepted() || connects(sender, receiver->second, true)));
}

}  // namespace squall::harness::sim
