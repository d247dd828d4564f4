#include "raft/peer_directory.hpp"

#include <algorithm>

#include "raft/membership.hpp"

namespace squall::raft {

void PeerDirectory::learn(NodeId node, const std::string& address) {
    if (node != self_ && !address.ends_with(":0")) {
        addresses_.try_emplace(node, address);
    }
}

void PeerDirectory::follow(const Membership& members) {
    members_ = receivers(members);
    for (const auto& [node, address] : members.addresses) {
        const bool vague = address.starts_with("0.0.0.0:") || address.starts_with("[::]:") ||
                           address.ends_with(":0");
        if (!vague && !bugs_.has(zoo::Bug::address_ignored)) {
            addresses_.erase(node);
        }
        learn(node, address);
    }
}

bool PeerDirectory::may_be_member(NodeId node) const {
    return members_.empty() || std::ranges::binary_search(members_, node);
}

bool PeerDirectory::knows(NodeId node) const {
    return may_be_member(node) || addresses_.contains(node);
}

bool PeerDirectory::lacks_addresses() const {
    return std::ranges::any_of(
        members_, [this](NodeId node) { return node != self_ && !addresses_.contains(node); });
}

bool PeerDirectory::accepts(NodeId node) const {
    return !bugs_.has(zoo::Bug::refuses_newcomers) || knows(node);
}

bool PeerDirectory::dials(NodeId node, bool connected) const {
    return connected || may_be_member(node);
}

bool PeerDirectory::responds_on_accepted() const {
    return !bugs_.has(zoo::Bug::address_ignored);
}

}  // namespace squall::raft
