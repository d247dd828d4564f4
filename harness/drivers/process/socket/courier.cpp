#include "harness/drivers/process/socket/courier.hpp"

#include <limits>

#include <fmt/format.h>

namespace squall::harness::process {

Courier::Courier(NodeAccess access,
                 const systems::SocketSystem& system,
                 AnswerLog& strays,
                 OnAnswer on_answer,
                 OnRead on_read)
    : access_(std::move(access)),
      system_(system),
      strays_(strays),
      on_answer_(std::move(on_answer)),
      on_read_(std::move(on_read)) {}

Courier::~Courier() {
    for (const auto& [key, line] : connections_) {
        line.connection->close();
    }
}

void Courier::invoke(const Invocation& invocation) {
    const auto entry =
        open_.emplace(invocation.op, Open{Attempts(invocation, access_.nodes), 0, 0, access_.now()})
            .first;
    by_client_[invocation.client] = invocation.op;
    take(invocation.op, entry->second.attempts.start());
}

void Courier::abandon(OpId op) {
    const auto found = open_.find(op);
    if (found == open_.end()) {
        return;
    }
    const ClientId client = found->second.attempts.invocation().client;
    end_read(found->second);
    by_request_.erase(found->second.request);
    by_client_.erase(client);
    open_.erase(found);
    disconnect(client);
}

void Courier::take(OpId op, const Attempts::Step& step) {
    if (const auto* next = std::get_if<Attempts::Send>(&step)) {
        send(op, next->node);
        return;
    }
    const Answer answer = std::get<Answer>(step);
    const ClientId client = open_.at(op).attempts.invocation().client;
    const Duration timeout = open_.at(op).attempts.invocation().timeout;
    const bool late = timeout > Duration{} && access_.now() - open_.at(op).since >= timeout;
    open_.erase(op);
    by_client_.erase(client);
    if (late || answer.outcome == history::Outcome::info) {
        disconnect(client);
    }
    on_answer_(op, answer);
}

void Courier::send(OpId op, NodeId node) {
    Open& open = open_.at(op);
    open.node = node;
    open.request = next_request_++;
    by_request_[open.request] = op;
    if (is_observed(open)) {
        on_read_(NodeObserver::ReadBegan{node, open.request});
    }
    const Invocation& invocation = open.attempts.invocation();
    connection({invocation.client, node}).send(system_.request(open.request, invocation));
}

/// raft-node serves a local read linearizably too, with a read index from its leader.
bool Courier::is_observed(const Open& open) const {
    const auto& function = open.attempts.invocation().request.function;
    return on_read_ && (function == "read" || function == "local-read");
}

void Courier::end_read(const Open& open, const NodeReply* reply) {
    if (is_observed(open)) {
        const bool served = reply != nullptr && reply->status == NodeReply::Status::ok;
        on_read_(NodeObserver::ReadEnded{
            open.node, open.request, served ? std::optional(reply->position.index) : std::nullopt});
    }
}

ClientConnection& Courier::connection(Key key) {
    auto& connection = connections_[key].connection;
    if (!connection) {
        connection = access_.dial(
            key.second,
            {.received = [this, key](const auto& message) { on_received(key, message); },
             .closed = [this, key](bool refused) { on_closed(key, refused); }});
    }
    return *connection;
}

void Courier::on_received(Key key, const systems::FromNode& message) {
    const auto* reply = std::get_if<systems::ClientReply>(&message);
    if (reply == nullptr) {
        strays_.add(
            key.second, AnswerLog::Stray::unasked, fmt::format("its status, to c{}", key.first));
        return;
    }
    const auto found = by_request_.find(reply->request);
    if (found == by_request_.end() || key_of(open_.at(found->second)) != key) {
        note_stray(key, reply->request);
        return;
    }
    const OpId op = found->second;
    connections_.at(key).answered = reply->request;
    by_request_.erase(found);
    end_read(open_.at(op), &reply->reply);
    take(op, open_.at(op).attempts.on_reply(reply->reply));
}

Courier::Key Courier::key_of(const Open& open) {
    return {open.attempts.invocation().client, open.node};
}

/// A client has one request open at most, and leaves the connections on which it gave one up. So
/// whatever else comes has no business there.
void Courier::note_stray(Key key, std::uint64_t request) {
    const auto& [client, node] = key;
    const auto waiting = by_request_.find(request);
    std::string sample = fmt::format("request {}, to c{}", request, client);
    if (waiting != by_request_.end()) {
        const auto [owner, asked] = key_of(open_.at(waiting->second));
        sample += fmt::format(", while c{} waits for it at n{}", owner, asked);
        strays_.add(node, AnswerLog::Stray::elsewhere, sample);
        return;
    }
    const bool again = connections_.at(key).answered == request;
    strays_.add(node, again ? AnswerLog::Stray::again : AnswerLog::Stray::unasked, sample);
}

void Courier::on_closed(Key key, bool refused) {
    connections_.erase(key);
    const auto client = by_client_.find(key.first);
    if (client == by_client_.end()) {
        return;
    }
    const OpId op = client->second;
    Open& open = open_.at(op);
    if (open.node != key.second || by_request_.erase(open.request) == 0) {
        return;  // Its operation waits for somebody else.
    }
    end_read(open);
    take(op, refused ? open.attempts.on_refused() : open.attempts.on_lost());
}

void Courier::disconnect(ClientId client) {
    const auto first = connections_.lower_bound({client, 0});
    const auto last = connections_.upper_bound({client, std::numeric_limits<NodeId>::max()});
    for (auto at = first; at != last; ++at) {
        at->second.connection->close();
    }
    connections_.erase(first, last);
}

}  // namespace squall::harness::process
