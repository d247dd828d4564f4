#include "raft/api/elector.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "raft/limits.hpp"
#include "raft/random.hpp"

namespace squall::raft::api {

Elector::Elector(const Config& config, HardState recovered, Time now)
    : config_(config),
      now_(now),
      kept_(recovered),
      // What this node promised in its previous life still binds it.
      promised_to_(recovered.voted_for),
      promised_until_(now + config.election_timeout) {
    restart_election_timer();
}

void Elector::remove(NodeId node) {
    nodes_.erase(node);
    if (leader_ == node) {
        // What it was promised holds on, for it may not know yet that it is gone.
        leader_ = no_node;
    }
}

// ---- time

void Elector::tick(Time now) {
    now_ = std::max(now_, now);
    if (role_ == Role::leader && now_ >= leads_until()) {
        step_down();
    }
    if (role_ == Role::leader) {
        if (now_ >= heartbeat_at_) {
            send_heartbeats();
        }
    } else if (now_ >= election_at_) {
        stand();
    }
}

Time Elector::next_deadline() const {
    return role_ == Role::leader ? std::min(heartbeat_at_, leads_until()) : election_at_;
}

void Elector::restart_election_timer() {
    // §5.2: drawn at random, afresh for every election, so that split votes are rare. Never shorter
    // than a promise, so whoever stands has none to keep.
    const auto shortest = static_cast<std::uint64_t>(config_.election_timeout.count());
    const std::uint64_t more =
        random_bits({config_.seed, config_.id, ++timeouts_drawn_}) % shortest;
    election_at_ = now_ + config_.election_timeout + Duration(static_cast<Duration::rep>(more));
}

Time Elector::leads_until() const {
    if (nodes_.size() < config_.min_node) {
        return never;
    }
    // It agrees to itself, so a majority needs so many others.
    const std::size_t needed = (nodes_.size() + 1) / 2;
    if (needed == 0) {
        return Time::max();
    }
    std::vector<Time> agreed;
    agreed.reserve(nodes_.size());
    for (const auto& [node, since] : nodes_) {
        agreed.push_back(since);
    }
    const auto last = agreed.begin() + static_cast<std::ptrdiff_t>(needed - 1);
    std::nth_element(agreed.begin(), last, agreed.end(), std::greater<>());
    // A tenth less than was promised, because the others' clocks may be faster.
    return *last == never ? never : *last + config_.election_timeout / 10 * 9;
}

// ---- promises

bool Elector::free_for(NodeId node) const {
    // Whoever stands for election may give up for another candidate; a leader may not.
    return role_ != Role::leader &&
           (promised_to_ == node || promised_to_ == config_.id || now_ >= promised_until_);
}

void Elector::agree_to(NodeId node, Term term) {
    if (term > kept_.term) {
        kept_ = {term, node};
        out_.persist = kept_;
        leader_ = no_node;
    }
    role_ = Role::follower;
    promised_to_ = node;
    promised_until_ = now_ + config_.election_timeout;
    restart_election_timer();
}

// ---- messages

void Elector::step(Time now, const Envelope& envelope) {
    tick(now);
    if (!nodes_.contains(envelope.from) || !believable(term_of(envelope.message))) {
        return;
    }
    if (const auto* request = std::get_if<VoteRequest>(&envelope.message)) {
        handle(envelope.from, *request);
    } else if (const auto* vote = std::get_if<VoteReply>(&envelope.message)) {
        handle(envelope.from, *vote);
    } else if (const auto* heartbeat = std::get_if<Heartbeat>(&envelope.message)) {
        handle(envelope.from, *heartbeat);
    } else if (const auto* reply = std::get_if<HeartbeatReply>(&envelope.message)) {
        handle(envelope.from, *reply);
    }
}

Term Elector::next_term() const {
    return (std::max(kept_.term, seen_) / config_.ids_end + 1) * config_.ids_end + config_.id;
}

/// One forged term must not use up all terms; nodes that really are so far apart come closer with
/// each message.
bool Elector::believable(Term term) {
    constexpr Term least_elections = 1024;
    const Term jump = std::max(limits::term_jump, least_elections * config_.ids_end);
    const Term furthest = std::max(kept_.term, seen_) + jump;
    if (term > furthest && term < limits::numbers_end) {
        seen_ = furthest;
    }
    return term <= furthest;
}

void Elector::handle(NodeId from, const VoteRequest& request) {
    if (request.term % config_.ids_end != from) {
        return;
    }
    if (request.term < kept_.term) {
        send(from, VoteReply{kept_.term, request.term, request.pre_vote, false});
        return;
    }
    if (!free_for(from)) {
        return;
    }
    if (!request.pre_vote) {
        agree_to(from, request.term);
    }
    send(from, VoteReply{kept_.term, request.term, request.pre_vote, true});
}

void Elector::handle(NodeId from, const VoteReply& reply) {
    seen_ = std::max(seen_, reply.term);
    const Role asking = reply.pre_vote ? Role::pre_candidate : Role::candidate;
    if (reply.granted && role_ == asking && reply.request_term == asked_term_) {
        nodes_[from] = asked_at_;
        count_votes();
    }
}

void Elector::handle(NodeId from, const Heartbeat& heartbeat) {
    if (heartbeat.term % config_.ids_end != from) {
        return;
    }
    if (heartbeat.term >= kept_.term) {
        if (!free_for(from)) {
            return;
        }
        agree_to(from, heartbeat.term);
        leader_ = from;
    }
    send(from, HeartbeatReply{kept_.term, heartbeat.round});
}

void Elector::handle(NodeId from, const HeartbeatReply& reply) {
    seen_ = std::max(seen_, reply.term);
    if (role_ != Role::leader) {
        return;
    }
    if (reply.term > kept_.term) {
        step_down();  // §5.1: that node can only be led in a later term.
    } else if (reply.term == kept_.term && reply.round <= round_now()) {
        const std::chrono::microseconds sent(static_cast<std::int64_t>(reply.round));
        nodes_[from] = std::max(nodes_[from], led_since_ + sent);
    }
}

// ---- standing and leading

void Elector::stand() {
    leader_ = no_node;
    role_ = Role::follower;
    restart_election_timer();
    if (nodes_.size() >= config_.min_node) {
        // Dissertation §9.6: first ask whether an election could be won, so that a node that was
        // cut off does not disturb the others when it comes back.
        ask_for_votes(next_term(), Role::pre_candidate);
    }
}

void Elector::campaign() {
    agree_to(config_.id, next_term());
    ask_for_votes(kept_.term, Role::candidate);
}

void Elector::ask_for_votes(Term term, Role role) {
    role_ = role;
    asked_term_ = term;
    asked_at_ = now_;
    for (auto& [node, since] : nodes_) {
        since = never;
        send(node, VoteRequest{term, {}, role == Role::pre_candidate});
    }
    count_votes();
}

void Elector::count_votes() {
    if (now_ >= leads_until()) {
        return;
    }
    if (role_ == Role::pre_candidate) {
        campaign();
    } else {
        lead();
    }
}

void Elector::lead() {
    role_ = Role::leader;
    leader_ = config_.id;
    led_since_ = now_;
    send_heartbeats();
}

void Elector::send_heartbeats() {
    heartbeat_at_ = now_ + config_.heartbeat_interval;
    for (const auto& [node, since] : nodes_) {
        send(node, Heartbeat{kept_.term, 0, round_now()});
    }
}

/// Answers bring it back, and so tell to which moment they belong.
std::uint64_t Elector::round_now() const {
    const auto led = std::chrono::duration_cast<std::chrono::microseconds>(now_ - led_since_);
    return static_cast<std::uint64_t>(led.count());
}

void Elector::step_down() {
    role_ = Role::follower;
    leader_ = no_node;
    restart_election_timer();
}

void Elector::send(NodeId to, Message message) {
    out_.messages.push_back({config_.id, to, std::move(message)});
}

Elector::Output Elector::take_output() {
    return std::exchange(out_, {});
}

}  // namespace squall::raft::api
