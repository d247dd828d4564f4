// What a leader knows about one follower (§5.3, "nextIndex" and "matchIndex"), and how it sends to
// it: one probe at a time until the logs are known to agree, then a pipeline of appends with a
// bounded window, or a snapshot when the entries wanted are gone.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "raft/types.hpp"

namespace squall::raft {

/// A snapshot on its way to a follower. Shares the bytes, so a newer snapshot
/// taken meanwhile does not disturb it.
struct SnapshotTransfer {
    Snapshot snapshot;
    std::uint64_t offset = 0;  ///< Of the first unacknowledged chunk.
    Time sent_at{};
    Time rewound_at{};       ///< When the follower last wanted an earlier chunk.
    std::uint64_t sent = 0;  ///< The end of the last chunk that was sent.
    bool rejected = false;   ///< The follower could not use it, at `sent_at`.
    unsigned repeats = 0;    ///< How often a chunk was sent again.
};

struct Progress {
    enum class State : std::uint8_t { probe, replicate, snapshot };

    NodeId id = no_node;
    State state = State::probe;
    Index match = 0;  ///< Known to be durable there. From `admitted` on, it never falls.
    Index next = 1;   ///< Next entry to send.
    /// Last indices of the appends under way (state replicate).
    std::deque<Index> inflight;
    bool paused = false;  ///< State probe: the probe is under way.
    /// When the follower last moved `match`, or when something was sent to it after silence.
    Time progress_at{};
    Time contact{};           ///< Last reply in this term.
    std::uint64_t round = 0;  ///< Latest heartbeat round that it confirmed.
    Index forwarded = 0;      ///< Last entry that it had the leader append and awaits; 0: none.
    Level level = 0;          ///< What it has announced to know; 0: nothing yet.
    DiskId disk = 0;          ///< On which it writes, once told.
    std::optional<SnapshotTransfer> transfer;
    /// For a member that this leader added: the entry that did so, and the first heartbeat round
    /// after it. A response about anything earlier may come from a former server with the same id.
    Index admitted = 0;
    std::uint64_t admitted_round = 0;
    Time known_since{};      ///< When the leader began to send to it.
    bool responded = false;  ///< In this term.
    /// The disk whose responses `match` reflects, while the configuration records none.
    DiskId responder = 0;
    bool recovering = false;  ///< It needed a snapshot, and has not caught up since.
    int rejections = 0;       ///< Of snapshots, in a row.
    /// The end of an unacknowledged append that reached the commit index, and when it was sent.
    Index target = 0;
    Time target_at{};
    /// It has all entries that were committed at this time.
    std::optional<Time> current_at{};

    /// An append in `inflight` that is large enough to count against `window`.
    struct Bulk {
        Index last = 0;
        std::size_t bytes = 0;
        std::size_t queued = 0;  ///< The bytes in flight once it was sent.
        Time sent_at{};
    };

    std::vector<Bulk> bulk{};
    /// The bytes that its link is known to carry without holding up heartbeats for long.
    std::size_t window = 0;
    Duration fastest = Duration::max();  ///< The shortest round trip of an append in `bulk`.
    Time busy_until{};  ///< Until then, an announced message may keep it from responding.

    void start_probe(Index from) {
        state = State::probe;
        next = from;
        paused = false;
        inflight.clear();
        bulk.clear();
        transfer.reset();
    }

    void start_replicate() {
        state = State::replicate;
        next = match + 1;
        paused = false;
        inflight.clear();
        bulk.clear();
        transfer.reset();
    }

    /// State snapshot: the follower has the one under way, or enough to continue from entries after
    /// `base`. A newer one may turn out to be needed after all; the next probe tells.
    [[nodiscard]] bool needs_no_snapshot(Index base) const {
        return transfer && (match >= transfer->snapshot.last.index || match >= base);
    }

    /// Replies may come late, twice and out of order: match only rises. True when it did.
    bool matched(Index index, Time now) {
        while (!inflight.empty() && inflight.front() <= index) {
            inflight.pop_front();
        }
        if (index <= match) {
            return false;
        }
        match = index;
        if (target != 0 && match >= target) {
            current_at = target_at;
            target = 0;
        }
        next = next > index ? next : index + 1;
        progress_at = now;
        return true;
    }
};

}  // namespace squall::raft
