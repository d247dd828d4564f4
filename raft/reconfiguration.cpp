// Cluster membership changes (§6): joint consensus. A configuration is in force from the moment its
// entry is in the log, committed or not, and gone when the entry is. So it is never remembered by
// itself but always read out of the log.
#include <algorithm>
#include <iterator>
#include <utility>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"
#include "raft/random.hpp"
#include "raft/settings.hpp"

namespace squall::raft {

namespace {

/// Election timeouts after which a joiner that responds but has not caught up delays no other.
constexpr int catch_up_timeouts = 10;

/// Random, because disk ids are. Leaders that compete to name one cluster choose the same value.
[[nodiscard]] ClusterId cluster_id_of(const std::map<NodeId, DiskId>& disks) {
    ClusterId id = 0;
    for (const auto& [node, disk] : disks) {
        id = random_bits({id, node, disk});
    }
    return std::max<ClusterId>(id, 1);
}

void record_removals(const Membership& before, Membership& next) {
    const std::vector<NodeId> remaining = receivers(next);
    std::vector<NodeId>& removed = next.removed;
    for (const NodeId node : receivers(before)) {
        if (std::ranges::binary_search(remaining, node) ||
            std::ranges::binary_search(removed, node)) {
            continue;
        }
        if (removed.size() == max_members) {
            removed.erase(removed.begin());
        }
        removed.insert(std::ranges::lower_bound(removed, node), node);
    }
}

}  // namespace

std::pair<Index, Membership> Core::Impl::members_at(Index index) const {
    const Index at = log_.last_configuration(index);
    if (at > snapshot_.last.index) {
        return {at, decode_membership(log_.at(at).data).value_or(Membership())};
    }
    if (snapshot_.last.index > 0) {
        return {0, snapshot_.members};
    }
    Membership first(config_.voters);
    first.level = config_.begins_at;
    return {0, std::move(first)};
}

Membership Core::Impl::first_deterministic_members() const {
    ASSERT(members().level >= determinism_level);
    std::pair<Index, Membership> first{configuration_index_, members()};
    while (first.first > 0) {
        std::pair<Index, Membership> before = members_at(first.first - 1);
        if (before.second.level < determinism_level) {
            break;
        }
        first = std::move(before);
    }
    return first.second;
}

void Core::Impl::adopt_configuration(Index last) {
    auto [index, members] = members_at(last);
    configuration_index_ = index;
    configuration_ = configuration_of(started_with_, members);
    const Membership before = index > 0 ? members_at(index - 1).second : Membership();
    voted_before_ = Configuration(before).contains(config_.id);
    departed_disks_ = before.disks;
    for (const NodeId node : receivers(members)) {
        departed_disks_.erase(node);
    }
    apply_settings();
    adopt_disk();
    if (Leader* self = leading()) {
        // What was promised under the members before says nothing about these.
        self->lease.rounds.clear();
        self->lease.until = {};
        know_peers(*self);
    } else if (leader() != no_node && value_of(members.settings, Setting::lease_ms) != 0 &&
               !config_.bugs.has(zoo::Bug::lease_promised_late)) {
        // Once this entry is acknowledged, the leader counts even earlier heartbeats for its lease.
        sticky_until_ = std::max(sticky_until_, now_ + promised());
    }
}

/// Dissertation §4.2.2: also a server that its latest configuration removes, until that is
/// committed. It may be the only one whose log is long enough.
bool Core::Impl::stands_for_election() const {
    if (config_.bugs.has(zoo::Bug::learner_campaigns) &&
        std::ranges::binary_search(receivers(members()), config_.id)) {
        return true;
    }
    return is_named_member() && (configuration_.contains(config_.id) ||
                                 (voted_before_ && configuration_index_ > commit_ &&
                                  !config_.bugs.has(zoo::Bug::removed_leader_stops_early)));
}

void Core::Impl::trace_configuration() {
    if (members().level > first_level) {
        trace(ConfigurationTrace{configuration_index_, members()});
    }
}

/// Until a leader has committed an entry of its own term, a server with a later configuration can
/// still be elected.
bool Core::Impl::members_committed() const {
    return configuration_index_ <= commit_ && !members().joint() &&
           (leading() == nullptr || commit_ >= leading()->term_start);
}

bool Core::Impl::members_settled() const {
    return members_committed() && members().joining.empty() && members().leaving.empty();
}

/// Everybody who receives the log, and those that a change has just removed until it is committed:
/// they should learn that they are gone.
void Core::Impl::know_peers(Leader& self) {
    for (const NodeId node : receivers(members())) {
        if (node == config_.id || find_peer(node) != nullptr) {
            continue;
        }
        Progress peer;
        peer.id = node;
        peer.start_probe(log_.last().index + 1);
        peer.contact = peer.known_since = now_;
        if (self.term_start != 0) {
            peer.admitted = configuration_index_;
            peer.admitted_round = ++round_;
        }
        const auto place = std::ranges::lower_bound(self.peers, node, {}, &Progress::id);
        self.peers.insert(place, std::move(peer));
    }
}

void Core::Impl::forget_former_peers(Leader& self) {
    if (config_.bugs.has(zoo::Bug::removed_ack)) {
        return;
    }
    const std::vector<NodeId> all = receivers(members());
    std::erase_if(self.peers, [&all](const Progress& peer) {
        return !std::ranges::binary_search(all, peer.id);
    });
}

/// Whoever has told its disk is known by it from then on.
std::map<NodeId, DiskId> Core::Impl::disks_of(const Leader& self, const Membership& members) const {
    std::map<NodeId, DiskId> disks = members.disks;
    for (const NodeId node : receivers(members)) {
        const auto peer = std::ranges::find(self.peers, node, &Progress::id);
        const DiskId told = node == config_.id         ? config_.disk
                            : peer != self.peers.end() ? peer->disk
                                                       : DiskId{0};
        if (told != 0) {
            disks.try_emplace(node, told);
        }
    }
    return disks;
}

void Core::Impl::append_configuration(Membership members) {
    members.disks = disks_of(*leading(), members);
    if (members.level >= identity_level) {
        record_removals(configuration_.members(), members);
    }
    if (config_.bugs.has(zoo::Bug::single_server)) {
        members.outgoing.clear();
    }
    std::vector<Entry> entries(1);
    entries.front() = {
        hard_state_.term, log_.last().index + 1, EntryKind::configuration, encode(members)};
    append(std::move(entries));
}

/// Members that `changes` send away need not know what comes after them, so that one which is gone
/// for good can be replaced.
bool Core::Impl::all_know(const Leader& self,
                          Level level,
                          const std::vector<MemberChange>& changes) {
    return std::ranges::all_of(self.peers, [&](const Progress& peer) {
        return peer.level >= level || std::ranges::any_of(changes, [&](const MemberChange& change) {
                   return change.node == peer.id && change.to == MemberChange::To::nobody;
               });
    });
}

/// Until an entry of its own term is committed, a leader may not know the configuration that its
/// predecessor committed.
bool Core::Impl::may_reconfigure(const Leader& self) const {
    const bool knows = commit_ >= self.term_start || config_.bugs.has(zoo::Bug::single_server);
    return configuration_index_ <= commit_ && knows && !members().joint();
}

std::optional<MembersError> Core::Impl::change_members(Time now,
                                                       const std::vector<MemberChange>& changes,
                                                       LogId* entry) {
    advance_clock(now);
    const Leader* self = leading();
    if (self == nullptr) {
        return MembersError::not_leader;
    }
    if (!may_reconfigure(*self)) {
        return MembersError::busy;
    }
    if (config_.bugs.has(zoo::Bug::join_promotes_learner) && changes.size() == 1 &&
        changes.front().to == MemberChange::To::member) {
        return change_members(
            now, {{changes.front().node, MemberChange::To::voter, changes.front().address}}, entry);
    }
    std::optional<Membership> next = with_changes(members(), changes);
    if (!next) {
        return MembersError::impossible;
    }
    if (!config_.bugs.has(zoo::Bug::absent_joiner_blocks)) {
        next = independent_step(*next, changes).value_or(*next);
    }
    *entry = {};
    if (*next == members()) {
        return std::nullopt;
    }
    if (members().level < newest_level && !all_know(*self, newest_level, changes)) {
        return MembersError::unknown;
    }
    next->level = std::max(next->level, newest_level);
    mark_moves(changes, *next);
    // With nobody to wait for, the first entry is the joint configuration itself.
    if (!next->joint()) {
        next = next_step(*next, [](NodeId) { return false; }).value_or(*next);
    }
    if (!reaches_quorum(*next) && std::ranges::none_of(changes, &MemberChange::force)) {
        return MembersError::no_quorum;
    }
    append_configuration(std::move(*next));
    *entry = log_.last();
    check_invariants();
    return std::nullopt;
}

std::optional<MembersError> Core::Impl::change_settings(Time now,
                                                        const Settings& changes,
                                                        LogId* entry) {
    advance_clock(now);
    const Leader* self = leading();
    if (self == nullptr) {
        return MembersError::not_leader;
    }
    if (!may_reconfigure(*self)) {
        return MembersError::busy;
    }
    Membership next = members();
    next.settings = with_settings(next.settings, changes);
    if (!problem_of(next.settings).empty()) {
        return MembersError::impossible;
    }
    *entry = {};
    if (next == members()) {
        return std::nullopt;
    }
    if (next.level < newest_level && !all_know(*self, newest_level, {})) {
        return MembersError::unknown;
    }
    next.level = std::max(next.level, newest_level);
    if (next.level < level_for(next.settings)) {
        return MembersError::unknown;
    }
    append_configuration(std::move(next));
    *entry = log_.last();
    check_invariants();
    return std::nullopt;
}

/// Takes the next step once the last one is committed.
void Core::Impl::advance_membership() {
    const Membership& now = members();
    Leader* self = leading();
    if (self == nullptr || configuration_index_ > commit_ || commit_ < self->term_start) {
        return;
    }
    // A voter that is to become a learner is in two of the lists.
    if (!now.leaving.empty() ||
        self->peers.size() + 1 > now.voters.size() + now.learners.size() + now.joining.size()) {
        forget_former_peers(*self);
    }
    const bool inherited = configuration_index_ < self->term_start;
    if (inherited && ((now.joint() && config_.bugs.has(zoo::Bug::no_auto_leave)) ||
                      (!now.joining.empty() && config_.bugs.has(zoo::Bug::join_stuck)))) {
        return;
    }
    const bool changing = now.joint() || !now.joining.empty() || !now.leaving.empty();
    if (std::optional<Membership> next = changing ? step_for_joiners() : std::nullopt) {
        append_configuration(std::move(*next));
        if (!configuration_.contains(config_.id) &&
            config_.bugs.has(zoo::Bug::removed_leader_stops_early)) {
            become_follower(hard_state_.term, no_node);
        }
    } else {
        advance_settled(*self);
    }
}

/// A joint configuration cannot be undone without a majority of its new voters.
bool Core::Impl::reaches_quorum(const Membership& next) {
    if (!next.joint() || config_.bugs.has(zoo::Bug::removal_without_quorum)) {
        return true;
    }
    // Until a moving member has its new disk id, its original could form such a quorum too.
    if (std::ranges::includes(next.moving, next.voters)) {
        return false;
    }
    // A leader that leaves needs a successor, for whom moving members may not count: see `wins`.
    std::vector<NodeId> counted;
    std::ranges::set_difference(next.voters, next.moving, std::back_inserter(counted));
    if (2 * counted.size() <= next.voters.size() ||
        std::ranges::binary_search(next.voters, config_.id)) {
        counted = next.voters;
    }
    const auto reachable = std::ranges::count_if(counted, [this](NodeId voter) {
        const Progress* peer = find_peer(voter);
        if (peer == nullptr) {
            return voter == config_.id;
        }
        // A server whose disk hangs, or that waits for a snapshot, responds and commits nothing.
        const bool stalled =
            peer->match < commit_ &&
            (peer->transfer ||
             (peer->target != 0 && now_ - peer->target_at >= config_.election_timeout_max));
        return peer->responded && now_ - peer->contact <= config_.election_timeout_min && !stalled;
    });
    return 2 * reachable > std::ssize(next.voters);
}

/// Dissertation §4.2.1: under steady writes, a distant server never reaches the commit index. It is
/// close enough if it lags by less than an election timeout.
bool Core::Impl::keeps_up(const Progress& peer) const {
    return peer.match >= commit_ ||
           (peer.current_at && now_ - *peer.current_at < config_.election_timeout_max &&
            peer.match >= std::max(configuration_index_, leading()->term_start) &&
            !config_.bugs.has(zoo::Bug::joiner_chases_commit));
}

std::optional<Membership> Core::Impl::step_for_joiners() {
    // A joiner must have accepted an append, which ends its state as a newcomer, and have responded
    // to a heartbeat, so that the configuration in which it votes records its disk.
    const auto caught_up = [this](NodeId node) {
        const Progress* peer = find_peer(node);
        return peer != nullptr && keeps_up(*peer) && peer->state == Progress::State::replicate &&
               (config_.disk == 0 || peer->level != 0);
    };
    const auto overdue = [this](NodeId node) {
        const Progress* peer = find_peer(node);
        return peer != nullptr &&
               (now_ - peer->contact >= config_.election_timeout_max ||
                now_ - peer->known_since >= catch_up_timeouts * config_.election_timeout_max) &&
               !config_.bugs.has(zoo::Bug::absent_joiner_blocks);
    };
    std::optional<Membership> next = next_step(members(), caught_up, overdue);
    return next && reaches_quorum(*next) ? next : std::nullopt;
}

/// Returns the level to which the cluster can rise now. The identity follows the commit of all
/// disks, by which members recognize each other while only some of them have its entry.
Level Core::Impl::agreed_level(const Leader& self) const {
    const Membership& now = members();
    if (!config_.raises_level || now.level >= config_.level) {
        return now.level;
    }
    Level common = configuration_.contains(config_.id) ? config_.level : first_level;
    for (const Progress& peer : self.peers) {
        if (!std::ranges::binary_search(now.joining, peer.id)) {
            common = std::min(common, now.disks.contains(peer.id) ? peer.level : first_level);
        } else if (peer.responded ||
                   now_ - peer.known_since < catch_up_timeouts * config_.election_timeout_max) {
            // A joiner that never arrives must not leave the cluster without an identity.
            common = std::min(common, peer.level);
        }
    }
    if (common >= identity_level) {
        return std::max(common, now.level);
    }
    return all_know(self, newest_level, {}) ? std::max(newest_level, now.level) : now.level;
}

void Core::Impl::advance_settled(Leader& self) {
    const Membership& now = members();
    const Level level = agreed_level(self);
    const bool rises = level > now.level;
    // A joiner may still start over with another disk. Its promotion records the one that counts.
    const auto unrecorded = [&now](NodeId node) { return !now.disks.contains(node); };
    const bool new_disk =
        now.level > first_level &&
        (unrecorded(config_.id) || std::ranges::any_of(self.peers, unrecorded, &Progress::id)) &&
        std::ranges::any_of(disks_of(self, now), [&now](const auto& entry) {
            return !now.disks.contains(entry.first) &&
                   !std::ranges::binary_search(now.joining, entry.first);
        });
    if (rises || new_disk) {
        Membership next = now;
        next.level = level;
        if (now.level < determinism_level && level >= determinism_level) {
            next.settings = with_settings(next.settings, config_.initial_settings);
        }
        if (now.level < identity_level && level >= identity_level) {
            next.cluster = cluster_id_of(disks_of(self, now));
            // A dead member prevents the rise, so it has often just been removed.
            record_removals(config_.voters, next);
            record_removals(members_at(std::max<Index>(configuration_index_, 1) - 1).second, next);
        }
        append_configuration(std::move(next));
    } else if (std::optional<Membership> moved = with_new_disks()) {
        append_configuration(std::move(*moved));
    } else if (!configuration_.contains(config_.id) &&
               !config_.bugs.has(zoo::Bug::removed_leader_stays)) {
        retire(self);
    }
}

/// §6: a leader that is not in the new configuration leads until that is committed, without
/// counting itself. The others hear of the commit before it goes, and the one that has most follows
/// it at once.
void Core::Impl::retire(Leader& self) {
    send_heartbeats(self);
    const auto next = std::ranges::max_element(self.peers, {}, [this](const Progress& peer) {
        return configuration_.contains(peer.id) ? peer.match : 0;
    });
    if (next != self.peers.end()) {
        send(next->id, TimeoutNow{hard_state_.term});
    }
    become_follower(hard_state_.term, no_node);
}

}  // namespace squall::raft
