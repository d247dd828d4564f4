// What clients and operators ask of a follower and only the leader can do goes to the leader, one
// hop, and its word where the entries are comes back. Whoever asked twice for lack of an answer may
// have asked for two entries: commands have to be such that this does no harm (sessions).
#include <algorithm>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"
#include "raft/random.hpp"

namespace squall::raft {

namespace {

/// Forwards and reads count apart.
constexpr std::uint64_t of_forwards = std::uint64_t{1} << 63U;

[[nodiscard]] ForwardOutcome outcome_of(const std::optional<ProposeError>& error) {
    if (!error) {
        return ForwardOutcome::appended;
    }
    return *error == ProposeError::not_leader ? ForwardOutcome::not_leader
                                              : ForwardOutcome::overloaded;
}

}  // namespace

ForwardOutcome outcome_of(const std::optional<MembersError>& error) {
    if (!error) {
        return ForwardOutcome::appended;
    }
    switch (*error) {
        case MembersError::not_leader:
            return ForwardOutcome::not_leader;
        case MembersError::busy:
            return ForwardOutcome::busy;
        case MembersError::impossible:
            return ForwardOutcome::impossible;
        case MembersError::unknown:
            return ForwardOutcome::unknown;
        case MembersError::no_quorum:
            return ForwardOutcome::no_quorum;
    }
    return ForwardOutcome::not_leader;
}

/// Never the same twice, not even by a later life of this server.
std::uint64_t Core::Impl::next_nonce(std::uint64_t ordinal) const {
    return random_bits(
        {config_.seed, config_.id, ordinal, static_cast<std::uint64_t>(now_.count())});
}

std::optional<ForwardId> Core::Impl::forward(Time now, Forward request) {
    advance_clock(now);
    auto* self = std::get_if<Follower>(&role_);
    if (self == nullptr || self->leader == no_node || members().level == first_level) {
        return std::nullopt;
    }
    for (MemberChange& change : request.changes) {
        change.force = change.force && followed_.identified;  // Older leaders cannot decode it.
    }
    ++forwards_started_;
    request.term = hard_state_.term;
    request.nonce = next_nonce(forwards_started_ | of_forwards);
    std::size_t bytes = 0;
    for (const std::string& command : request.commands) {
        bytes += command.size();
    }
    // The request may wait behind the unanswered ones, and so may responses to heartbeats.
    self->forward_bytes += bytes;
    const Duration in_transit = transfer_time(self->forward_bytes);
    const Duration timeout =
        config_.election_timeout_min + in_transit * (1U << self->forward_doublings);
    self->forwards.push_back({forwards_started_, request.nonce, now_ + timeout, bytes});
    if (self->forward_bytes >= bulk::large_bytes) {
        requester_ = followed_;
        const std::uint64_t round = bulk::announcement(self->forward_bytes);
        send_after(
            term_durable(), self->leader, HeartbeatReply{hard_state_.term, round, config_.level});
    }
    send_after(term_durable(), self->leader, std::move(request));
    return forwards_started_;
}

void Core::Impl::handle(NodeId from, const Forward& request) {
    ForwardReply reply = carry_out(request);
    if (reply.outcome == ForwardOutcome::no_quorum && !requester_.identified) {
        reply.outcome = ForwardOutcome::busy;
    }
    if (Progress* peer = find_peer(from); peer != nullptr && reply.first.index != 0) {
        peer->forwarded = log_.last().index;
    }
    reply.term = hard_state_.term;
    reply.nonce = request.nonce;
    send_after(term_durable(), from, reply);
}

ForwardReply Core::Impl::carry_out(const Forward& request) {
    ForwardReply reply;
    if (request.term != hard_state_.term) {
        reply.outcome = ForwardOutcome::not_leader;
    } else if (!request.commands.empty()) {
        reply.outcome = outcome_of(propose(now_, request.commands, &reply.first));
    } else if (!request.settings.empty()) {
        reply.outcome = outcome_of(change_settings(now_, request.settings, &reply.first));
    } else if (is_transfer(request.changes)) {
        reply.outcome = outcome_of(transfer_leadership(now_, request.changes.front().node));
    } else {
        reply.outcome = outcome_of(change_members(now_, request.changes, &reply.first));
    }
    return reply;
}

void Core::Impl::handle(NodeId /*from*/, const ForwardReply& reply) {
    auto* self = std::get_if<Follower>(&role_);
    if (self == nullptr) {
        return;
    }
    const auto asked = std::ranges::find(self->forwards, reply.nonce, &AskedForward::nonce);
    if (asked != self->forwards.end()) {
        out_.forwards.push_back({asked->id, reply.outcome, reply.first});
        if (asked->bytes >= bulk::large_bytes && self->forward_doublings > 0) {
            --self->forward_doublings;
        }
        ASSERT(self->forward_bytes >= asked->bytes);
        self->forward_bytes -= asked->bytes;
        self->forwards.erase(asked);
    }
}

}  // namespace squall::raft
