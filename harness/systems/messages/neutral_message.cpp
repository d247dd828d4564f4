#include "harness/systems/messages/neutral_message.hpp"

#include <functional>
#include <variant>

#include "raft/membership.hpp"
#include "raft/settings.hpp"

namespace squall::harness::sim {
namespace {

struct Translation {
    using Kind = checker::rules::Kind;

    checker::rules::Message& to;

    void operator()(const raft::VoteRequest& from) const {
        to.kind = Kind::vote_request;
        to.log = {from.last.term, from.last.index};
        to.pre_vote = from.pre_vote;
        to.transfer = from.transfer;
        to.token = from.term;
    }

    void operator()(const raft::VoteReply& from) const {
        to.kind = Kind::vote_response;
        to.term = from.request_term;
        to.pre_vote = from.pre_vote;
        to.granted = from.granted;
        to.token = from.request_term;
    }

    void operator()(const raft::AppendRequest& from) const {
        to.kind = Kind::append_request;
        to.log = {from.previous.term, from.previous.index};
        to.commit = from.commit;
        to.token = from.previous.index;
    }

    void operator()(const raft::AppendReply& from) const {
        to.kind = Kind::append_response;
        to.granted = from.success;
        to.index = from.success ? std::optional(from.match) : std::nullopt;
        to.token = from.previous;
    }

    void operator()(const raft::Heartbeat& from) const {
        to.kind = Kind::heartbeat;
        to.commit = from.commit;
        to.token = from.round;
    }

    void operator()(const raft::HeartbeatReply& from) const {
        to.kind = Kind::heartbeat_response;
        to.token = from.round;
    }

    void operator()(const raft::SnapshotChunk& from) const {
        to.kind = Kind::snapshot;
        to.log = {from.last.term, from.last.index};
    }

    void operator()(const raft::SnapshotReply& from) const {
        to.kind = Kind::snapshot_response;
        to.granted = from.installed;
        to.index = from.installed ? std::optional(from.match) : std::nullopt;
    }

    void operator()(const raft::TimeoutNow& /*from*/) const { to.kind = Kind::transfer; }

    void operator()(const raft::ReadRequest& from) const {
        to.kind = Kind::read_request;
        to.token = from.nonce;
    }

    void operator()(const raft::ReadReply& from) const {
        to.kind = Kind::read_response;
        to.token = from.nonce;
        to.index = from.index;
    }

    void operator()(const raft::Forward& /*from*/) const { to.kind = Kind::unknown; }

    void operator()(const raft::ForwardReply& /*from*/) const { to.kind = Kind::unknown; }
};

}  // namespace

RollbackGate::Message gate_message(const raft::Envelope& envelope) {
    using Kind = RollbackGate::Message::Kind;
    const auto* request = std::get_if<raft::VoteRequest>(&envelope.message);
    const auto* response = std::get_if<raft::VoteReply>(&envelope.message);
    const bool pre_vote =
        (request != nullptr && request->pre_vote) || (response != nullptr && response->pre_vote);
    RollbackGate::Message message{.from = envelope.from,
                                  .to = envelope.to,
                                  .term = pre_vote ? 0 : raft::term_of(envelope.message)};
    if (const auto* heartbeat = std::get_if<raft::Heartbeat>(&envelope.message)) {
        message.kind = Kind::heartbeat;
        message.commit = heartbeat->commit;
    } else if (std::holds_alternative<raft::HeartbeatReply>(envelope.message)) {
        message.kind = Kind::heartbeat_response;
    }
    return message;
}

std::string_view message_kind(const raft::Message& message) {
    if (const auto* request = std::get_if<raft::VoteRequest>(&message)) {
        return request->pre_vote ? "vote_request pre_vote=true" : "vote_request pre_vote=false";
    }
    if (const auto* vote = std::get_if<raft::VoteReply>(&message)) {
        return !vote->granted   ? "vote_reply granted=false"
               : vote->pre_vote ? "vote_reply granted=true pre_vote=true"
                                : "vote_reply granted=true pre_vote=false";
    }
    if (const auto* append = std::get_if<raft::AppendReply>(&message)) {
        return append->success ? "append_reply success=true" : "append_reply success=false";
    }
    if (const auto* snapshot = std::get_if<raft::SnapshotReply>(&message)) {
        return snapshot->installed ? "snapshot_reply installed=true"
                                   : "snapshot_reply installed=false";
    }
    return raft::name_of(message);
}

void translate(const raft::Envelope& envelope, checker::rules::Message& to) {
    to.from = envelope.from;
    to.to = envelope.to;
    std::visit(
        [&to](const auto& from) {
            to.term = from.term;
            Translation{to}(from);
        },
        envelope.message);
}

checker::rules::Message neutral_message(const raft::Envelope& envelope, bool with_entries) {
    checker::rules::Message message;
    translate(envelope, message);
    if (const auto* append = std::get_if<raft::AppendRequest>(&envelope.message);
        append != nullptr && with_entries) {
        for (const raft::Entry& entry : append->entries) {
            message.entries.push_back({entry.term, std::hash<std::string>{}(entry.data)});
            if (entry.kind == raft::EntryKind::configuration) {
                const auto members =
                    raft::decode_membership(entry.data).value_or(raft::Membership());
                message.entries.back().lease =
                    std::chrono::milliseconds(value_of(members.settings, raft::Setting::lease_ms));
            }
        }
    }
    return message;
}

}  // namespace squall::harness::sim
