#include "tests/textbook/raft.hpp"

namespace textbook {
namespace {

constexpr long batch_max = 16;

Text boolean(bool value) {
    return value ? "true" : "false";
}

}  // namespace

std::size_t Raft::start(Text self, Text node_ids, Text file) {
    self_ = self;
    const auto names = elements(node_ids);
    for (const Text name : names) {
        if (name != self) {
            peers_.push_back({std::string(name)});
        }
    }
    const std::size_t size = journal.recover(file);
    if (has(Bug::forgets_vote)) {
        journal.vote = "null";
    } else if (has(Bug::forgets_term)) {
        journal.term = journal.at(journal.last()).term;
    }
    if (has(sentinel) && journal.last() == 0) {
        append("");
    }
    restart_timer();
    if (has(first_node_leads) && size == 0 && self == names.at(0)) {
        // This record keeps a later incarnation from leading term 0 again.
        journal.set_term(0, self);
        lead();
    }
    return size;
}

void Raft::receive(Text source, Text body) {
    const auto peer = std::ranges::find(peers_, source, &Peer::name);
    std::optional<Fields> message;
    const auto is = [&](Text format) {
        message = parse(dialect_, format, body);
        return message.has_value();
    };
    if (peer == peers_.end()) {
        const bool forwarded = !field(body, "client").empty();
        std::string command(body.substr(0, body.size() - 1));
        on_command(forwarded ? body : command.append(R"(,"client":)").append(source).append("}"),
                   forwarded);
    } else if (is(dialect_.append)) {
        on_append(*peer, *message);
    } else if (is(dialect_.accepted) || is(dialect_.rejected)) {
        on_appended(*peer, *message);
    } else if (is(dialect_.vote)) {
        on_vote(*peer, *message);
    } else if (is(dialect_.voted)) {
        on_voted(*peer, *message, Role::candidate);
    } else if (is(dialect_.pre_vote)) {
        const bool granted = message->term >= journal.term && is_up_to_date(*message);
        send(source, dialect_.pre_voted, {.ok = boolean(granted)});
    } else if (is(dialect_.pre_voted)) {
        on_voted(*peer, *message, Role::pre_candidate);
    } else if (is(dialect_.committed)) {
        observe(message->term);
        commit_to(std::min(message->commit, message->term == journal.term ? verified_ : 0));
    } else if (is(dialect_.forward) && !field(message->op, "client").empty()) {
        on_command(message->op, true);
    } else {
        abort();
    }
}

std::uint64_t Raft::tick() {
    if (node_.now >= election_at_) {
        if (role_ != Role::leader) {
            campaign(dialect_.pre_vote.empty() ? Role::candidate : Role::pre_candidate);
        } else if (has(resigns) && !peers_.empty()) {
            follow();
        }
    }
    if (role_ != Role::leader) {
        return election_at_;
    }
    advance_commit();
    if (node_.now >= heartbeat_at_) {
        heartbeat_at_ = after(options_.heartbeat_ms);
        for (Peer& peer : peers_) {
            replicate(peer);
        }
    }
    return heartbeat_at_;
}

void Raft::respond(Text client, Text request, Text members) {
    std::string body = "{";
    body.append(members).append(R"(,"in_reply_to":)").append(field(request, "msg_id"));
    emit(self_, client, body + '}');
}

bool Raft::must_sync() const {
    const bool changes_term = journal.unwritten.find(" [0,") != std::string::npos;
    return !has(Bug::skips_sync) || role_ != Role::follower || changes_term;
}

/// The node itself counts too.
bool Raft::is_majority(long peers) const {
    return 2 * (peers + 1) > std::ssize(peers_) + 1;
}

bool Raft::is_up_to_date(const Fields& request) const {
    if (has(Bug::longer_log_wins)) {
        return request.last >= journal.last();
    }
    return std::pair(request.last_term, request.last) >=
           std::pair(journal.at(journal.last()).term,
                     has(Bug::ignores_log_length) ? 0 : journal.last());
}

bool Raft::responds_early(Text command) const {
    return has(Bug::responds_early) && field(command, "type") == R"("write")";
}

std::uint64_t Raft::after(long ms) const {
    return node_.now + static_cast<std::uint64_t>(ms) * 1'000'000;
}

void Raft::emit(Text source, Text destination, Text body) {
    outbox.append(R"({"src":)").append(source).append(R"(,"dest":)").append(destination);
    outbox.append(R"(,"body":)").append(body).append("}\n");
}

void Raft::send(Text destination, Text format, Fields fields, Text source) {
    fields.id = ++message_id_;
    fields.term = journal.term;
    fields.last = journal.last();
    fields.last_term = journal.at(journal.last()).term;
    fields.commit = commit_;
    fields.self = self_;
    fields.leader = leader_;
    emit(source.empty() ? self_ : source, destination, render(dialect_, format, fields));
}

void Raft::restart_timer() {
    election_at_ = after(options_.election_min_ms);
    election_at_ += squall_random(&node_) % (after(options_.election_max_ms) - election_at_ + 1);
}

void Raft::follow() {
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
        follow();
    }
}

