// What the core hands out: committed entries, snapshots of others, and when to take one's own.
#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "raft/assert.hpp"
#include "raft/replica/replica_impl.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::raft::replica {

namespace {

// Bug canary: all replicas have the same hash there, and no two clusters.
constexpr Index canary_index = 4;
constexpr std::uint64_t canary_odds = 100;

/// Election timeouts that a snapshot may take before the log's growth counts against its bound.
constexpr int snapshot_timeouts = 10;

constexpr std::size_t streamed_log_fraction = 64;
/// By default, the log of a streamed state may grow to this size even if the fraction is smaller.
constexpr std::size_t streamed_log_bytes = limits::mib(64);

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
    if (recovered.snapshot && !state.load(*recovered.snapshot)) {
        throw std::runtime_error("the recovered snapshot at index " +
                                 std::to_string(recovered.snapshot->last.index) +
                                 " is not one of this state machine");
    }
    if (Resumption* resumption = Resumption::of(state.machine())) {
        resumption->recover(state, recovered);
    }
    return state;
}

CoreConfig Replica::Impl::with_check(CoreConfig config) {
    if (!is_streaming(state_.machine())) {
        config.open_snapshot_sink = nullptr;
    } else if (config.open_snapshot_sink && config.max_snapshot_bytes == limits::snapshot_bytes) {
        config.max_snapshot_bytes = limits::streamed_snapshot_bytes;
    }
    if (config_.max_sessions != limits::default_max_sessions) {
        config.initial_settings[Setting::max_sessions] = config_.max_sessions;
    }
    if (config_.session_guard != limits::session_guard_entries) {
        // No session is used twice by one entry, so 0 and 1 are the same guard.
        config.initial_settings[Setting::session_guard] = std::max<Index>(config_.session_guard, 1);
    }
    config_.core = config;
    config.usable_snapshot = [this](const Snapshot& snapshot) { return usable(snapshot); };
    return config;
}

bool Replica::Impl::usable(const Snapshot& snapshot) {
    // An earlier snapshot may still be on its way to the disk, so a bad one must not replace it.
    AppliedState state = fresh_state();
    if (!state.load(snapshot)) {
        return false;
    }
    received_ = std::move(state);
    return true;
}

void Replica::Impl::drain(Time now) {
    do {
        core_.take_ready(ready_);
        if (resumption_ != nullptr) {
            resumption_->note(ready_.persist);
        }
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
    if (resumption_ != nullptr) {
        resumption_->adopt(state_, snapshot);
    }
    comparison_.applied({snapshot.last.index, state_.hash()});
    session_height_.allow(state_.sessions());
    snapshot_index_ = snapshot.last.index;
    out_.trace.emplace_back(SnapshotTrace{true, snapshot.last, state_.hash()});
    if (snapshot.stream || by_size()) {
        snapshot_bytes_ = snapshot_size(snapshot);
        bytes_since_snapshot_ = 0;
    }
    // The entries inside the snapshot are never applied here, so their results stay unknown.
    WaitingMutations::Taken covered = mutations_.take_applied(snapshot.last);
    if (covered.served) {
        covered.lost.push_back(*covered.served);
    }
    for (const RequestToken token : covered.lost) {
        refuse(token, ReplyStatus::unknown);
    }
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
    // The first logged limits also hold for the entries before them, which a server may replay
    // after it was started with others.
    if (!state_.has_logged_limits() && core_.members().level >= determinism_level) {
        state_.follow(core_.first_deterministic_members());
    }
    for (const Entry& entry : committed) {
        ASSERT(config_.core.bugs.unchecked() || entry.index == state_.last().index + 1);
        Reply reply =
            resumption_ != nullptr ? resumption_->apply(state_, entry) : state_.apply(entry);
        session_height_.allow(state_.session_table().limit());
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
        keep_result(entry, reply);
        const WaitingMutations::Taken taken = mutations_.take_applied(entry.id());
        for (const RequestToken token : taken.lost) {
            refuse(token, ReplyStatus::unknown);
        }
        if (taken.served) {
            answer(*taken.served, std::move(reply));
        }
    }
    comparison_.applied(committed.front().index, trace.hashes);
    out_.trace.emplace_back(std::move(trace));
}

void Replica::Impl::keep_result(const Entry& entry, Reply& reply) {
    if (kept_id_.session == 0) {
        return;
    }
    if (state_.effect() == SessionEffect{kept_id_.session, kept_id_.sequence}) {
        if (reply.value && reply.value->size() > limits::recorded_value_bytes) {
            kept_result_ = reply;
        }
    } else if (kept_result_ && reply.status == ReplyStatus::session_expired &&
               decode_command(entry.data).value_or(Command{}).id == kept_id_) {
        reply = *kept_result_;
    }
}

/// The next snapshot is overdue before this one is finished, so the log must not grow further.
bool Replica::Impl::snapshot_lags() const {
    const std::size_t share = config_.core.open_snapshot_sink ? streamed_log_fraction / 4 : 1;
    return making_.ongoing && making_.bytes + making_.entries * sizeof(Entry) >=
                                  std::max(limits::snapshot_after_bytes, snapshot_bytes_ / share);
}

bool Replica::Impl::snapshot_due() const {
    const Index entries = std::max(state_.last().index, snapshot_index_) - snapshot_index_;
    if (entries > 0 && core_.wants_snapshot()) {
        return true;
    }
    const bool many = entries >= interval();
    const std::size_t logged = bytes_since_snapshot_ + entries * sizeof(Entry);
    const std::size_t awaited = by_size() ? snapshot_bytes_ : 0;
    if (!config_.core.open_snapshot_sink) {
        return (many && logged >= awaited) ||
               bytes_since_snapshot_ >= std::max(limits::snapshot_after_bytes, snapshot_bytes_);
    }
    // A streamed state may exceed the memory, which holds the log. A fixed fraction of its size
    // bounds both the log and the write amplification.
    const std::size_t worthwhile =
        std::max(snapshot_bytes_ / streamed_log_fraction, std::min(awaited, streamed_log_bytes));
    return logged >= worthwhile && (many || logged >= limits::snapshot_after_bytes / 2);
}

bool Replica::Impl::take_snapshot(Time now) {
    const LogId last = state_.last();
    if (making_.ongoing || resuming() || !snapshot_due()) {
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
                             std::move(members),
                             config_.core.open_snapshot_sink};
            return false;
        }
    }
    const std::shared_ptr<const AppliedState> borrowed(std::shared_ptr<void>(), &state_);
    end_snapshot(
        now,
        {make_snapshot({borrowed, std::move(members), config_.core.open_snapshot_sink}), false});
    return true;
}

void Replica::Impl::end_snapshot(Time now, SnapshotInput&& made) {
    ASSERT(making_.ongoing && made.snapshot.last == making_.last);
    making_.ongoing = false;
    snapshot_bytes_ = snapshot_size(made.snapshot);
    core_.on_snapshot_taken(now, std::move(made.snapshot), making_.hash, made.stored);
}

}  // namespace squall::raft::replica
