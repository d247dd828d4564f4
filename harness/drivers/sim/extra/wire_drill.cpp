#include "harness/drivers/sim/extra/wire_drill.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "raft/frame.hpp"
#include "raft/membership.hpp"

namespace squall::harness::sim {

namespace {

struct StreamResult {
    std::vector<std::string> payloads;
    bool error = false;
    std::size_t waiting = 0;
};

[[nodiscard]] StreamResult read_in_pieces(std::string_view stream,
                                          std::size_t max_payload,
                                          Draws& draws) {
    StreamResult result;
    raft::FrameReader reader(max_payload);
    while (!stream.empty()) {
        const std::size_t piece = draws.between(
            1, draws.percent(50) ? std::min<std::size_t>(stream.size(), 9) : stream.size());
        reader.feed(stream.substr(0, piece));
        stream.remove_prefix(piece);
        for (auto payload = reader.next(); payload && result.payloads.size() < 3;
             payload = reader.next()) {
            result.payloads.emplace_back(*payload);
        }
    }
    result.error = reader.error() != raft::FrameReader::Error::none;
    result.waiting = reader.waiting_bytes();
    return result;
}

void drill_frames(const std::string& payload,
                  Draws& draws,
                  const ObservedNode& node,
                  Findings& findings) {
    std::string stream;
    raft::append_frame(stream, payload);
    const std::size_t first_end = stream.size();
    raft::append_frame(stream, payload);
    const StreamResult whole = read_in_pieces(stream, payload.size(), draws);
    if (whole.error || whole.waiting != 0 || whole.payloads != std::vector{payload, payload}) {
        findings.violation(node, "frame-intact", "did not read two intact frames");
    }
    const std::size_t at =
        draws.between(0, (draws.percent(50) ? raft::frame_header_bytes : first_end) - 1);
    stream.at(at) = static_cast<char>(stream.at(at) ^ (1 << draws.between(0, 7)));
    const StreamResult damaged = read_in_pieces(stream, payload.size(), draws);
    if (!damaged.error || !damaged.payloads.empty()) {
        findings.violation(node,
                           "frame-damaged",
                           "did not reject a damaged frame",
                           fmt::format("a flipped bit at offset {}", at));
    }
}

/// Returns a message like `message` with a value that its type does not have, if there is one.
[[nodiscard]] std::optional<raft::Message> with_unknown_value(raft::Message message, Draws& draws) {
    if (auto* append = std::get_if<raft::AppendRequest>(&message);
        append != nullptr && !append->entries.empty()) {
        append->entries.front().kind = static_cast<raft::EntryKind>(200);
    } else if (auto* reply = std::get_if<raft::ForwardReply>(&message)) {
        reply->outcome = raft::ForwardOutcome::lost;
    } else if (auto* forward = std::get_if<raft::Forward>(&message)) {
        forward->changes.push_back(
            {1, static_cast<raft::MemberChange::To>(draws.percent(50) ? 0 : 200)});
    } else {
        return std::nullopt;
    }
    return message;
}

[[nodiscard]] raft::Message with_most_voters(raft::SnapshotChunk chunk) {
    raft::Membership members;
    members.voters.resize(raft::max_members);
    std::iota(members.voters.begin(), members.voters.end(), 1);
    members.level = chunk.members->level;
    chunk.members = std::move(members);
    return chunk;
}

}  // namespace

void drill_wire(const raft::Envelope& sent,
                Draws& draws,
                const ObservedNode& node,
                Findings& findings) {
    const std::string bytes = raft::encode(sent);
    const auto decodes = [&sent](std::string_view some) {
        return raft::decode(some, sent.from, sent.to).has_value();
    };
    const char* const name = raft::name_of(sent.message);
    if (bytes.empty() ||
        decodes(std::string_view(bytes).substr(0, draws.between(0, bytes.size() - 1)))) {
        findings.violation(node, "message-truncated", "accepted a truncated message", name);
        return;
    }
    if (decodes(bytes + 'x')) {
        findings.deviation("a node accepts a message with trailing bytes");
    }
    if (const auto unknown = with_unknown_value(sent.message, draws);
        unknown && decodes(raft::encode(*unknown))) {
        findings.violation(node, "message-value", "accepted a message with an unknown value", name);
    }
    if (std::holds_alternative<raft::SnapshotChunk>(sent.message) &&
        !decodes(raft::encode(with_most_voters(std::get<raft::SnapshotChunk>(sent.message))))) {
        findings.violation(
            node, "message-members", "rejected a snapshot with the largest number of voters");
    }
    // Any result will do, as long as it neither crashes nor believes an absurd length.
    std::string changed = bytes;
    changed[draws.between(0, bytes.size() - 1)] = static_cast<char>(draws.between(128, 255));
    static_cast<void>(decodes(changed));
    drill_frames(bytes, draws, node, findings);
}

}  // namespace squall::harness::sim
