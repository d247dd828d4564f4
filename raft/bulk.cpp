// The leader's side of large messages (bulk.hpp): it announces them, keeps few in flight, and asks
// whether they arrived before it sends them again.
#include "raft/bulk.hpp"

#include <algorithm>
#include <utility>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"

namespace squall::raft {

namespace {

[[nodiscard]] std::size_t bytes_in_flight(const Progress& peer) {
    std::size_t bytes = 0;
    for (const Progress::Bulk& append : peer.bulk) {
        bytes += append.bytes;
    }
    return bytes;
}

}  // namespace

Duration Core::Impl::transfer_time(std::size_t bytes) const {
    return bulk::transfer_time(bytes, config_.election_timeout_min);
}

void Core::Impl::announce(NodeId to, std::size_t bytes) {
    if (bytes >= bulk::large_bytes) {
        send(to, Heartbeat{hard_state_.term, 0, bulk::announcement(bytes), config_.level});
    }
}

void Core::Impl::prepare_append(Progress& peer, AppendRequest& request) {
    std::size_t bytes = 0;
    for (const Entry& entry : request.entries) {
        bytes += cost_of(entry.data.size());
    }
    if (peer.state == Progress::State::probe) {
        // A probe may be rejected, and is repeated after one heartbeat interval.
        if (bytes >= bulk::large_bytes) {
            request.entries.clear();
        }
    } else if (bytes >= bulk::counted_bytes) {
        ASSERT(!window_full(peer));
        peer.bulk.push_back(
            {request.entries.back().index, bytes, bytes_in_flight(peer) + bytes, now_});
        announce(peer.id, bytes);
    }
}

/// The window becomes what the link has just carried in half an election timeout. Heartbeats then
/// wait for about that long, plus one message. A distant or slowly syncing follower gets twice its
/// fastest round trip instead, or its window would shrink although nothing is queued.
void Core::Impl::measure_link(Progress& peer, Index matched) {
    const auto end = std::ranges::upper_bound(peer.bulk, matched, {}, &Progress::Bulk::last);
    if (end == peer.bulk.begin()) {
        return;
    }
    const Progress::Bulk& latest = *std::prev(end);
    peer.fastest = std::min(peer.fastest, now_ - latest.sent_at);
    const Duration target = std::max(config_.election_timeout_min / 2, 2 * peer.fastest);
    // One measurement raises the window to at most this multiple of what was in flight.
    constexpr int growth_max = 64;
    const Duration took = std::max({now_ - latest.sent_at, target / growth_max, Duration(1)});
    const double share = static_cast<double>(target.count()) / static_cast<double>(took.count());
    peer.window = static_cast<std::size_t>(static_cast<double>(latest.queued) * share);
    peer.bulk.erase(peer.bulk.begin(), end);
}

bool Core::Impl::window_full(const Progress& peer) {
    return !peer.bulk.empty() &&
           bytes_in_flight(peer) >= std::max(peer.window, bulk::bytes_per_timeout);
}

/// Returns whether much is in flight. A copy would only queue behind the original, so an empty
/// append asks for the last entry instead. The follower rejects it if something was lost.
bool Core::Impl::attend_bulk(Progress& peer) {
    if (bytes_in_flight(peer) < bulk::large_bytes) {
        return false;
    }
    const std::optional<Term> term = log_.term_at(peer.next - 1);
    if (term && now_ - peer.progress_at >=
                    2 * config_.heartbeat_interval + transfer_time(peer.bulk.front().bytes)) {
        peer.progress_at = now_;
        send(peer.id, AppendRequest{hard_state_.term, {*term, peer.next - 1}, {}, commit_});
    }
    return term.has_value();
}

}  // namespace squall::raft
