// What the core hands out: committed entries, snapshots of others, and when to take one's own.
#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "raft/assert.hpp"
#include "raft/replica/replica_impl.hpp"

namespace squall::raft::replica {

namespace {

// Bug canary: all replicas have the same hash there, and no two clusters.
constexpr Index canary_index = 4;
constexpr std::uint64_t canary_odds = 100;

/// Election timeouts that a snapshot may take before the log's growth counts against its bound.
constexpr int snapshot_timeouts = 10;

template <typename Value>
void move_to_back(std::vector<Value>& to, std::vector<Value>& from) {
    if (to.empty()) {
        to.swap(from);
        return;
    }
    to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

}  // namespace

AppliedState Replica::Impl::fresh_state() const {
    return {make_state_machine_(), config_.max_sessions, config_.session_guard, config_.core.bugs};
}

AppliedState Replica::Impl::recover(const Recovered& recovered) const {
    AppliedState state = fresh_state();
    if (recovered.snapshot && !state.decode(*recovered.snapshot->data, recovered.snapshot->last)) {
        throw std::runtime_error("the recovered snapshot at index " +
                                 std::to_string(recovered.snapshot->last.index) +
                                 " is not one of this state machine");
    }
    return state;
}

CoreConfig Replica::Impl::with_check(CoreConfig config) {
    config.usable_snapshot = [this](const Snapshot& snapshot) { return usable(snapshot); };
    return config;
}

bool Replica::Impl::usable(const Snapshot& snapshot) {
    // An earlier snapshot may still be on its way to the disk, so a bad one must not replace it.
    AppliedState state = fresh_state();
    if (!state.decode(*snapshot.data, snapshot.last)) {
        return false;
    }
    received_ = std::move(state);
    return true;
}

void Replica::Impl::drain(Time now) {
    do {
        core_.take_ready(ready_);
        move_to_back(out_.persist, ready_.persist);
        move_to_back(out_.trace, ready_.trace);
        move_to_back(out_.messages, ready_.messages);
        if (ready_.restore) {
            restore(*ready_.restore);
        }
        settle_forwards(ready_.forwards);
        apply(ready_.committed);
        if (!ready_.reads.empty() || reads_.size() > 0) {
            settle_reads(now, ready_.reads);
        }
    } while (take_snapshot(now));
}

void Replica::Impl::restore(const Snapshot& snapshot) {
    // The core restores nothing but the last one that `usable` approved of.
    ASSERT(received_);
    ASSERT(received_->last() == snapshot.last);
    state_ = std::move(*received_);
    received_.reset();
    snapshot_index_ = snapshot.last.index;
    out_.trace.emplace_back(SnapshotTrace{true, snapshot.last, state_.hash()});
}

void Replica::Impl::apply(const std::vector<Entry>& committed) {
    if (committed.empty()) {
        return;
    }
    ApplyTrace trace;
    trace.first = committed.front().index;
    trace.terms.reserve(committed.size());
    trace.hashes.reserve(committed.size());
    trace.effects.reserve(committed.size());
    if (config_.core.bugs.has(zoo::Bug::dedup_local)) {
        state_.remember_sessions(core_.standing().role == Role::leader);
    }
    for (const Entry& entry : committed) {
        ASSERT(config_.core.bugs.unchecked() || entry.index == state_.last().index + 1);
        Reply reply = state_.apply(entry);
        bytes_since_snapshot_ += entry.data.size();
        making_.entries += making_.ongoing ? 1 : 0;
        making_.bytes += making_.ongoing ? entry.data.size() : 0;
        kept_.applied(entry.index, entry.data.size());
        trace.terms.push_back(entry.term);
        trace.hashes.push_back(state_.hash());
        trace.effects.push_back(state_.effect());
        if (config_.core.bugs.has(zoo::Bug::canary) && entry.index == canary_index) {
            canary_ = state_.hash() % canary_odds == 0;
        }
        const WaitingMutations::Taken taken = mutations_.take_applied(entry.id());
        for (const RequestToken token : taken.lost) {
            refuse(token, ReplyStatus::unknown);
        }
        if (taken.served) {
            answer(*taken.served, std::move(reply));
        }
    }
    out_.trace.emplace_back(std::move(trace));
}

bool Replica::Impl::take_snapshot(Time now) {
    const LogId last = state_.last();
    const bool many = last.index >= snapshot_index_ + interval();
    const bool large =
        bytes_since_snapshot_ >= std::max(limits::snapshot_after_bytes, snapshot_bytes_);
    if ((!many && !large) || making_.ongoing) {
        return false;
    }
    Membership members = core_.members_at(last.index);
    if (members.voters.empty()) {
        return false;
    }
    snapshot_index_ = last.index;
    bytes_since_snapshot_ = 0;
    making_ = {true,
               last,
               state_.hash(),
               0,
               0,
               now + snapshot_timeouts * config_.core.election_timeout_max};
    if (config_.snapshots_aside) {
        if (std::optional<AppliedState> copy = state_.copy()) {
            out_.snapshot = {std::make_shared<const AppliedState>(std::move(*copy)),
                             std::move(members)};
            return false;
        }
    }
    const auto data = std::make_shared<const std::string>(state_.encode());
    end_snapshot(now, {{last, std::move(members), data}, false});
    return true;
}

void Replica::Impl::end_snapshot(Time now, SnapshotInput&& made) {
    ASSERT(making_.ongoing && made.snapshot.last == making_.last);
    making_.ongoing = false;
    snapshot_bytes_ = made.snapshot.data->size();
    core_.on_snapshot_taken(now, std::move(made.snapshot), making_.hash, made.stored);
}

}  // namespace squall::raft::replica
