#include "harness/drivers/sim/extra/input_rules.hpp"

#include <algorithm>
#include <exception>

#include <fmt/format.h>

#include "harness/drivers/sim/extra/wire_drill.hpp"
#include "raft/membership.hpp"

namespace squall::harness::sim {

namespace {

[[nodiscard]] std::string defect_words(const InvalidMessage& message) {
    return fmt::format("a {} with {}", raft::name_of(message.envelope.message), message.defect);
}

}  // namespace

void InputRules::sent(const raft::Envelope& envelope, const ObservedNode& sender) {
    constexpr std::uint64_t first = 2;
    constexpr std::uint64_t one_in = 32;
    const std::uint64_t number = counts_.at(envelope.message.index())++;
    if (number >= first && number % one_in != 0) {
        return;
    }
    findings_.seen();
    try {
        drill_wire(envelope, draws_, sender, findings_);
    } catch (const std::exception& error) {
        findings_.violation(sender,
                            "decoder-crash",
                            "threw an exception on a damaged message",
                            fmt::format("{}: {}", raft::name_of(envelope.message), error.what()));
    }
}

std::optional<InvalidMessage> InputRules::derive(const raft::Envelope& genuine,
                                                 const raft::Status& receiver,
                                                 const raft::Membership& members,
                                                 raft::DiskId disk) {
    if (genuine.to == receiver.id && members.voters.empty() && receiver.last == 0 &&
        is_leader_request(genuine.message)) {
        const raft::VoteRequest request{receiver.term + 1, {}, false, true};
        const bool reserved = draws_.percent(30);
        return InvalidMessage{{reserved ? raft::joining_mark : genuine.from,
                               genuine.to,
                               request,
                               reserved ? disk : 0},
                              reserved ? "the reserved id as its sender"
                                       : "no sign that it is meant for a new server",
                              nullptr};
    }
    if (genuine.to != receiver.id || raft::term_of(genuine.message) != receiver.term ||
        (genuine.disk != 0 && genuine.disk != disk)) {
        return std::nullopt;
    }
    if (std::holds_alternative<raft::Heartbeat>(genuine.message) &&
        receiver.leader == genuine.from && draws_.percent(20)) {
        // A newcomer ignores vote requests that do not name its disk, before it looks at them.
        return invalid_request({genuine.from, genuine.to, genuine.message, disk}, receiver, draws_);
    }
    if (std::holds_alternative<raft::HeartbeatReply>(genuine.message) &&
        receiver.role == raft::Role::leader &&
        std::ranges::count(members.voters, genuine.from) > 0 && draws_.percent(3)) {
        return invalid_response(genuine, receiver, draws_);
    }
    return std::nullopt;
}

void InputRules::crashed_on(const InvalidMessage& message, const ObservedNode& receiver) {
    findings_.violation(
        receiver, "invalid-message-crash", "crashed on an invalid message", defect_words(message));
}

void InputRules::delivered(const InvalidMessage& message,
                           const raft::Status& before,
                           const raft::Status& after,
                           const raft::replica::Output& output,
                           const ObservedNode& receiver) {
    bool acknowledged = false;
    for (const raft::Envelope& sent : output.messages) {
        if (const auto* reply = std::get_if<raft::AppendReply>(&sent.message);
            reply != nullptr && !reply->success) {
            findings_.deviation("a node rejects an invalid append instead of ignoring it");
        } else if (response_term(sent.message) != 0 && !rejects_snapshot(sent.message)) {
            acknowledged = true;
        }
    }
    const bool unchanged = after.term == before.term && after.leader == before.leader &&
                           after.last == before.last && after.commit == before.commit &&
                           after.snapshot == before.snapshot;
    if (acknowledged || !unchanged) {
        findings_.violation(
            receiver, "invalid-message", "acted on an invalid message", defect_words(message));
    } else if (message.counter != nullptr &&
               after.refusals.*message.counter <= before.refusals.*message.counter) {
        findings_.deviation("a node does not count an invalid message as refused");
    }
}

}  // namespace squall::harness::sim
