#include "raft/core.hpp"

#include <algorithm>
#include <utility>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"
#include "raft/hand_over.hpp"
#include "raft/settings.hpp"

namespace squall::raft {

namespace {

/// Keeps every message well below the transport's limit, whatever the configuration says.
constexpr std::size_t payload_limit = max_message_bytes / 2;

CoreConfig clamped(CoreConfig config) {
    config.max_inflight_messages = std::max(config.max_inflight_messages, std::size_t{1});
    config.max_append_bytes = std::clamp(config.max_append_bytes, std::size_t{1}, payload_limit);
    config.snapshot_chunk_bytes =
        std::clamp(config.snapshot_chunk_bytes, std::size_t{1}, payload_limit);
    std::ranges::sort(config.voters);
    config.begins_at = std::min(config.begins_at, newest_level);
    config.level = std::min(config.level, config.disk == 0 ? newest_level : determinism_level);
    return config;
}

bool plausible_entries(const AppendRequest& request) {
    LogId previous = request.previous;
    for (const Entry& entry : request.entries) {
        if (entry.index != previous.index + 1 || entry.term < previous.term ||
            (entry.kind == EntryKind::configuration && !decode_membership(entry.data))) {
            return false;
        }
        previous = entry.id();
    }
    return previous.term <= request.term && previous.index < limits::numbers_end;
}

bool plausible_voters(const std::vector<NodeId>& voters) {
    return !voters.empty() && voters.size() <= Configuration::max_voters &&
           std::find(voters.begin(), voters.end(), no_node) == voters.end();
}

bool plausible_chunk(const SnapshotChunk& chunk, std::uint64_t max_bytes) {
    return chunk.last.index != 0 && chunk.last.index < limits::numbers_end &&
           chunk.last.term <= chunk.term && plausible_voters(chunk.members->voters) &&
           chunk.total <= max_bytes && chunk.offset <= chunk.total &&
           chunk.data.size() <= chunk.total - chunk.offset;
}

/// Bug local_quorum: the node and its two neighbours of a ring, out of four or more.
std::vector<NodeId> neighbours(NodeId id, const std::vector<NodeId>& voters) {
    const auto self = std::find(voters.begin(), voters.end(), id);
    if (self == voters.end() || voters.size() < 4) {
        return voters;
    }
    const auto place = static_cast<std::size_t>(self - voters.begin());
    const std::size_t count = voters.size();
    return {id, voters[(place + 1) % count], voters[(place + count - 1) % count]};
}

}  // namespace

Configuration Core::Impl::configuration_of(const CoreConfig& config, const Membership& members) {
    return config.bugs.has(zoo::Bug::local_quorum)
               ? Configuration(neighbours(config.id, members.voters), config.bugs)
               : Configuration(members, config.bugs);
}

Core::Impl::Impl(const CoreConfig& config, Recovered recovered, std::uint64_t hash, Time now)
    : started_with_(clamped(config)),
      config_(started_with_),
      configuration_(Membership()),
      log_(recovered.snapshot ? recovered.snapshot->last : LogId{}, std::move(recovered.entries)),
      now_(now),
      hard_state_(recovered.hard_state),
      role_(Follower{}),
      durable_hard_state_(recovered.hard_state) {
    if (recovered.snapshot) {
        snapshot_ = std::move(*recovered.snapshot);
    }
    recover_identity();
    adopt_configuration(log_.last().index);
    if (config_.bugs.has(zoo::Bug::members_not_recovered) && !config_.voters.empty()) {
        Membership first(config_.voters);
        first.level = members().level;
        configuration_ = configuration_of(config_, first);
    }
    commit_ = applied_ = snapshot_.last.index;
    if (config_.bugs.has(zoo::Bug::off_by_one_apply) && applied_ > 0) {
        ++applied_;
    }
    const bool is_new = config_.replaced && log_.last().index == 0 && hard_state_ == HardState{};
    // The mark of lost data has replaced the vote that an earlier incarnation traced.
    trace(InitTrace{hard_state_, snapshot_.last, log_.last(), hash, is_new || lost_data_});
    trace_configuration();
    if (value_of(members().settings, Setting::lease_ms) != 0 &&
        !config_.bugs.has(zoo::Bug::lease_restart)) {
        // Whom it heard before is forgotten, but not what it promised then.
        sticky_until_ = now_ + promised();
    }
    if (log_.last().term > hard_state_.term) {
        // An entry proves that its term had begun. A crash within one write may keep a received
        // snapshot and lose the term beside it; no vote of that term can have left this server.
        set_hard_state({log_.last().term, no_node});
    }
    if (log_.discarded()) {
        pending_.snapshot = snapshot_;
        pending_.discard_log = true;
    }
    draw_election_timeout();
    restart_election_timer();
    traced_role_.term = hard_state_.term;
    before_ = {hard_state_, role(), commit_, log_.last().index, applied_};
    check_invariants();
}

void Core::Impl::tick(Time now) {
    advance_clock(now);
    if (now_ < next_deadline() && members().priorities.empty()) {
        return;  // Nothing is due, as mostly.
    }
    if (Leader* self = leading()) {
        tick_leader(*self);
    } else if (now_ >= stands_at() && stands_for_election()) {
        // §5.2: no leader for an election timeout, or an election without a winner.
        note_timeout();
        start_pre_vote();
    }
    if (auto* self = std::get_if<Follower>(&role_)) {
        expire_asked(*self, false);
    }
    check_invariants();
}

void Core::Impl::tick_leader(Leader& self) {
    if (now_ >= self.quorum_check_at) {
        check_quorum(self);
        if (leading() == nullptr) {
            return;
        }
    }
    if (now_ >= self.heartbeat_at) {
        note_stability();
        check_own_disk(self);
        if (!members().joining.empty() || !members().leaving.empty()) {
            advance_membership();  // A joiner may have become overdue, or a quorum reachable.
        }
        if (leading() == nullptr) {
            return;
        }
        send_heartbeats(self);
    }
    if (self.transfer && now_ >= self.transfer->until &&
        !config_.bugs.has(zoo::Bug::transfer_stuck)) {
        self.transfer.reset();
    }
    prefer_another(self);
}

Time Core::Impl::next_deadline() const {
    if (const Leader* self = leading()) {
        const Time due = std::min(self->heartbeat_at, self->quorum_check_at);
        return self->transfer ? std::min(due, self->transfer->until) : due;
    }
    Time due = stands_for_election() ? stands_at() : Time::max();
    if (const auto* self = std::get_if<Follower>(&role_)) {
        due = self->reads.empty() ? due : std::min(due, self->reads.front().until);
        due = self->forwards.empty() ? due : std::min(due, self->forwards.front().until);
    }
    return due;
}

bool Core::Impl::plausible_term(const Message& message) {
    const Term term = term_of(message);
    const Term furthest = hard_state_.term + limits::term_jump;
    if (term <= furthest || term >= limits::numbers_end) {
        return term < limits::numbers_end;
    }
    // Going on to a later term is always safe, and has to be possible: two servers that were led
    // on differently far would otherwise never understand each other again. Requests for votes are
    // no reason, as ever (dissertation §4.2.3).
    if (!std::holds_alternative<VoteRequest>(message)) {
        become_follower(furthest, no_node);
    }
    return false;
}

bool Core::Impl::plausible(const Envelope& envelope) {
    if (envelope.to != config_.id || envelope.from == config_.id || envelope.from == no_node) {
        ++refusals_.misaddressed;
        return false;
    }
    if (!admit(envelope) || displaced_ || abstains(envelope)) {
        return false;
    }
    if (!plausible_term(envelope.message)) {
        ++refusals_.bad_term;
        return false;
    }
    bool content = true;
    if (const auto* append = std::get_if<AppendRequest>(&envelope.message)) {
        content = append->previous.index < limits::numbers_end && plausible_entries(*append);
    } else if (const auto* chunk = std::get_if<SnapshotChunk>(&envelope.message)) {
        content = plausible_chunk(*chunk, config_.max_snapshot_bytes);
    }
    refusals_.bad_content += content ? 0 : 1;
    return content;
}

void Core::Impl::step(Time now, Envelope&& envelope) {
    advance_clock(now);
    if (!plausible(envelope)) {
        check_invariants();
        return;
    }
    std::visit([&](auto& message) { handle(envelope.from, message); }, envelope.message);
    check_invariants();
}

void Core::Impl::leave_role() {
    // Whoever was asked no longer leads, as far as is known here.
    if (auto* follower = std::get_if<Follower>(&role_)) {
        expire_asked(*follower, true);
    } else if (const Leader* self = leading()) {
        fail_reads(*self);
        restart_election_timer();
    }
}

void Core::Impl::become_follower(Term term, NodeId leader) {
    const bool later = term > hard_state_.term;
    if (later) {
        set_hard_state({term, no_node});
    }
    const auto* follower = std::get_if<Follower>(&role_);
    if (later || follower == nullptr || follower->leader != leader) {
        take_role<Follower>(leader);
    }
}

void Core::Impl::set_hard_state(HardState hard_state) {
    ASSERT(hard_state.term >= hard_state_.term);
    if (hard_state.term > hard_state_.term) {
        // What the old term wanted to say is stale; so is a snapshot that its leader was sending.
        held_.clear();
        incoming_.reset();
    }
    hard_state_ = hard_state;
    pending_.hard_state = hard_state;
}

void Core::Impl::trace_role() {
    const bool same = traced_role_.role == role() && traced_role_.term == hard_state_.term &&
                      traced_role_.leader == leader();
    if (!same) {
        traced_role_ = {role(), hard_state_.term, leader()};
        trace(traced_role_);
    }
}

void Core::Impl::take_ready(Ready& ready) {
    if (Leader* self = leading()) {
        start_round(*self);
        for (Progress& peer : self->peers) {
            send_appends(peer);
            if (config_.bugs.has(zoo::Bug::head_of_line) &&
                peer.inflight.size() >= config_.max_inflight_messages) {
                break;
            }
        }
    } else if (auto* follower = std::get_if<Follower>(&role_)) {
        ask_leader(*follower);
    }
    cut_persist();
    take_committed();
    check_invariants();
    hand_over(out_.persist, ready.persist);
    hand_over(out_.trace, ready.trace);
    hand_over(out_.messages, ready.messages);
    ready.restore.reset();
    ready.restore.swap(out_.restore);
    hand_over(out_.committed, ready.committed);
    hand_over(out_.reads, ready.reads);
    hand_over(out_.forwards, ready.forwards);
}

Status Core::Impl::status() const {
    Status status;
    status.id = config_.id;
    status.role = role();
    status.term = hard_state_.term;
    status.leader = leader();
    status.commit = commit_;
    status.applied = applied_;
    status.last = log_.last().index;
    status.durable = log_.durable();
    status.snapshot = snapshot_.last.index;
    status.base = log_.base().index;
    status.inflight = inflight();
    status.uncommitted_bytes = leading() != nullptr ? leading()->uncommitted_bytes : 0;
    status.refusals = refusals_;
    status.members_committed = members_committed();
    status.displaced = displaced_;
    status.snapshots_rejected = snapshots_rejected_;
    status.lost_data = lost_data_;
    return status;
}

std::size_t Core::Impl::inflight() const {
    std::size_t most = 0;
    for (const Progress& peer : progress()) {
        most = std::max(most, peer.inflight.size());
    }
    return most;
}

const std::vector<Progress>& Core::Impl::progress() const {
    static const std::vector<Progress> nobody;
    return leading() != nullptr ? leading()->peers : nobody;
}

Core::Core(const CoreConfig& config, Recovered recovered, std::uint64_t applied_hash, Time now)
    : impl_(std::make_unique<Impl>(config, std::move(recovered), applied_hash, now)) {}

Core::~Core() = default;
Core::Core(Core&&) noexcept = default;
Core& Core::operator=(Core&&) noexcept = default;

void Core::tick(Time now) {
    impl_->tick(now);
}

Time Core::next_deadline() const {
    return impl_->next_deadline();
}

void Core::step(Time now, Envelope&& envelope) {
    impl_->step(now, std::move(envelope));
}

Mismatch Core::check_identity(const Envelope& envelope) const {
    return impl_->check_identity(envelope);
}

bool Core::wants_snapshot() const {
    return impl_->wants_snapshot();
}

std::optional<ProposeError> Core::propose(Time now,
                                          std::vector<std::string> commands,
                                          LogId* first) {
    return impl_->propose(now, std::move(commands), first);
}

std::optional<ReadId> Core::read_index(Time now, bool anywhere) {
    return impl_->read_index(now, anywhere);
}

std::optional<MembersError> Core::transfer_leadership(Time now, NodeId to) {
    return impl_->transfer_leadership(now, to);
}

std::optional<MembersError> Core::change_members(Time now,
                                                 const std::vector<MemberChange>& changes,
                                                 LogId* entry) {
    return impl_->change_members(now, changes, entry);
}

std::optional<MembersError> Core::change_settings(Time now, const Settings& changes, LogId* entry) {
    return impl_->change_settings(now, changes, entry);
}

std::optional<ForwardId> Core::forward(Time now, Forward request) {
    return impl_->forward(now, std::move(request));
}

const Membership& Core::members() const {
    return impl_->members();
}

bool Core::members_settled() const {
    return impl_->members_settled();
}

Membership Core::members_at(Index index) const {
    return impl_->members_of_snapshot(index);
}

Membership Core::first_deterministic_members() const {
    return impl_->first_deterministic_members();
}

const std::vector<DiskId>& Core::disks() const {
    return impl_->disks();
}

void Core::on_persisted(Time now, PersistId id) {
    impl_->on_persisted(now, id);
}

void Core::on_snapshot_taken(Time now, Snapshot snapshot, std::uint64_t hash, bool stored) {
    impl_->on_snapshot_taken(now, std::move(snapshot), hash, stored);
}

Ready Core::take_ready() {
    Ready ready;
    impl_->take_ready(ready);
    return ready;
}

void Core::take_ready(Ready& ready) {
    impl_->take_ready(ready);
}

Status Core::status() const {
    return impl_->status();
}

Standing Core::standing() const {
    return impl_->standing();
}

Extent Core::extent() const {
    return impl_->extent();
}

const std::vector<Progress>& Core::progress() const {
    return impl_->progress();
}

std::optional<Term> Core::term_at(Index index) const {
    return impl_->log().term_at(index);
}

}  // namespace squall::raft
