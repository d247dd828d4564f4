// Leader election (§5.2, §5.4.1) with pre-vote, check-quorum and stickiness (dissertation §9.6,
// §6.2, §4.2.3).
#include <algorithm>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"
#include "raft/random.hpp"
#include "raft/settings.hpp"

namespace squall::raft {

void Core::Impl::draw_election_timeout() {
    // §5.2: timeouts are drawn at random, afresh for every election, so that split votes are rare.
    // The term is part of the draw so that a server that restarts often does not repeat itself.
    const auto shortest = static_cast<std::uint64_t>(config_.election_timeout_min.count());
    const auto longest = static_cast<std::uint64_t>(config_.election_timeout_max.count());
    std::uint64_t timeout = shortest;
    if (longest > shortest) {
        timeout += random_bits({config_.seed, config_.id, hard_state_.term, elections_drawn_}) %
                   (longest - shortest);
    }
    ++elections_drawn_;
    election_timeout_ = Duration(static_cast<Duration::rep>(timeout));
}

void Core::Impl::start_pre_vote() {
    // Dissertation §9.6: first ask whether an election could be won. Neither the term nor the vote
    // changes, so a server that was cut off does not disturb the others when it comes back.
    if (config_.bugs.has(zoo::Bug::no_prevote) || transferred_) {
        campaign(transferred_);
        return;
    }
    draw_election_timeout();
    restart_election_timer();
    const auto* before = std::get_if<Candidate>(&role_);
    const bool resumable = before != nullptr && (!before->pre_vote || before->resumable);
    take_role<Candidate>(true, std::vector<NodeId>{}, resumable);
    ask_for_votes({hard_state_.term + 1, log_.last(), true}, 0);
    add_vote(config_.id);
}

void Core::Impl::campaign(bool transfer) {
    // §5.2: increment the term, vote for oneself, ask the others. The own vote counts once it is
    // durable (on_persisted), and nobody is asked before that.
    transferred_ = transfer && config_.bugs.has(zoo::Bug::transfer_flag_stays);
    set_hard_state({hard_state_.term + 1, config_.id});
    draw_election_timeout();
    restart_election_timer();
    take_role<Candidate>(false);
    trace_configuration();  // By which it will count.
    ask_for_votes({hard_state_.term, log_.last(), false, transfer}, everything_durable());
}

/// The timer ran out while the hard state was being written, so a vote or a request for votes
/// leaves only now. A candidate also waits for the voters' disks, which may be as slow as its own.
/// The limit keeps a disk that hung once from delaying the next election for as long again.
void Core::Impl::extend_election_timer() {
    const Duration written_in = now_ - election_at_ + election_timeout_;
    restart_election_timer();
    if (role() == Role::candidate) {
        election_at_ += std::min(written_in, 2 * config_.election_timeout_max);
    }
}

/// A vote arrived after the timeout. With disks that slow, the next term would fare no better.
void Core::Impl::resume_campaign() {
    restart_election_timer();
    take_role<Candidate>(false);
    ask_for_votes({hard_state_.term, log_.last(), false}, everything_durable());
    add_vote(config_.id);
}

void Core::Impl::ask_for_votes(const VoteRequest& request, PersistId after) {
    const bool anybody = config_.bugs.has(zoo::Bug::outsider_vote);
    for (const NodeId voter : anybody ? receivers(members()) : configuration_.voters()) {
        if (voter != config_.id) {
            send_after(after, voter, request);
        }
    }
}

/// When it campaigns unless it hears a leader. Its own vote is bound by what it promised, too;
/// from then on the servers differ as much as they do without leases.
Time Core::Impl::stands_at() const {
    if (durable_hard_state_ != hard_state_) {
        // Another term would only queue behind the one that is being written. The result is always
        // in the future but finite, because drivers may move their clock to next_deadline().
        return std::max(election_at_, now_ + config_.heartbeat_interval);
    }
    const bool bound = value_of(members().settings, Setting::lease_ms) != 0 &&
                       !config_.bugs.has(zoo::Bug::lease_no_sticky);
    const Duration more = election_timeout_ - config_.election_timeout_min;
    return bound ? std::max(election_at_, sticky_until_ + more) : election_at_;
}

bool Core::Impl::hears_leader() const {
    // Dissertation §4.2.3: whoever believes that a leader is alive ignores vote requests. A leader
    // believes so until check-quorum deposes it.
    return leading() != nullptr ||
           (now_ < sticky_until_ && !config_.bugs.has(zoo::Bug::lease_no_sticky));
}

bool Core::Impl::may_vote_for(NodeId candidate) const {
    // §5.2: at most one vote per term, first come, first served; none once its leader is known.
    return hard_state_.voted_for == candidate ||
           (hard_state_.voted_for == no_node && leader() == no_node);
}

bool Core::Impl::up_to_date(LogId last) const {
    // §5.4.1: by the last entry's term, then by its index.
    if (config_.bugs.has(zoo::Bug::no_uptodate)) {
        return true;
    }
    if (config_.bugs.has(zoo::Bug::uptodate_len_only)) {
        return last.index >= log_.last().index;
    }
    if (config_.bugs.has(zoo::Bug::uptodate_term_only)) {
        return last.term >= log_.last().term;
    }
    return last >= log_.last();
}

void Core::Impl::handle(NodeId from, const VoteRequest& request) {
    if (request.term < hard_state_.term) {
        // §5.1: refuse, and let the sender learn the current term.
        send_after(term_durable(),
                   from,
                   VoteReply{hard_state_.term, request.term, request.pre_vote, false});
        return;
    }
    if (leading() != nullptr && config_.bugs.has(zoo::Bug::leader_grants_stays) &&
        !request.pre_vote && request.term > hard_state_.term) {
        set_hard_state({request.term, from});
        send_after(everything_durable(), from, VoteReply{request.term, request.term, false, true});
        return;
    }
    if ((hears_leader() && !request.transfer) ||
        (!configuration_.contains(config_.id) && config_.bugs.has(zoo::Bug::learner_no_vote))) {
        return;
    }
    // §5.4.1: grant only to a candidate whose log is at least as up-to-date.
    const bool complete = up_to_date(request.last);
    if (request.pre_vote) {
        // Nothing is promised: several candidates may get a grant, and the timer runs on. A grant
        // waits for this server's disk: while that writes nothing, the vote would not come either,
        // and the candidate would begin term after term in vain.
        const bool granted = complete && (request.term > hard_state_.term || may_vote_for(from));
        send_after(granted ? everything_durable() : term_durable(),
                   from,
                   VoteReply{hard_state_.term, request.term, true, granted});
        return;
    }
    if (request.term > hard_state_.term) {
        become_follower(request.term, no_node);
    }
    const bool granted = complete && may_vote_for(from);
    if (granted) {
        if (hard_state_.voted_for == no_node) {
            set_hard_state({hard_state_.term, from});
        }
        restart_election_timer();
    }
    // A grant speaks of the vote and of the whole log that it was compared with.
    send_after(granted ? everything_durable() : term_durable(),
               from,
               VoteReply{hard_state_.term, request.term, false, granted});
}

void Core::Impl::handle(NodeId from, const VoteReply& reply) {
    if (reply.term > hard_state_.term) {
        // §5.1. Also teaches a pre-candidate whose log is needed but whose term is old.
        become_follower(reply.term, no_node);
        return;
    }
    const auto* self = std::get_if<Candidate>(&role_);
    if (self != nullptr && self->resumable && reply.granted && !reply.pre_vote &&
        reply.request_term == hard_state_.term) {
        resume_campaign();
    }
    // A pre-vote may be granted by a server of an older term: what counts is which request it
    // answers.
    const Term asked = reply.pre_vote ? hard_state_.term + 1 : hard_state_.term;
    const Role asking = reply.pre_vote ? Role::pre_candidate : Role::candidate;
    if (reply.granted && reply.request_term == asked && role() == asking) {
        add_vote(from);
    }
}

void Core::Impl::add_vote(NodeId voter) {
    auto& self = std::get<Candidate>(role_);
    // A set: a vote that arrives twice counts once.
    if (std::find(self.votes.begin(), self.votes.end(), voter) == self.votes.end()) {
        self.votes.push_back(voter);
    }
    if (!wins(self.votes)) {
        return;
    }
    if (self.pre_vote) {
        campaign();
    } else if (durable_hard_state_ == hard_state_) {
        become_leader();
    }
}

void Core::Impl::become_leader() {
    ASSERT(role() == Role::candidate);
    take_role<Leader>();
    Leader& self = *leading();
    know_peers(self);
    for (Index index = commit_ + 1; index <= log_.last().index; ++index) {
        self.uncommitted_bytes += cost_of(log_.at(index).data.size());
    }
    self.heartbeat_at = now_ + config_.heartbeat_interval;
    self.quorum_check_at = now_ + config_.election_timeout_max;
    self.preferred_at = now_ + config_.election_timeout_max;
    // §8, §5.4.2: a no-op, since entries of earlier terms commit only through one of this term.
    self.term_start = log_.last().index + 1;
    if (config_.bugs.has(zoo::Bug::no_noop)) {
        return;
    }
    std::vector<Entry> noop(1);
    noop.front() = {hard_state_.term, self.term_start, EntryKind::noop, {}};
    append(std::move(noop));
}

void Core::Impl::check_quorum(Leader& self) {
    // Dissertation §6.2: a leader that no quorum has answered for an election timeout steps down,
    // so that its clients look elsewhere. Its vote of this term stays.
    const Time heard = configuration_.quorum_value([this](NodeId voter) {
        const Progress* peer = find_peer(voter);
        return peer == nullptr ? now_ : std::max(peer->contact, peer->busy_until);
    });
    self.quorum_check_at = heard + config_.election_timeout_max;
    if (config_.bugs.has(zoo::Bug::no_checkquorum)) {
        self.quorum_check_at = now_ + config_.election_timeout_max;
    }
    if (now_ >= self.quorum_check_at) {
        note_timeout();
        become_follower(hard_state_.term, no_node);
    }
}

/// A leader applies only entries that are durable on its own disk, so with a hanging disk it would
/// send heartbeats and serve nothing. It steps down when it is an election timeout behind another
/// voter. The comparison keeps it in office when all disks are equally slow.
void Core::Impl::check_own_disk(Leader& self) {
    if (log_.durable() >= self.awaited) {
        for (const Progress& peer : self.peers) {
            if (peer.match > self.awaited && configuration_.contains(peer.id)) {
                self.awaited = peer.match;
            }
        }
        self.awaited_since = now_;
    } else if (now_ - self.awaited_since >= config_.election_timeout_max &&
               !config_.bugs.has(zoo::Bug::stuck_leader_stays)) {
        become_follower(hard_state_.term, no_node);
    }
}

}  // namespace squall::raft
