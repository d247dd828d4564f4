// A server's identity is (cluster, node, disk). `address` puts it on every message, and
// `check_identity` compares it for every message. Safety never depends on the network delivering a
// message to the right machine.
//
// A server with an empty disk may reuse an id. The log that such a server replays has
// configurations that name its id and mean its predecessor. It must neither campaign nor vote in
// them, or it could form a majority with servers that are long gone. There are two defences:
//
// * A configuration that records another disk for the id is not about this server.
// * A server that begins without members is a newcomer until it has caught up with a leader. This
//   covers configurations that record no disk. The state is durable as `joining_mark`, so it needs
//   no support from the log store.
#include <algorithm>
#include <utility>

#include "raft/core_impl.hpp"

namespace squall::raft {

void Core::Impl::recover_identity() {
    const bool marked = hard_state_.voted_for == joining_mark && config_.id != joining_mark;
    // A member may have the mark as its id. The mark is then a vote, and does not outlast a
    // restart.
    lost_data_ = hard_state_.voted_for == lost_data_mark &&
                 !std::ranges::binary_search(receivers(members_at(log_.last().index).second),
                                             lost_data_mark);
    disks_ = config_.disks.empty() ? std::vector{config_.disk} : config_.disks;
    if (marked || lost_data_) {
        hard_state_.voted_for = no_node;
        durable_hard_state_ = hard_state_;
    }
    newcomer_ =
        marked || (config_.voters.empty() && hard_state_ == HardState{} && log_.last().index == 0);
    successor_ = config_.replaced;
    began_empty_ = log_.last().index == 0;
}

HardState Core::Impl::as_stored(HardState state) const {
    // A loss of data restricts a newcomer at least as long as its own mark would.
    if (lost_data_) {
        state.voted_for = lost_data_mark;
    } else if (newcomer_ && state.voted_for == no_node) {
        state.voted_for = joining_mark;
    }
    return state;
}

/// A request names the disk in the configuration. A response names the requester's instead, because
/// the responder's configuration may be arbitrarily old.
void Core::Impl::address(Envelope& envelope) const {
    const Message& message = envelope.message;
    envelope.disk = disk_of(envelope.to);
    bool identified = members().level >= identity_level;
    DiskId own = config_.disk;
    if (is_from_follower(message)) {
        const bool unprompted = std::holds_alternative<ReadRequest>(message) ||
                                std::holds_alternative<Forward>(message);
        const Requester& requester = unprompted ? followed_ : requester_;
        identified = requester.identified && !config_.bugs.has(zoo::Bug::old_machine_leads);
        envelope.disk = identified ? requester.disk : envelope.disk;
        own = disk_for(requester);
    }
    if (identified) {
        envelope.from_disk = own;
        envelope.cluster = members().cluster;
    }
}

Mismatch Core::Impl::check_identity(const Envelope& envelope) const {
    const auto differ = [](DiskId a, DiskId b) { return a != 0 && b != 0 && a != b; };
    const bool from_follower = is_from_follower(envelope.message);
    // Below `identity_level`, a follower that replays an old configuration addresses its present
    // leader by the disk of that leader's predecessor.
    if (from_follower && !envelope.identified() &&
        (members().level < identity_level || config_.bugs.has(zoo::Bug::old_machine_leads))) {
        return Mismatch::none;
    }
    const bool exact = !from_follower || envelope.identified() || config_.whole_envelopes;
    if (exact && differ(envelope.disk, config_.disk) && !owns(envelope.disk)) {
        return Mismatch::receiver;
    }
    if (!is_same_cluster(envelope) && !config_.bugs.has(zoo::Bug::foreign_log_merged)) {
        return Mismatch::cluster;
    }
    if (!differ(envelope.from_disk, disk_of(envelope.from))) {
        return Mismatch::none;
    }
    // The sender is the member's predecessor, or a successor that this server has missed. Only a
    // successor can have a longer log or lead a current term. Neither counts for a quorum here.
    const auto* vote = std::get_if<VoteRequest>(&envelope.message);
    return from_follower || (vote != nullptr && vote->last <= log_.last()) ? Mismatch::sender
                                                                           : Mismatch::none;
}

bool Core::Impl::is_same_cluster(const Envelope& envelope) const {
    const ClusterId own = members().cluster;
    if (envelope.cluster == own || log_.last().index == 0 ||
        (!envelope.identified() && !config_.whole_envelopes)) {
        return true;
    }
    // Either log may lack the entry with the identity, or have one that was never committed. A disk
    // belongs to one cluster for life, so it suffices that one side knows the other's.
    if (owns(envelope.disk) ||
        (envelope.from_disk != 0 && envelope.from_disk == disk_of(envelope.from))) {
        return true;
    }
    // A newcomer replays the time before the identity, and before a recovery from quorum loss.
    // After a restart, it can no longer tell from which cluster a log without an identity came.
    return newcomer_ &&
           (own == 0 ? began_empty_ : (own | recovery_bits) == (envelope.cluster | recovery_bits));
}

bool Core::Impl::admit(const Envelope& envelope) {
    const bool from_follower = is_from_follower(envelope.message);
    switch (check_identity(envelope)) {
        case Mismatch::receiver:
            ++refusals_.other_disk;
            if (!from_follower) {
                met_other_disk(envelope);
            }
            return false;
        case Mismatch::sender:
            ++refusals_.other_sender;
            return false;
        case Mismatch::cluster:
            ++refusals_.other_cluster;
            return false;
        case Mismatch::none:
            break;
    }
    requester_ = {
        envelope.identified(), envelope.from_disk, owns(envelope.disk) ? envelope.disk : 0};
    if (from_follower) {
        note_responder(envelope);
    } else if (envelope.cluster != 0 && envelope.disk == 0 && log_.last().index == 0 &&
               !newcomer_) {
        // It was started as a founder, but an existing cluster is adding it.
        newcomer_ = true;
        become_follower(hard_state_.term, leader());
        pending_.hard_state = hard_state_;
    }
    return true;
}

/// Until a member's disk is recorded, several machines may respond for it. The acknowledgements of
/// one must not count for another.
void Core::Impl::note_responder(const Envelope& envelope) {
    Progress* peer = envelope.from_disk == 0 ? nullptr : find_peer(envelope.from);
    if (peer == nullptr || config_.bugs.has(zoo::Bug::former_server_reply)) {
        return;
    }
    const DiskId before = std::exchange(peer->responder, envelope.from_disk);
    if (before != 0 && before != envelope.from_disk) {
        peer->match = 0;
        peer->level = 0;
        peer->disk = 0;
        peer->current_at.reset();
        peer->start_probe(log_.last().index + 1);
    }
}

/// A peer knows this id by another disk. A founder learns from it that its data was lost.
void Core::Impl::met_other_disk(const Envelope& envelope) {
    // The rightful only server of a cluster hears this just from leaders that came before it.
    const Term term = term_of(envelope.message);
    const bool later = term > hard_state_.term ||
                       (term == hard_state_.term && hard_state_.voted_for == config_.id);
    const bool alone = later && receivers(members()) == std::vector{config_.id};
    // Several wiped founders can be a majority of their first configuration. Their cluster gets no
    // identity, because the other founders refuse it, whereas a rightful successor has the
    // sender's.
    const DiskId sender = disk_of(envelope.from);
    const bool refounded = envelope.cluster != 0 && members().cluster == 0 &&
                           log_.last().index > 0 && !config_.voters.empty() &&
                           config_.level >= identity_level &&
                           (sender == 0 || sender == envelope.from_disk);
    if (std::holds_alternative<Heartbeat>(envelope.message) && !newcomer_ && (alone || refounded)) {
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
    return !displaced_ && !other_disk && !catching_up() && !lost_data_;
}

/// A candidate that does not address this server's disk may be asking for the predecessor's vote.
bool Core::Impl::abstains(const Envelope& envelope) const {
    return std::holds_alternative<VoteRequest>(envelope.message) &&
           (envelope.from == joining_mark || lost_data_ ||
            (successor_ && catching_up() && envelope.disk == 0));
}

}  // namespace squall::raft