void Raft::campaign(Role role) {
    follow();
    restart_timer();
    role_ = role;
    votes_ = 0;
    if (role == Role::candidate) {
        journal.set_term(journal.term + 1, self_);
    }
    for (Peer& peer : peers_) {
        peer.granted = false;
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

void Raft::append(Text command) {
    const std::string packed = pack(dialect_, command);
    const Fields entry{.term = journal.term,
                       .id = number(field(command, "msg_id")),
                       .last = journal.last() + 1,
                       .self = self_,
                       .op = packed,
                       .client = field(command, "client"),
                       .key = field(command, "key")};
    journal.put(entry.last, entry.term, render(dialect_, dialect_.entry, entry));
}

void Raft::replicate(Peer& peer) {
    const long prev = std::min(peer.next - 1, journal.last());
    const long end = std::min(journal.last(), prev + batch_max);
    std::string entries = "[";
    for (long index = prev + 1; index <= end; ++index) {
        entries.append(index > prev + 1 ? "," : "").append(journal.at(index).text);
    }
    entries += ']';
    send(peer.name,
         dialect_.append,
         {.prev = prev,
          .prev_term = journal.at(prev).term,
          .entries = end == prev && has(null_entries) ? Text() : entries});
    request_ends_[message_id_] = end;
    if (has(pipelines)) {
        peer.next = end + 1;
    }
}

void Raft::advance_commit() {
    for (long index = journal.last(); index > commit_; --index) {
        // §5.4.2: replicas are counted only for entries of the current term.
        if (journal.at(index).term != journal.term && !has(Bug::commits_old_term)) {
            return;
        }
        const auto stores = [&](const Peer& peer) { return peer.match >= index; };
        if (!is_majority(std::ranges::count_if(peers_, stores))) {
            continue;
        }
        commit_to(index);
        if (!dialect_.committed.empty()) {
            for (const Peer& peer : peers_) {
                send(peer.name, dialect_.committed, {});
            }
        }
    }
}

void Raft::commit_to(long index) {
    while (commit_ < std::min(index, journal.last())) {
        const Journal::Entry& entry = journal.at(++commit_);
        const std::string command =
            unpack(dialect_, parse(dialect_, dialect_.entry, entry.text).value().op);
        const std::string result = store_.execute(command);
        if (role_ == Role::leader && entry.term == journal.term && !result.empty() &&
            !responds_early(command)) {
            respond(field(command, "client"), command, result);
        }
    }
}

void Raft::on_command(Text command, bool forwarded) {
    const Text client = field(command, "client");
    if (role_ == Role::leader && has(Bug::reads_locally) && field(command, "type") == R"("read")") {
        if (const std::string result = store_.execute(command); !result.empty()) {
            respond(client, command, result);
        }
    } else if (role_ == Role::leader) {
        append(command);
        if (responds_early(command)) {
            respond(client, command, R"("type":"write_ok")");
        }
        heartbeat_at_ = has(eager) ? 0 : heartbeat_at_;
    } else if (forwarded) {
        // A refusal could be wrong, because a duplicate of this request may have been appended.
    } else if (leader_.empty() || dialect_.forward.empty()) {
        respond(client, command, R"("type":"error","code":11)");
    } else {
        send(leader_,
             dialect_.forward,
             {.op = command, .client = client},
             has(forwards_as_client) ? client : "");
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

void Raft::on_append(const Peer& peer, const Fields& request) {
    observe(request.term);
    const auto entries = elements(request.entries);
    const long end = request.prev + std::ssize(entries);
    const Text rejected = dialect_.rejected.empty() ? dialect_.accepted : dialect_.rejected;
    Fields response{
        .re = request.id, .prev = request.prev, .after_request = end + 1, .ok = "false"};
    if (request.term < journal.term && !has(Bug::accepts_old_leader)) {
        return send(peer.name, rejected, response);
    }
    role_ = Role::follower;
    leader_ = peer.name;
    restart_timer();
    if (has(adopts_leader)) {
        journal.vote = peer.name;
    }
    const bool matches =
        request.prev <= journal.last() &&
        (journal.at(request.prev).term == request.prev_term || has(Bug::ignores_prev_term));
    if (!matches && !(has(Bug::unchecked_heartbeat) && entries.empty())) {
        response.conflict = std::min(request.prev, journal.last() + 1);
        response.after_log = 1;
        return send(peer.name, rejected, response);
    }
    long index = request.prev;
    for (const Text entry : entries) {
        const long term = parse(dialect_, dialect_.entry, entry).value().term;
        ++index;
        if (index > journal.last() ||
            (journal.at(index).term != term && !has(Bug::keeps_conflicts)) ||
            has(Bug::always_truncates)) {
            journal.put(index, term, entry);
        }
    }
    verified_ = std::max(verified_, end);
    commit_to(std::min(request.commit, has(Bug::commits_past_request) ? journal.last() : end));
    if (!has(quiet) || request.prev != journal.last()) {
        response.ok = "true";
        response.match = end;
        response.after_log = journal.last() + 1;
        send(peer.name, dialect_.accepted, response);
    }
}

void Raft::on_appended(Peer& peer, const Fields& response) {
    if (!has(Bug::ignores_response_term)) {
        observe(response.term);
    }
    if (role_ != Role::leader || response.term != journal.term) {
        return;
    }
    restart_timer();
    const auto request = request_ends_.extract(response.re);
    const long before = peer.next;
    if (response.ok == "true") {
        const long end =
            request ? request.mapped() : std::max(response.match, response.after_request - 1);
        const bool advanced = end > peer.match;
        peer.match = has(Bug::matches_own_log) ? journal.last() : std::max(peer.match, end);
        peer.next = std::max(peer.next, end + 1);
        peer.stride = 1;
        if (advanced && journal.last() - peer.next >= batch_max) {
            replicate(peer);
        }
        return;
    }
    if (has(Bug::never_steps_back)) {
        return;
    }
    // Only `minimal` ever sends the sentinel.
    const long lowest = std::max(peer.match, has(sentinel) && !has(resends_last) ? 1L : 0L) + 1;
    peer.next = std::max(lowest, response.conflict > 0 ? response.conflict : before - peer.stride);
    peer.stride = std::min(2 * peer.stride, journal.last() + 1);
    // A pipeline gets a rejection for each request in flight, so it waits for the next round.
    if (peer.next < before && !has(pipelines)) {
        replicate(peer);
    }
}

}  // namespace textbook
