// Snapshots (§7): log compaction, and their transfer in chunks to followers that need entries which
// are gone. A transfer is identified by sender and last entry; a window of chunks is in flight.
#include <algorithm>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"

namespace squall::raft {

namespace {

/// The longest pause after a rejected snapshot, in election timeouts.
constexpr int rejection_timeouts = 10;

}  // namespace

Membership Core::Impl::members_of_snapshot(Index index) const {
    Membership members = members_at(index).second;
    if (config_.bugs.has(zoo::Bug::snapshot_no_config) && !config_.voters.empty()) {
        const Level level = members.level;
        members = config_.voters;
        members.level = level;
    }
    return members;
}

void Core::Impl::on_snapshot_taken(Time now, Snapshot snapshot, std::uint64_t hash, bool stored) {
    advance_clock(now);
    if (snapshot.last.index <= snapshot_.last.index) {
        return;  // Overtaken by one that a leader sent.
    }
    ASSERT(unchecked() || snapshot.last.index <= applied_);
    ASSERT(unchecked() || log_.term_at(snapshot.last.index) == snapshot.last.term);
    snapshot.members = members_of_snapshot(snapshot.last.index);
    ASSERT(!snapshot.members.voters.empty());
    snapshot_ = snapshot;
    // A write of its own: what was appended before must precede it on the disk.
    cut_persist();
    pending_.snapshot = std::move(snapshot);
    pending_.snapshot_stored = stored;
    pending_snapshot_ = SnapshotTrace{false, snapshot_.last, hash};
    log_.compact(first_entry_to_keep() - 1);
    if (log_.base().index > 0) {
        pending_.compact_to = log_.base().index;
    }
    check_invariants();
}

Index Core::Impl::first_entry_to_keep() {
    const Index last = snapshot_.last.index;
    const Index usual =
        log_.run_start(last, config_.compaction_margin, limits::compaction_margin_bytes);
    retained_ = 0;
    Leader* self = leading();
    if (self == nullptr || config_.bugs.has(zoo::Bug::snapshot_after_snapshot)) {
        return usual;
    }
    // A transfer can outlast the interval between snapshots. Without the entries that follow it,
    // the follower would need one snapshot after another. They are kept while they are smaller
    // than a snapshot, or can be sent in a few round trips.
    constexpr std::size_t round_trips = 16;
    const std::size_t quickly_sent =
        std::min(round_trips * config_.max_inflight_messages * config_.max_append_bytes,
                 limits::compaction_margin_bytes);
    Index first = usual;
    for (Progress& peer : self->peers) {
        const Index needed = (peer.transfer ? peer.transfer->snapshot.last.index : peer.match) + 1;
        peer.recovering = peer.transfer || (peer.recovering && needed < usual);
        const std::size_t affordable =
            std::max<std::size_t>(snapshot_size(snapshot_), peer.recovering ? quickly_sent : 0);
        if ((peer.recovering || snapshot_.stream) && needed < first &&
            now_ - peer.contact < limits::snapshot_load_time &&
            needed >= log_.run_start(last, last, affordable)) {
            first = needed;
        }
    }
    retained_ = usual - first;
    return first;
}

void Core::Impl::start_snapshot(Progress& peer) {
    ASSERT(snapshot_.last.index >= log_.base().index);
    ASSERT(snapshot_.data != nullptr);
    peer.state = Progress::State::snapshot;
    peer.recovering = true;
    peer.paused = false;
    peer.inflight.clear();
    peer.bulk.clear();
    send_chunk(peer.id, peer.transfer.emplace(SnapshotTransfer{snapshot_, 0, now_, now_}));
}

void Core::Impl::send_chunk(NodeId to, SnapshotTransfer& transfer) {
    transfer.sent_at = now_;
    SnapshotChunk chunk;
    chunk.term = hard_state_.term;
    chunk.last = transfer.snapshot.last;
    chunk.members = transfer.snapshot.members;
    chunk.offset = transfer.sent;
    chunk.total = snapshot_size(transfer.snapshot);
    chunk.data = read_snapshot(transfer.snapshot, transfer.sent, config_.snapshot_chunk_bytes);
    transfer.sent += chunk.data.size();
    announce(to, chunk.data.size());
    send(to, std::move(chunk));
}

/// Only progress opens the window. The first chunk and a repeated one travel alone, because the
/// follower may not need the rest.
void Core::Impl::fill_window(NodeId to, SnapshotTransfer& transfer) {
    const std::size_t chunks =
        std::min(config_.max_inflight_messages, limits::snapshot_window_chunks);
    const std::uint64_t window =
        std::min(chunks * config_.snapshot_chunk_bytes, limits::snapshot_window_bytes);
    const std::uint64_t end = std::min(transfer.offset + window, snapshot_size(transfer.snapshot));
    transfer.sent = std::max(transfer.sent, transfer.offset);
    transfer.sent_at = now_;
    while (transfer.sent < end) {
        send_chunk(to, transfer);
    }
}

/// The snapshot may be damaged here, so the application is asked for another one.
void Core::Impl::note_rejection(Progress& peer, SnapshotTransfer& transfer) {
    transfer.rejected = true;
    transfer.sent_at = now_;
    peer.rejections = std::min(peer.rejections + 1, rejection_timeouts);
    ++snapshots_rejected_;
    rejected_snapshot_ = std::max(rejected_snapshot_, transfer.snapshot.last.index);
    if (log_.last().index == rejected_snapshot_) {
        // The next snapshot needs another index.
        append({{hard_state_.term, rejected_snapshot_ + 1, EntryKind::noop, {}}});
    }
}

/// The transfer has made no progress for a while, although the follower responds.
void Core::Impl::retry_transfer(Progress& peer, SnapshotTransfer& transfer) {
    if (!transfer.rejected) {
        const Duration in_transit = transfer_time(
            std::min<std::uint64_t>(transfer.sent - transfer.offset, config_.snapshot_chunk_bytes));
        if (now_ - transfer.sent_at <
            2 * config_.heartbeat_interval + in_transit * (1U << transfer.repeats)) {
            return;
        }
        // A whole window is too much to repeat only because the round trip is long.
        if (transfer.sent - transfer.offset <= config_.snapshot_chunk_bytes ||
            now_ - transfer.sent_at >= config_.election_timeout_min) {
            transfer.repeats = std::min(transfer.repeats + 1, bulk::doublings_max);
            transfer.sent = transfer.offset;
            send_chunk(peer.id, transfer);
        }
        return;
    }
    // An application need not take another snapshot, and the follower may have been repaired.
    const int timeouts =
        transfer.snapshot.last == snapshot_.last ? rejection_timeouts : peer.rejections - 1;
    if (now_ - transfer.sent_at >= timeouts * config_.election_timeout_max) {
        start_snapshot(peer);
    }
}

void Core::Impl::handle(NodeId from, const SnapshotReply& reply) {
    Progress* peer = heard_from(from, reply.term);
    if (peer == nullptr) {
        return;
    }
    if (reply.installed) {
        if (reply.match > log_.last().index) {
            ++refusals_.bad_content;
            return;
        }
        const bool moved = peer->matched(reply.match, now_);
        if (peer->needs_no_snapshot(log_.base().index)) {
            peer->start_probe(peer->match + 1);
            peer->rejections = 0;
        }
        if (moved) {
            advance_leader_commit();
            advance_membership();
        }
        return;
    }
    if (!peer->transfer || peer->transfer->rejected) {
        return;
    }
    SnapshotTransfer& transfer = *peer->transfer;
    if (transfer.snapshot.last != reply.last || reply.offset > snapshot_size(transfer.snapshot)) {
        return;
    }
    if (reply.match != 0) {
        note_rejection(*peer, transfer);
        return;
    }
    // An answer that wants the chunk under way is a duplicate of the one that caused it. One that
    // wants an earlier chunk is a duplicate or comes from a follower that restarted: believed, but
    // seldom, so that duplicates do not multiply.
    const bool rewind =
        reply.offset < transfer.offset && now_ - transfer.rewound_at >= config_.heartbeat_interval;
    if (rewind && reply.offset == 0) {
        start_snapshot(*peer);  // Nothing is lost by taking the newest one.
    } else if (rewind) {
        transfer.rewound_at = now_;
        transfer.offset = transfer.sent = reply.offset;
        send_chunk(peer->id, transfer);
    } else if (reply.offset > transfer.offset) {
        transfer.offset = reply.offset;
        fill_window(peer->id, transfer);
    }
}

void Core::Impl::Incoming::append(const std::string& chunk) {
    if (sink) {
        sink->append(chunk);
        streamed += chunk.size();
    } else {
        data.append(chunk);
    }
}

Snapshot Core::Impl::Incoming::finish(const Membership& members) {
    return sink ? streamed_snapshot(last, members, sink->finish())
                : Snapshot{last, members, std::make_shared<const std::string>(std::move(data))};
}

void Core::Impl::handle(NodeId from, const SnapshotChunk& chunk) {
    SnapshotReply reply;
    reply.term = hard_state_.term;
    reply.last = chunk.last;
    if (chunk.term < hard_state_.term) {
        send_after(term_durable(), from, reply);  // §5.1
        return;
    }
    if (!follow(from, chunk.term)) {
        return;
    }
    // §7, rule 6: with the snapshot's last entry in the log, there is nothing to install, and the
    // entries behind it stay. Nor is a snapshot older than what is committed here of any use.
    if (chunk.last.index <= commit_ || log_.term_at(chunk.last.index) == chunk.last.term) {
        incoming_.reset();
        advance_follower_commit(chunk.last.index);
        acknowledge_snapshot(from, chunk.last);
        return;
    }
    const bool same = incoming_ && incoming_->from == from && incoming_->last == chunk.last &&
                      incoming_->total == chunk.total;
    if (!same) {
        incoming_ = Incoming{from, chunk.last, chunk.total, {}};
        if (config_.open_snapshot_sink) {
            incoming_->sink = config_.open_snapshot_sink(chunk.last, chunk.members);
        }
    }
    if (chunk.offset == incoming_->size()) {
        incoming_->append(chunk.data);
    }
    if (incoming_->size() == incoming_->total) {
        Snapshot snapshot = incoming_->finish(chunk.members);
        incoming_.reset();
        if (config_.usable_snapshot && !config_.usable_snapshot(snapshot)) {
            ++refusals_.unusable_snapshots;
            reply.term = hard_state_.term;
            reply.match = chunk.last.index;
            send_after(term_durable(), from, reply);
            return;
        }
        install(std::move(snapshot));
        acknowledge_snapshot(from, chunk.last);
        return;
    }
    reply.term = hard_state_.term;
    reply.offset = incoming_->size();
    send_after(term_durable(), from, reply);
}

void Core::Impl::acknowledge_snapshot(NodeId to, LogId last) {
    SnapshotReply reply;
    reply.term = hard_state_.term;
    reply.last = last;
    reply.installed = true;
    reply.match = commit_;
    send_after(everything_durable(), to, reply);
}

void Core::Impl::install(Snapshot snapshot) {
    // §7: the log conflicts with the snapshot or ends before it, so all of it goes. The application
    // gets the snapshot once it is durable.
    cut_persist();
    const LogId last = snapshot.last;
    log_.reset(last);
    retained_ = 0;
    snapshot_ = snapshot;
    adopt_configuration(last.index);
    trace_configuration();
    installing_ = snapshot;
    pending_.snapshot = std::move(snapshot);
    pending_.discard_log = true;
    pending_snapshot_ = SnapshotTrace{true, last, 0};
    set_commit(last.index);
}

}  // namespace squall::raft
