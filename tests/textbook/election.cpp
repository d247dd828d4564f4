// Terms, votes and changes of role (§5.1, §5.2).
#include "tests/textbook/raft.hpp"

namespace textbook {

bool Raft::is_up_to_date(const Fields& request) const {
    if (has(Bug::longer_log_wins)) {
        return request.last >= journal.last();
    }
    return std::pair(request.last_term, request.last) >=
           std::pair(journal.at(journal.last()).term,
                     has(Bug::ignores_log_length) ? 0 : journal.last());
}

void Raft::restart_timer() {
    election_at_ = after(options_.election_min_ms);
    election_at_ += squall_random(&node_) % (after(options_.election_max_ms) - election_at_ + 1);
}

void Raft::follow() {
    if (has(Bug::fails_pending)) {
        for (const auto& [index, command] : pending_) {
            respond(field(command, "client"), command, R"("type":"error","code":11)");
        }
        pending_.clear();
    }
    if (role_ == Role::leader || has(waits_in_new_term)) {
        restart_timer();
    }
    role_ = Role::follower;
    leader_.clear();
    verified_ = 0;
}

void Raft::observe(long term) {
    if (term > journal.term) {
        journal.set_term(term, has(Bug::keeps_vote) ? journal.vote : "null");
        if (role_ != Role::leader || !has(Bug::stays_leader)) {
            follow();
        }
    }
}

void Raft::campaign(Role role) {
    follow();
    restart_timer();
    role_ = role;
    votes_ = has(Bug::keeps_tally) ? votes_ : 0;
    if (role == Role::candidate) {
        journal.set_term(journal.term + 1, self_);
    }
    for (Peer& peer : peers_) {
        peer.granted = peer.granted && has(Bug::keeps_tally);
        send(peer.name, role == Role::candidate ? dialect_.vote : dialect_.pre_vote, {});
    }
    count_votes();
}

void Raft::count_votes() {
    if (is_majority(votes_)) {
        role_ == Role::candidate ? lead() : campaign(Role::candidate);
    }
}

void Raft::lead() {
    role_ = Role::leader;
    heartbeat_at_ = 0;
    restart_timer();
    request_ends_.clear();
    for (Peer& peer : peers_) {
        peer.next = journal.last() + (has(resends_last) ? 0 : 1);
        peer.match = has(Bug::keeps_match) ? peer.match : 0;
        peer.stride = 1;
    }
    if (has(no_op)) {
        append("");
    }
}

void Raft::on_vote(const Peer& peer, const Fields& request) {
    observe(request.term);
    const bool is_free = journal.vote == "null" ||
                         (journal.vote == peer.name && !has(grants_once)) || has(Bug::votes_twice);
    const bool current = request.term == journal.term || has(Bug::grants_old_candidate);
    const bool granted = current && is_free && is_up_to_date(request);
    if (granted) {
        journal.set_term(journal.term, peer.name);
        restart_timer();
    }
    if (request.term == journal.term || !has(quiet)) {
        send(peer.name, dialect_.voted, {.re = request.id, .ok = boolean(granted)});
    }
}

void Raft::on_voted(Peer& peer, const Fields& response, Role role) {
    observe(response.term);
    // A pre-vote carries the term of the voter, which may lag.
    const bool current = response.term == journal.term || role == Role::pre_candidate;
    if (role_ == role && (current || has(Bug::counts_old_votes)) && response.ok == "true") {
        votes_ += !peer.granted || has(Bug::counts_voter_twice) ? 1 : 0;
        peer.granted = true;
        count_votes();
    }
}

}  // namespace textbook
