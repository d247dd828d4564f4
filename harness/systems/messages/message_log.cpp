#include "harness/systems/messages/message_log.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "harness/run/server_ids.hpp"
#include "harness/support/overloaded.hpp"

namespace squall::harness::sim {
namespace {

void describe(const raft::Message& said, NodeMessage& message) {
    message.name = raft::name_of(said);
    message.term = raft::term_of(said);
    std::visit(
        Overloaded{[&](const raft::VoteRequest& vote) {
                       message.index = vote.last.index;
                       message.pre_vote = vote.pre_vote;
                       message.token = vote.term;
                   },
                   [&](const raft::VoteReply& vote) {
                       message.token = message.term = vote.request_term;
                       message.agreed = vote.granted;
                       message.pre_vote = vote.pre_vote;
                   },
                   [&](const raft::AppendRequest& append) {
                       message.token = message.index = append.previous.index;
                       message.entries = append.entries.size();
                       message.commit = append.commit;
                   },
                   [&](const raft::AppendReply& append) {
                       message.index = append.success ? append.match : append.previous;
                       message.agreed = append.success;
                       message.token = append.previous;
                   },
                   [&](const raft::Heartbeat& heartbeat) {
                       message.commit = message.index = heartbeat.commit;
                       message.token = heartbeat.round;
                   },
                   [&](const raft::HeartbeatReply& reply) { message.token = reply.round; },
                   [&](const raft::SnapshotChunk& chunk) { message.index = chunk.last.index; },
                   [&](const raft::SnapshotReply& reply) {
                       message.index = reply.last.index;
                       message.agreed = reply.installed;
                   },
                   [](const raft::TimeoutNow&) {},
                   [](const raft::ReadRequest&) {},
                   [&](const raft::ReadReply& reply) { message.index = reply.index; },
                   [](const raft::Forward&) {},
                   [&](const raft::ForwardReply& reply) { message.index = reply.first.index; }},
        said);
}

const char* word_of(NodeReply::Status status) {
    switch (status) {
        case NodeReply::Status::ok:
            return "";
        case NodeReply::Status::not_leader:
            return "not-leader";
        case NodeReply::Status::unknown:
            return "unknown";
        case NodeReply::Status::overloaded:
            return "overloaded";
        case NodeReply::Status::session_expired:
            return "session-expired";
        case NodeReply::Status::malformed:
            return "malformed";
        case NodeReply::Status::refused:
            break;
    }
    return "refused";
}

}  // namespace

MessageLog::Id MessageLog::add(history::Time now, NodeMessage&& message) {
    message.sent = now;
    message.received = now;
    if (count_ < messages_max) {
        // Only the pages that are used cost anything, and growing would touch them twice.
        messages_.reserve(messages_max);
        messages_.push_back(std::move(message));
    } else {
        messages_[count_ % messages_max] = std::move(message);
    }
    return ++count_;
}

MessageLog::Id MessageLog::sent(history::Time now,
                                const raft::Envelope& envelope,
                                Fate fate,
                                bool copy) {
    if (!keep_) {
        return 0;
    }
    NodeMessage message;
    message.fate = fate;
    message.from = node_of(envelope.from);
    message.to = node_of(envelope.to);
    message.copy = copy;
    describe(envelope.message, message);
    return add(now, std::move(message));
}

MessageLog::Id MessageLog::asked(history::Time now,
                                 history::ClientId client,
                                 history::NodeId node) {
    if (!keep_) {
        return 0;
    }
    NodeMessage message;
    message.to = node;
    message.client = client;
    message.name = "request";
    return add(now, std::move(message));
}

MessageLog::Id MessageLog::answered(history::Time now,
                                    history::ClientId client,
                                    history::NodeId node,
                                    const NodeReply& reply) {
    if (!keep_) {
        return 0;
    }
    NodeMessage message;
    message.from = node;
    message.client = client;
    message.name = "reply";
    message.term = reply.position.term;
    message.index = reply.position.index;
    message.agreed = reply.status == NodeReply::Status::ok;
    message.word = reply.error.empty() ? word_of(reply.status) : reply.error;
    return add(now, std::move(message));
}

void MessageLog::ended(history::Time now, Id id, Fate fate) {
    if (id == 0 || id + messages_.size() <= count_) {
        return;  // Not kept, or forgotten since.
    }
    NodeMessage& message = messages_[(id - 1) % messages_max];
    message.received = now;
    message.fate = fate;
}

void MessageLog::mark_unread(history::NodeId node, history::Time last_read) {
    for (NodeMessage& message : messages_) {
        if (message.to == node && message.fate == Fate::arrived && message.received > last_read) {
            message.fate = Fate::nobody;
        }
    }
}

std::vector<NodeMessage> MessageLog::take() {
    if (count_ > messages_max) {
        std::ranges::rotate(messages_,
                            messages_.begin() + static_cast<std::ptrdiff_t>(count_ % messages_max));
    }
    return std::exchange(messages_, {});
}

}  // namespace squall::harness::sim
