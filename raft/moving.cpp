// A member moves with a copy of its data, and the original may start again. Two machines with one
// identity would each make promises that the other does not keep, so a move issues a new disk id:
//
// 1. The entry that changes the member's address lists it in `moving`.
// 2. A machine that finds itself listed chooses a random id, stores it, and announces it.
// 3. The leader records an announced id. From then on, every other copy is a replaced machine
//    (identity.cpp), because none knows that id.
//
// A server that has the first entry but not the second still accepts the original, so it does not
// count the member's vote. This is safe once a majority without the member has the first entry,
// which is the case if that entry is committed while the member is stopped.
//
// The machine keeps its earlier ids, because the second entry may be replaced, and because servers
// with older configurations still use them.
#include <algorithm>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"
#include "raft/random.hpp"

namespace squall::raft {

bool Core::Impl::owns(DiskId disk) const {
    return disk != 0 && std::ranges::find(disks_, disk) != disks_.end();
}

/// A leader that knows no id must not learn one that an earlier copy has too.
DiskId Core::Impl::disk_for(const Requester& requester) const {
    return requester.addressed != 0 ? requester.addressed : disks_.back();
}

/// The response that carries it waits for the write of the hard state, and so for the new id.
DiskId Core::Impl::announced_disk() const {
    const bool moving = std::ranges::binary_search(members().moving, config_.id);
    return moving && new_disk_ != 0 && requester_.addressed == config_.disk ? new_disk_
                                                                            : disk_for(requester_);
}

void Core::Impl::adopt_disk() {
    const DiskId recorded = disk_of(config_.id);
    config_.disk = owns(recorded) ? recorded : disks_.back();
    // An id from an earlier incarnation is not announced again, because it may have been copied.
    if (!owns(recorded) || config_.new_disk_seed == 0 ||
        (new_disk_ != 0 && new_disk_ != recorded) ||
        !std::ranges::binary_search(members().moving, config_.id)) {
        return;
    }
    if (disks_.size() == limits::disk_ids) {
        disks_.erase(disks_.begin() + (disks_.front() == recorded ? 1 : 0));
    }
    new_disk_ = std::max<DiskId>(random_bits({config_.new_disk_seed, recorded}), 1);
    disks_.push_back(new_disk_);
    ASSERT(disks_.size() <= limits::disk_ids && owns(recorded));
    pending_.disks = disks_;
    pending_.hard_state = hard_state_;
}

void Core::Impl::mark_moves(const std::vector<MemberChange>& changes, Membership& next) const {
    if (next.level < determinism_level || config_.new_disk_seed == 0 ||
        config_.bugs.has(zoo::Bug::move_keeps_disk)) {
        return;
    }
    for (const MemberChange& change : changes) {
        const auto before = members().addresses.find(change.node);
        const bool moves =
            !change.address.empty() && change.to != MemberChange::To::nobody &&
            (before == members().addresses.end() || before->second != change.address);
        if (moves && next.disks.contains(change.node) &&
            !std::ranges::binary_search(next.moving, change.node)) {
            next.moving.insert(std::ranges::lower_bound(next.moving, change.node), change.node);
        }
    }
}

/// Returns the configuration that records the ids which moving members have announced, if any have.
std::optional<Membership> Core::Impl::with_new_disks() {
    std::optional<Membership> next;
    for (const NodeId node : members().moving) {
        const Progress* peer = find_peer(node);
        const DiskId own = node == config_.id && term_durable() <= confirmed_ ? new_disk_ : 0;
        const DiskId announced = peer != nullptr ? peer->disk : own;
        if (announced != 0 && announced != disk_of(node)) {
            Membership& changed = next ? *next : next.emplace(members());
            changed.disks[node] = announced;
            std::erase(changed.moving, node);
        }
    }
    return next;
}

/// Votes of moving members count only if the other voters are no quorum. With one such member, any
/// two quorums then share another voter, because no change leaves it as the only one.
bool Core::Impl::wins(const std::vector<NodeId>& votes) const {
    const auto settled = [this](std::vector<NodeId> nodes) {
        std::erase_if(nodes, [this](NodeId node) {
            return std::ranges::binary_search(members().moving, node);
        });
        return nodes;
    };
    return members().moving.empty() || !configuration_.has_quorum(settled(configuration_.voters()))
               ? configuration_.has_quorum(votes)
               : configuration_.has_quorum(settled(votes));
}

}  // namespace squall::raft
