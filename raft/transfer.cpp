// Leadership transfer (dissertation §3.10): the leader brings a follower up to date, takes nothing
// new meanwhile, and tells it to campaign at once. On request, or because the members prefer
// somebody else.
#include <algorithm>

#include "raft/core_impl.hpp"

namespace squall::raft {

namespace {

/// In longest election timeouts. While it hands over, a leader takes no commands, so one that fails
/// at it must not try all the time.
constexpr int between_preferences = 10;

}  // namespace

std::optional<MembersError> Core::Impl::transfer_leadership(Time now, NodeId to) {
    advance_clock(now);
    Leader* self = leading();
    if (self == nullptr) {
        return MembersError::not_leader;
    }
    if (to == config_.id) {
        self->transfer.reset();
        return std::nullopt;
    }
    if (!std::ranges::binary_search(members().voters, to)) {
        return MembersError::impossible;
    }
    if (members().level == first_level) {
        return MembersError::unknown;
    }
    self->transfer = {to, now_ + config_.election_timeout_max};
    advance_transfer();
    check_invariants();
    return std::nullopt;
}

/// Also after losses: with every answer of the follower it is told again.
void Core::Impl::advance_transfer() {
    Leader* self = leading();
    if (self == nullptr || !self->transfer || now_ >= self->transfer->until) {
        return;
    }
    const Progress* peer = find_peer(self->transfer->to);
    if (peer != nullptr && peer->match == log_.last().index) {
        self->lease.given_up = true;
        send(peer->id, TimeoutNow{hard_state_.term});
    }
}

void Core::Impl::handle(NodeId from, const TimeoutNow& request) {
    // One that comes late is void: the leader has given up, or there is another one.
    if (request.term == hard_state_.term && role() == Role::follower && leader() == from &&
        stands_for_election()) {
        campaign(true);
    }
}

/// Hands over to the voter of the highest priority, if it is up and has nearly everything.
void Core::Impl::prefer_another(Leader& self) {
    const std::map<NodeId, std::uint32_t>& priorities = members().priorities;
    if (priorities.empty() || self.transfer || now_ < self.preferred_at || !members_committed()) {
        return;
    }
    const auto priority_of = [&priorities](NodeId node) {
        const auto found = priorities.find(node);
        return found == priorities.end() ? 0U : found->second;
    };
    NodeId best = config_.id;
    for (const Progress& peer : self.peers) {
        const bool ready = keeps_up(peer) &&
                           now_ - peer.contact <= 2 * config_.heartbeat_interval &&
                           configuration_.contains(peer.id);
        if (ready && priority_of(peer.id) > priority_of(best)) {
            best = peer.id;
        }
    }
    if (best != config_.id) {
        self.preferred_at = now_ + between_preferences * config_.election_timeout_max;
        self.transfer = {best, now_ + config_.election_timeout_max};
        advance_transfer();
    }
}

}  // namespace squall::raft
