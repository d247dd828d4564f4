// Log replication (§5.3): pipelined, batched appends; heartbeats that also notice what was lost.
#include <algorithm>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"

namespace squall::raft {

std::optional<ProposeError> Core::Impl::propose(Time now,
                                                std::vector<std::string> commands,
                                                LogId* first) {
    advance_clock(now);
    ASSERT(!commands.empty());
    const Leader* self = leading();
    if (self == nullptr) {
        return ProposeError::not_leader;
    }
    std::size_t bytes = 0;
    for (const std::string& command : commands) {
        if (command.size() > max_command_bytes) {
            return ProposeError::overloaded;
        }
        bytes += cost_of(command.size());
    }
    if (self->transfer) {
        return ProposeError::overloaded;
    }
    // A proposal that exceeds the limit by itself passes when nothing else is under way.
    if (self->uncommitted_bytes > 0 &&
        self->uncommitted_bytes + bytes > config_.max_uncommitted_bytes) {
        return ProposeError::overloaded;
    }
    std::vector<Entry> entries;
    entries.reserve(commands.size());
    for (std::string& command : commands) {
        const Index index = log_.last().index + 1 + entries.size();
        entries.push_back({hard_state_.term, index, EntryKind::command, std::move(command)});
    }
    *first = entries.front().id();
    append(std::move(entries));
    check_invariants();
    return std::nullopt;
}

void Core::Impl::append(std::vector<Entry> entries) {
    if (config_.traces) {
        AppendTrace event{entries.front().index, {}};
        event.terms.reserve(entries.size());
        for (const Entry& entry : entries) {
            event.terms.push_back(entry.term);
        }
        trace(std::move(event));
    }
    std::vector<ConfigurationTrace> configurations;
    for (Entry& entry : entries) {
        if (entry.kind == EntryKind::configuration) {
            configurations.push_back({entry.index, *decode_membership(entry.data)});
        }
        if (Leader* self = leading()) {
            self->uncommitted_bytes += cost_of(entry.data.size());
        }
        ASSERT(unchecked() || entry.term >= log_.last().term);
        log_.append(std::move(entry));
    }
    const bool later = role() == Role::follower && config_.bugs.has(zoo::Bug::apply_at_commit);
    if (configurations.empty() || later) {
        return;
    }
    if (members().level == first_level && !members().voters.empty()) {
        trace(ConfigurationTrace{0, members()});
    }
    adopt_configuration(log_.last().index);
    for (ConfigurationTrace& configuration : configurations) {
        trace(std::move(configuration));
    }
}

bool Core::Impl::follow(NodeId from, Term term) {
    // §5.2: one leader per term, so a second one in this term is nonsense, not a rival.
    const bool current = term == hard_state_.term;
    if (config_.bugs.has(zoo::Bug::candidate_ignores_same_term_ae) && current &&
        std::holds_alternative<Candidate>(role_)) {
        return false;
    }
    if (current && leader() != no_node && leader() != from) {
        ++refusals_.contradictory;
        return false;
    }
    followed_ = requester_;
    note_stability();
    become_follower(term, from);
    restart_election_timer();
    sticky_until_ = now_ + promised();
    return true;
}

void Core::Impl::handle(NodeId from, AppendRequest& request) {
    if (request.term < hard_state_.term && !config_.bugs.has(zoo::Bug::stale_leader_ae_accepted)) {
        // §5.1: a deposed leader learns of the newer term. So does a working one whose follower
        // once campaigned in vain: it steps down, since the follower could never rejoin otherwise.
        reject(from, request);
        return;
    }
    if (!follow(from, request.term)) {
        return;
    }
    // §5.3: the consistency check. Entries up to commit agree with every later leader's (§5.4.3),
    // whether they are still kept or not: whoever contradicts them is no correct leader.
    const std::optional<Term> previous = log_.term_at(request.previous.index);
    if (request.previous.index <= commit_) {
        if (previous && *previous != request.previous.term) {
            ++refusals_.contradictory;
            return;
        }
    } else if (previous != request.previous.term) {
        reject(from, request);
        return;
    }
    const Index matched = request.previous.index + request.entries.size();
    if (!merge(request)) {
        return;
    }
    if (config_.bugs.has(zoo::Bug::commit_no_min)) {
        advance_follower_commit(request.commit);
    } else {
        advance_follower_commit(std::min(request.commit, matched));
    }
    AppendReply reply;
    reply.term = hard_state_.term;
    reply.success = true;
    reply.previous = request.previous.index;
    reply.match = std::max(matched, commit_);
    end_catching_up(from, request, reply.match);
    end_lost_data(request, reply.match);
    send_after(everything_durable(), from, reply);
}

bool Core::Impl::merge(AppendRequest& request) {
    // §5.3: only a conflict deletes entries. An old, short request that arrives late finds its
    // entries in place and deletes nothing.
    std::size_t known = 0;
    for (const Entry& entry : request.entries) {
        const std::optional<Term> term = log_.term_at(entry.index);
        if (entry.index <= commit_) {
            if (term && *term != entry.term) {
                ++refusals_.contradictory;  // Of what is committed: not from a correct leader.
                return false;
            }
        } else if (term != entry.term || config_.bugs.has(zoo::Bug::append_truncates)) {
            break;
        }
        ++known;
    }
    if (known == request.entries.size()) {
        return true;
    }
    const Index from = request.entries[known].index;
    if (from <= log_.last().index) {
        ASSERT(unchecked() || from > commit_);
        log_.truncate_from(from);
        if (from <= configuration_index_ && !config_.bugs.has(zoo::Bug::no_rollback)) {
            adopt_configuration(from - 1);
        }
    }
    request.entries.erase(request.entries.begin(),
                          request.entries.begin() + static_cast<std::ptrdiff_t>(known));
    append(std::move(request.entries));
    return true;
}

void Core::Impl::reject(NodeId to, const AppendRequest& request) {
    AppendReply reply;
    reply.term = hard_state_.term;
    reply.previous = request.previous.index;
    // §5.3, fast backtracking: name the conflicting term and its first entry here, but never go
    // below commit, where no conflict can be.
    const Index previous = request.previous.index;
    if (previous > log_.last().index) {
        reply.conflict = {0, log_.last().index + 1};
    } else if (previous > commit_) {
        const Index first = std::max(log_.first_of_term(previous), commit_ + 1);
        reply.conflict = {log_.at(previous).term, first};
    }
    send_after(term_durable(), to, reply);
}

Progress* Core::Impl::heard_from(NodeId from, Term term) {
    if (term > hard_state_.term) {
        become_follower(term, no_node);  // §5.1
        return nullptr;
    }
    // Replies of earlier terms speak of another leadership, even if it was this server's.
    if (term < hard_state_.term || leading() == nullptr) {
        return nullptr;
    }
    Progress* peer = find_peer(from);
    if (peer != nullptr) {
        peer->contact = now_;
        peer->responded = true;
    }
    return peer;
}

Progress* Core::Impl::find_peer(NodeId node) {
    Leader* self = leading();
    if (self == nullptr) {
        return nullptr;
    }
    const auto peer = std::ranges::find(self->peers, node, &Progress::id);
    return peer == self->peers.end() ? nullptr : &*peer;
}

void Core::Impl::handle(NodeId from, const AppendReply& reply) {
    Progress* peer = heard_from(from, reply.term);
    if (peer == nullptr) {
        return;
    }
    if (!reply.success && reply.previous == 0 && reply.conflict.index != 0) {
        resend_lost_data(*peer, reply.conflict.index - 1);
        return;
    }
    if (!reply.success) {
        back_up(*peer, reply);
        return;
    }
    if (reply.match > log_.last().index) {
        ++refusals_.bad_content;  // Nobody can match more than there is.
        return;
    }
    measure_link(*peer, reply.match);
    // What matches is what the reply says, not what was sent last: replies arrive in any order.
    const bool moved = peer->matched(reply.match, now_);
    const bool resumed =
        peer->state == Progress::State::probe || peer->needs_no_snapshot(log_.base().index);
    if (resumed) {
        peer->start_replicate();
    }
    if (resumed && !moved) {
        advance_membership();
    } else if (moved) {
        advance_leader_commit();
        advance_membership();
        advance_transfer();
    }
}

void Core::Impl::back_up(Progress& peer, const AppendReply& reply) {
    if (peer.match < peer.admitted && reply.previous == peer.match &&
        !config_.bugs.has(zoo::Bug::former_server_reply)) {
        peer.match = 0;  // The match came from a former server with this id.
    }
    // Rejections may be late, too: one at or below match was overtaken by a success, and while
    // probing only the answer to the latest probe counts.
    const bool stale = reply.previous <= peer.match || reply.previous >= peer.next ||
                       (peer.state == Progress::State::probe && reply.previous != peer.next - 1) ||
                       peer.state == Progress::State::snapshot;
    if (stale) {
        return;
    }
    // §5.3: with entries of the conflicting term, retry behind the last of them; without, skip the
    // follower's whole run of that term.
    Index next = reply.conflict.index;
    const Index candidate = log_.last_up_to_term(reply.conflict.term, reply.previous - 1);
    if (reply.conflict.term != 0 && log_.term_at(candidate) == reply.conflict.term) {
        next = candidate + 1;
    }
    if (config_.bugs.has(zoo::Bug::backtrack_livelock) && reply.conflict.term != 0) {
        next = reply.previous + 1;
        peer.start_probe(next);
        return;
    }
    peer.start_probe(std::clamp(next, peer.match + 1, reply.previous));
}

void Core::Impl::send_appends(Progress& peer) {
    for (;;) {
        const bool probing = peer.state == Progress::State::probe;
        if (peer.state == Progress::State::snapshot || peer.paused || window_full(peer) ||
            (!probing && (peer.next > log_.last().index ||
                          peer.inflight.size() >= config_.max_inflight_messages))) {
            return;
        }
        const std::optional<Term> previous_term = log_.term_at(peer.next - 1);
        if (!previous_term && config_.bugs.has(zoo::Bug::purged_stuck)) {
            return;
        }
        if (!previous_term) {
            start_snapshot(peer);  // §7: the entries it needs are gone.
            return;
        }
        const Index end = log_.batch_end(peer.next, config_.max_append_bytes);
        AppendRequest request;
        request.term = hard_state_.term;
        request.previous = {*previous_term, peer.next - 1};
        request.entries = log_.slice(peer.next, end);
        request.commit = commit_;
        prepare_append(peer, request);
        send(peer.id, std::move(request));
        if (peer.target == 0 && end >= commit_ && end > peer.match) {
            peer.target = end;
            peer.target_at = now_;
        }
        if (probing) {
            peer.paused = true;
            peer.progress_at = now_;
            return;
        }
        if (peer.inflight.empty()) {
            peer.progress_at = now_;
        }
        peer.inflight.push_back(end);
        peer.next = end + 1;
    }
}

void Core::Impl::send_heartbeats(Leader& self) {
    self.heartbeat_at = now_ + config_.heartbeat_interval;
    begin_lease_round(self);
    for (const Progress& peer : self.peers) {
        // §5.3: a follower may commit only what it is known to have in common with the leader.
        const bool unchecked_match = config_.bugs.has(zoo::Bug::heartbeat_no_prev);
        const Index match = peer.match < peer.admitted ? 0 : peer.match;
        const Index commit = unchecked_match ? commit_ : std::min(commit_, match);
        send(peer.id, Heartbeat{hard_state_.term, commit, round_, config_.level});
    }
}

void Core::Impl::handle(NodeId from, const Heartbeat& heartbeat) {
    if (heartbeat.term < hard_state_.term) {
        send_after(term_durable(), from, HeartbeatReply{hard_state_.term, 0, first_level});
        return;
    }
    if (!follow(from, heartbeat.term)) {
        return;
    }
    election_at_ += transfer_time(bulk::announced_bytes(heartbeat.round));
    if (heartbeat.commit > log_.last().index) {
        note_lost_data(heartbeat.commit);
    } else if (!lost_data_) {
        advance_follower_commit(heartbeat.commit);
    }
    report_lost_data(from);
    // A leader that does not know of levels would take one for a part of the round.
    const Level level = heartbeat.level > first_level ? config_.level : first_level;
    const DiskId disk = heartbeat.level > first_level ? announced_disk() : 0;
    send_after(
        term_durable(), from, HeartbeatReply{hard_state_.term, heartbeat.round, level, disk});
}

void Core::Impl::handle(NodeId from, const HeartbeatReply& reply) {
    Progress* peer = heard_from(from, reply.term);
    if (peer == nullptr) {
        return;
    }
    if (const std::size_t bytes = bulk::announced_bytes(reply.round); bytes != 0) {
        peer->busy_until = std::max(peer->busy_until, now_ + transfer_time(bytes));
        return;
    }
    if (reply.round < peer->admitted_round && !config_.bugs.has(zoo::Bug::former_server_reply)) {
        return;  // It may name the disk of a former server with this id.
    }
    if (peer->level != reply.level || (reply.disk != 0 && peer->disk != reply.disk)) {
        peer->level = reply.level;
        peer->disk = reply.disk != 0 ? reply.disk : peer->disk;
        advance_membership();
        peer = find_peer(from);
        if (peer == nullptr) {
            return;
        }
    }
    if (reply.round > peer->round && reply.round <= round_) {
        peer->round = reply.round;
        renew_lease(*leading());
        confirm_reads(*leading());
    }
    advance_transfer();
    if (!attend_bulk(*peer)) {
        attend(*peer);
    }
}

/// The follower is alive. If nothing moved for a while, what was sent to it was lost: send it
/// again. Time, not the number of replies, decides, so duplicates cause no storm.
void Core::Impl::attend(Progress& peer) {
    const Duration silence = now_ - peer.progress_at;
    switch (peer.state) {
        case Progress::State::probe:
            if (silence >= config_.heartbeat_interval) {
                peer.paused = false;
            }
            break;
        case Progress::State::replicate:
            if (!peer.inflight.empty() && silence >= 2 * config_.heartbeat_interval) {
                peer.start_probe(peer.match + 1);
            }
            break;
        case Progress::State::snapshot:
            if (peer.transfer && now_ - peer.transfer->sent_at >= 2 * config_.heartbeat_interval) {
                retry_transfer(peer, *peer.transfer);
            }
            break;
    }
}

}  // namespace squall::raft
