#include "tests/textbook/raft.hpp"

namespace textbook {
namespace {

constexpr long batch_max = 16;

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
    if (has(Bug::replays_whole_log)) {
        commit_to(journal.last());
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
    const bool skips = (has(Bug::skips_sync) && role_ == Role::follower) ||
                       (has(Bug::leader_skips_sync) && role_ == Role::leader);
    return !skips || changes_term;
}

/// The node itself counts too.
bool Raft::is_majority(long peers) const {
    return 2 * (peers + 1) > std::ssize(peers_) + 1;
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
        const long surplus = has(Bug::commits_on_minority) ? 1 : 0;
        if (!is_majority(std::ranges::count_if(peers_, stores) + surplus)) {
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
        const auto waiting = pending_.extract(commit_);
        if (has(Bug::responds_by_index) && waiting && waiting.mapped() != command &&
            field(waiting.mapped(), "type") == R"("write")") {
            respond(field(waiting.mapped(), "client"), waiting.mapped(), R"("type":"write_ok")");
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
        if (has(Bug::responds_by_index) || has(Bug::fails_pending)) {
            pending_[journal.last()] = command;
        }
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
    if (has(Bug::clears_vote) && journal.vote != "null") {
        journal.set_term(journal.term, "null");
    }
    const bool matches =
        request.prev <= journal.last() &&
        (journal.at(request.prev).term == request.prev_term || has(Bug::ignores_prev_term));
    if (!matches && !(has(Bug::unchecked_heartbeat) && entries.empty())) {
        if (has(Bug::commits_on_rejection)) {
            commit_to(std::min(request.commit, end));
        }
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
        } else if (has(Bug::appends_duplicates)) {
            journal.put(journal.last() + 1, term, entry);
        }
    }
    verified_ = std::max(verified_, end);
    commit_to(std::min(request.commit, has(Bug::commits_past_request) ? journal.last() : end));
    if (!has(quiet) || request.prev != journal.last()) {
        response.ok = "true";
        response.match = has(Bug::reports_whole_log) ? journal.last() : end;
        response.after_log = journal.last() + 1;
        send(peer.name, dialect_.accepted, response);
    }
}

void Raft::on_appended(Peer& peer, const Fields& response) {
    if (!has(Bug::ignores_response_term)) {
        observe(response.term);
    }
    const bool current = response.term == journal.term || has(Bug::counts_old_acks);
    if (role_ != Role::leader || !current) {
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
