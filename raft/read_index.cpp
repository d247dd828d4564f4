// Linearizable reads without log entries (dissertation §6.4, §8): remember the commit index, then
// let a quorum confirm that this server still leads. Rounds are numbered by a counter that never
// repeats, so an old reply cannot confirm a newer read.
#include <algorithm>

#include "raft/core_impl.hpp"

namespace squall::raft {

std::optional<ReadId> Core::Impl::read_index(Time now, bool anywhere) {
    advance_clock(now);
    if (Leader* self = leading()) {
        const Read read{++reads_started_, 0, commit_};
        if (lease_holds(*self)) {
            answer_read(read);
        } else {
            self->reads.push_back(read);
        }
        return reads_started_;
    }
    auto* self = std::get_if<Follower>(&role_);
    if (!anywhere || self == nullptr || self->leader == no_node || members().level == first_level) {
        return std::nullopt;
    }
    self->reads.push_back({++reads_started_, 0, now_ + config_.election_timeout_min});
    return reads_started_;
}

/// One question at a time, and not before the whole input of a step is known: what comes meanwhile
/// shares the next one, so that many reads cost the leader little.
void Core::Impl::ask_leader(Follower& self) {
    if (self.reads.empty() || self.reads.front().nonce != 0) {
        return;
    }
    const std::uint64_t nonce = next_nonce(reads_started_) | 1U;
    for (AskedRead& read : self.reads) {
        read.nonce = nonce;
    }
    send_after(term_durable(), self.leader, ReadRequest{hard_state_.term, nonce});
}

/// A question of this term shows, like the reply to a heartbeat, that its sender had elected nobody
/// else when its reads had begun. Of three servers the two are a quorum, so no round is needed.
bool Core::Impl::confirmed_by(const Leader& self, NodeId follower) const {
    return knows_commit(self) && configuration_.has_quorum({config_.id, follower});
}

/// Dissertation §6.4, step 1: until an entry of its own term is committed, a new leader does not
/// know how far its predecessors committed.
bool Core::Impl::knows_commit(const Leader& self) const {
    return commit_ >= self.term_start || config_.bugs.has(zoo::Bug::before_noop);
}

void Core::Impl::handle(NodeId from, const ReadRequest& request) {
    Leader* self = leading();
    if (request.term != hard_state_.term || self == nullptr) {
        return;
    }
    const Read read{++reads_started_, 0, commit_, from, request.nonce};
    if (lease_holds(*self) || confirmed_by(*self, from)) {
        answer_read(read);
    } else {
        self->reads.push_back(read);
    }
}

void Core::Impl::handle(NodeId /*from*/, const ReadReply& reply) {
    auto* self = std::get_if<Follower>(&role_);
    if (self == nullptr) {
        return;
    }
    while (!self->reads.empty() && self->reads.front().nonce == reply.nonce) {
        out_.reads.push_back({self->reads.front().id, true, reply.index});
        self->reads.pop_front();
    }
}

/// Ends what the leader has not answered in time, or all of it.
void Core::Impl::expire_asked(Follower& self, bool all) {
    while (!self.reads.empty() && (all || self.reads.front().until <= now_)) {
        out_.reads.push_back({self.reads.front().id, false, 0});
        self.reads.pop_front();
    }
    while (!self.forwards.empty() && (all || self.forwards.front().until <= now_)) {
        out_.forwards.push_back({self.forwards.front().id, ForwardOutcome::lost, {}});
        if (self.forwards.front().bytes >= bulk::large_bytes) {
            self.forward_doublings = std::min(self.forward_doublings + 1, bulk::doublings_max);
        }
        self.forward_bytes -= self.forwards.front().bytes;
        self.forwards.pop_front();
    }
}

void Core::Impl::start_round(Leader& self) {
    std::deque<Read>& reads = self.reads;
    if (reads.empty() || reads.back().round != 0 || !knows_commit(self)) {
        return;
    }
    ++round_;
    for (auto read = reads.rbegin(); read != reads.rend() && read->round == 0; ++read) {
        read->round = round_;
        read->index = commit_;
    }
    send_heartbeats(self);
    confirm_reads(self);
}

void Core::Impl::confirm_reads(Leader& self) {
    std::deque<Read>& reads = self.reads;
    if (reads.empty()) {
        return;
    }
    const std::size_t missing = config_.bugs.has(zoo::Bug::quorum_off) ? 1 : 0;
    const auto round_of = [this](NodeId voter) {
        const Progress* peer = find_peer(voter);
        return peer == nullptr ? round_ : peer->round;
    };
    std::uint64_t confirmed = configuration_.quorum_value(round_of, missing);
    if (config_.bugs.has(zoo::Bug::no_quorum_ack)) {
        confirmed = round_;
    }
    while (!reads.empty() && reads.front().round != 0 && reads.front().round <= confirmed) {
        answer_read(reads.front());
        reads.pop_front();
    }
}

void Core::Impl::answer_read(const Read& read) {
    if (read.from == no_node) {
        out_.reads.push_back({read.id, true, read.index});
    } else {
        send(read.from, ReadReply{hard_state_.term, read.nonce, read.index});
    }
}

void Core::Impl::fail_reads(const Leader& self) {
    for (const Read& read : self.reads) {
        if (read.from == no_node) {  // Followers notice by themselves.
            out_.reads.push_back({read.id, false, 0});
        }
    }
}

}  // namespace squall::raft
