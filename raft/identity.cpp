// Reuse of an id by a server with an empty disk. The log that such a server replays has
// configurations that name its id and mean its predecessor. It must neither campaign nor vote in
// them, or it could form a majority with servers that are long gone. There are two defences:
//
// * A configuration that records another disk for the id is not about this server.
// * A server that begins without members is a newcomer until it has caught up with a leader. This
//   covers configurations that record no disk. The state is durable as `joining_mark`, so it needs
//   no support from the log store.
#include "raft/core_impl.hpp"

namespace squall::raft {

void Core::Impl::recover_identity() {
    const bool marked = hard_state_.voted_for == joining_mark && config_.id != joining_mark;
    if (marked) {
        hard_state_.voted_for = no_node;
        durable_hard_state_ = hard_state_;
    }
    newcomer_ =
        marked || (config_.voters.empty() && hard_state_ == HardState{} && log_.last().index == 0);
    successor_ = config_.replaced;
}

HardState Core::Impl::as_stored(HardState state) const {
    if (newcomer_ && state.voted_for == no_node) {
        state.voted_for = joining_mark;
    }
    return state;
}

/// Only leaders and candidates are believed. A follower that replays an old configuration addresses
/// its present leader by the disk of that leader's predecessor.
bool Core::Impl::is_for_other_disk(const Envelope& envelope) const {
    if (envelope.disk == 0 || config_.disk == 0 || envelope.disk == config_.disk) {
        return false;
    }
    const Message& message = envelope.message;
    return !std::holds_alternative<VoteReply>(message) &&
           !std::holds_alternative<AppendReply>(message) &&
           !std::holds_alternative<HeartbeatReply>(message) &&
           !std::holds_alternative<SnapshotReply>(message) &&
           !std::holds_alternative<ReadRequest>(message) &&
           !std::holds_alternative<Forward>(message);
}

/// A peer knows this id by another disk. A founder learns from it that its data was lost.
void Core::Impl::met_other_disk(const Message& message) {
    // The rightful only server of a cluster hears this just from leaders that came before it.
    const Term term = term_of(message);
    const bool rival = std::holds_alternative<Heartbeat>(message) &&
                       (term > hard_state_.term ||
                        (term == hard_state_.term && hard_state_.voted_for == config_.id));
    if (rival && !newcomer_ && receivers(members()) == std::vector{config_.id}) {
        displaced_ = true;
        become_follower(hard_state_.term, no_node);
    } else if (log_.last().index == 0 && config_.voters.size() != 1) {
        newcomer_ = true;
        successor_ = true;
        become_follower(hard_state_.term, leader());
    }
}

/// With an entry of the leader's term and everything that the leader had committed, the log
/// contains the predecessor's removal. A leader promotes nobody before that.
void Core::Impl::end_catching_up(NodeId from, const AppendRequest& request, Index matched) {
    // api::Raft::initialize makes a node a founder with an append from the reserved id.
    if (newcomer_ && ((from == joining_mark && !successor_) ||
                      (matched >= request.commit && log_.term_at(matched) == request.term))) {
        cut_persist();  // Within one write, the hard state would precede the entries.
        newcomer_ = false;
        pending_.hard_state = hard_state_;
    }
}

bool Core::Impl::catching_up() const {
    return newcomer_ && (config_.disk == 0 || disk_of(config_.id) != config_.disk);
}

/// Returns whether the configuration means this server where it names this server's id.
bool Core::Impl::is_named_member() const {
    if (config_.bugs.has(zoo::Bug::rejoined_campaigns)) {
        return true;
    }
    const DiskId recorded = disk_of(config_.id);
    const bool other_disk = recorded != 0 && config_.disk != 0 && recorded != config_.disk;
    return !displaced_ && !other_disk && !catching_up();
}

/// A candidate that does not address this server's disk may be asking for the predecessor's vote.
bool Core::Impl::abstains(const Envelope& envelope) const {
    return std::holds_alternative<VoteRequest>(envelope.message) &&
           (envelope.from == joining_mark || (successor_ && catching_up() && envelope.disk == 0));
}

}  // namespace squall::raft
