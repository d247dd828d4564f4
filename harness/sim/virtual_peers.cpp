#include "harness/sim/virtual_peers.hpp"

#include <algorithm>
#include <utility>

namespace squall::harness::sim {

void VirtualPeers::start(raft::NodeId server,
                         std::string address,
                         const std::map<raft::NodeId, std::string>& given,
                         const raft::zoo::Bugs& bugs) {
    Peer peer{server, std::move(address), raft::PeerDirectory(server, bugs)};
    for (const auto& [other, known] : given) {
        peer.directory.learn(other, known);
    }
    peers_.insert_or_assign(node_of(server), std::move(peer));
    reached_.clear();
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
    if (!has_connection(from, to)) {
        return false;
    }
    reached.push_back(to);
    return true;
}

bool VirtualPeers::has_connection(raft::NodeId from, raft::NodeId to) const {
    const auto receiver = peers_.find(node_of(to));
    if (receiver == peers_.end() || receiver->second.server != to) {
        return false;
    }
    const Peer& sender = peers_.at(node_of(from));
    return connects(sender, receiver->second, false) ||
           (connects(receiver->second, sender, false) &&
            (sender.directory.responds_on_accepted() || connects(sender, receiver->second, true)));
}

}  // namespace squall::harness::sim
