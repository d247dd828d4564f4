#include "raft/peer_directory.hpp"

#include <algorithm>
#include <array>

#include "raft/membership.hpp"

namespace squall::raft {

void PeerDirectory::learn(NodeId node, const std::string& address) {
    if (node != self_ && !address.ends_with(":0")) {
        learned_.try_emplace(node, address);
        addresses_.try_emplace(node, address);
    }
}

void PeerDirectory::follow(const Membership& members) {
    members_ = receivers(members);
    disks_ = members.disks;
    knows_identities_ = members.level >= identity_level;
    exclusive_.clear();
    // The entry that gave a founder its address may have been overwritten.
    for (const auto& [node, address] : learned_) {
        if (std::ranges::binary_search(members_, node) && !members.addresses.contains(node)) {
            addresses_[node] = address;
        }
    }
    for (const auto& [node, address] : members.addresses) {
        const bool vague = address.starts_with("0.0.0.0:") || address.starts_with("[::]:") ||
                           address.ends_with(":0");
        const bool overrides = !vague && !bugs_.has(zoo::Bug::address_ignored);
        if (node != self_ && !address.ends_with(":0") &&
            (overrides || !addresses_.contains(node))) {
            addresses_[node] = address;
        }
        if (overrides && !disks_.contains(node) &&
            std::ranges::binary_search(members.removed, node)) {
            exclusive_.push_back(node);
        }
    }
}

std::vector<std::string> PeerDirectory::routes(NodeId node) const {
    std::vector<std::string> all;
    for (const auto* known : {&addresses_, &learned_}) {
        const auto found = known->find(node);
        if (found != known->end() &&
            (all.empty() || (all.front() != found->second && !is_exclusive(node)))) {
            all.push_back(found->second);
        }
    }
    return all;
}

bool PeerDirectory::has_route(NodeId node, const std::string& address) const {
    return std::ranges::any_of(std::array{&addresses_, &learned_}, [&](const auto* known) {
        const auto found = known->find(node);
        return found != known->end() && found->second == address &&
               (known == &addresses_ || !is_exclusive(node));
    });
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

bool PeerDirectory::is_exclusive(NodeId node) const {
    return std::ranges::binary_search(exclusive_, node);
}

bool PeerDirectory::prefers_accepted(NodeId node, DiskId disk, bool first_route) const {
    const auto recorded = disks_.find(node);
    return disk != 0 && (!first_route || recorded == disks_.end() || recorded->second != disk) &&
           responds_on_accepted() && !bugs_.has(zoo::Bug::old_machine_captures_link);
}

bool PeerDirectory::turns_away(DiskId disk, DiskId own) const {
    return disk != 0 && own != 0 && disk != own && std::ranges::count(own_disks_, disk) == 0 &&
           !bugs_.has(zoo::Bug::old_machine_captures_link);
}

bool PeerDirectory::responds_on_accepted() const {
    return !bugs_.has(zoo::Bug::address_ignored);
}

}  // namespace squall::raft
