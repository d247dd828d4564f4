// A server that was restored from a backup has lost entries that it acknowledged. Its vote could
// elect a leader without them (§5.4.1), so once it notices the loss, it neither votes nor campaigns
// until it has caught up. It notices when a heartbeat counts on entries beyond its log. A loss that
// no heartbeat reveals before the next election cannot be made safe.
//
// The state is durable as `lost_data_mark`. That replaces the vote of the current term, which is no
// longer needed afterwards: with an entry of that term, the server refuses all of its candidates.
#include <algorithm>
#include <utility>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"

namespace squall::raft {

void Core::Impl::note_lost_data(Index acknowledged) {
    ASSERT(acknowledged > log_.last().index);
    if (newcomer_ && requester_.addressed == 0) {
        return;  // The leader does not name this disk, so it may mean the predecessor.
    }
    ++refusals_.lost_entries;
    if (config_.bugs.has(zoo::Bug::heartbeat_no_prev) ||
        config_.bugs.has(zoo::Bug::restored_node_votes)) {
        return;
    }
    lost_to_ = std::max(lost_to_, acknowledged);
    if (!std::exchange(lost_data_, true)) {
        pending_.hard_state = hard_state_;
    }
}

/// The leader takes an ordinary rejection below its match index for a late one. Leaders of earlier
/// releases ignore this one too, so the server then waits for the next leader.
void Core::Impl::report_lost_data(NodeId leader) {
    if (lost_data_) {
        const AppendReply report{hard_state_.term, false, 0, 0, {0, log_.last().index + 1}};
        send_after(term_durable(), leader, report);
    }
}

/// With an entry of the leader's term and all that the leader has committed, the log contains every
/// entry for whose commit the lost acknowledgements have counted.
void Core::Impl::end_lost_data(const AppendRequest& request, Index matched) {
    if (lost_data_ && matched >= std::max(request.commit, lost_to_) &&
        log_.term_at(matched) == request.term) {
        cut_persist();  // Within one write, the hard state would precede the entries.
        lost_data_ = false;
        pending_.hard_state = hard_state_;
    }
}

/// A late or repeated report only costs a probe.
void Core::Impl::resend_lost_data(Progress& peer, Index last) {
    if (peer.match > last) {
        peer.match = 0;
        peer.target = 0;
        peer.current_at.reset();
        peer.start_probe(log_.last().index + 1);
    } else if (peer.state == Progress::State::replicate && peer.inflight.empty()) {
        peer.start_probe(peer.match + 1);  // Only an append tells it that it has caught up.
    }
}

}  // namespace squall::raft
