#include "harness/drivers/sim/extra/invalid_messages.hpp"

#include <array>
#include <numeric>
#include <utility>

#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/membership.hpp"
#include "raft/server/server.hpp"

namespace squall::harness::sim {

namespace {

template <typename Value>
struct Defect {
    const char* name;
    void (*apply)(Value&);
};

[[nodiscard]] std::vector<raft::NodeId> too_many_ids(raft::NodeId first) {
    std::vector<raft::NodeId> ids(raft::max_members + 2 - first);
    std::iota(ids.begin(), ids.end(), first);
    return ids;
}

using raft::AppendRequest;
using raft::Membership;
using raft::SnapshotChunk;
using raft::limits::numbers_end;

constexpr std::array<Defect<AppendRequest>, 6> append_defects{{
    {"a gap between entries", [](AppendRequest& m) { ++m.entries.back().index; }},
    {"decreasing terms", [](AppendRequest& m) { --m.entries.back().term; }},
    {"an entry of a later term", [](AppendRequest& m) { ++m.entries.back().term; }},
    {"a previous entry of a later term",
     [](AppendRequest& m) {
         m.entries.clear();
         ++m.previous.term;
     }},
    {"an index that overflows",
     [](AppendRequest& m) {
         m.entries = {{m.term, 0}};
         m.previous.index = UINT64_MAX;
     }},
    {"an index beyond the limit",
     [](AppendRequest& m) {
         m.entries = {{m.term, numbers_end}};
         m.previous.index = numbers_end - 1;
     }},
}};

constexpr std::array<Defect<SnapshotChunk>, 9> chunk_defects{{
    {"a snapshot of index 0", [](SnapshotChunk& m) { m.last.index = 0; }},
    {"a snapshot beyond the limit of indices",
     [](SnapshotChunk& m) { m.last.index = numbers_end; }},
    {"a snapshot of a later term", [](SnapshotChunk& m) { ++m.last.term; }},
    {"a snapshot without voters", [](SnapshotChunk& m) { m.members = Membership(); }},
    {"a snapshot with voter 0",
     [](SnapshotChunk& m) {
         m.members = {0, 1};
     }},
    {"a snapshot with too many voters",
     [](SnapshotChunk& m) { m.members = Membership(too_many_ids(1)); }},
    {"an oversized snapshot",
     [](SnapshotChunk& m) { m.total = raft::limits::streamed_snapshot_bytes + 1; }},
    {"a chunk that starts after the end", [](SnapshotChunk& m) { m.offset = m.total + 1; }},
    {"a chunk that ends after the end", [](SnapshotChunk& m) { m.offset = 1; }},
}};

/// Of the bytes of docs/internals/state-machine.md, before their checksum is computed.
constexpr std::array<Defect<std::string>, 5> state_defects{{
    {"a snapshot with another magic number", [](std::string& bytes) { ++bytes[0]; }},
    {"a snapshot of an unknown version", [](std::string& bytes) { bytes[4] = 100; }},
    {"a snapshot of another entry", [](std::string& bytes) { ++bytes[5]; }},
    {"a snapshot with trailing bytes", [](std::string& bytes) { bytes += 'x'; }},
    {"a truncated snapshot", [](std::string& bytes) { bytes.pop_back(); }},
}};

constexpr std::array<void (*)(Membership&), 14> configuration_defects{
    [](Membership& m) { m.voters.clear(); },
    [](Membership& m) {
        m.voters = {2, 1};
    },
    [](Membership& m) {
        m.voters = {1, 1};
    },
    [](Membership& m) {
        m.voters = {0, 1};
    },
    [](Membership& m) { m.voters = too_many_ids(1); },
    [](Membership& m) { m.learners = too_many_ids(4); },
    [](Membership& m) { m.leaving = {4}; },
    [](Membership& m) { m.level = 0; },
    [](Membership& m) { m.addresses[1].assign(raft::max_address_bytes + 1, 'x'); },
    [](Membership& m) { m.disks[1] = 0; },
    [](Membership& m) { m.priorities[1] = 0; },
    [](Membership& m) { m.settings[raft::Setting::heartbeat_ms] = 1; },
    [](Membership& m) { m.settings[raft::Setting::clock_drift_permille] = 1001; },
    [](Membership& m) { m.settings[static_cast<raft::Setting>(200)] = 1; },
};

[[nodiscard]] InvalidMessage with_invalid_envelope(raft::Envelope envelope, Draws& draws) {
    const auto set_term = [&envelope](raft::Term term) {
        std::visit([term](auto& message) { message.term = term; }, envelope.message);
    };
    switch (draws.between(0, 4)) {
        case 0:
            ++envelope.to;
            return {envelope, "another receiver", &raft::Refusals::misaddressed};
        case 1:
            envelope.from = envelope.to;
            return {envelope, "itself as the sender", &raft::Refusals::misaddressed};
        case 2:
            envelope.from = raft::no_node;
            return {envelope, "no sender", &raft::Refusals::misaddressed};
        case 3:
            set_term(numbers_end);
            return {envelope, "a term beyond the limit", &raft::Refusals::bad_term};
        default:
            envelope.message = raft::VoteRequest{
                raft::term_of(envelope.message) + raft::limits::term_jump + 1, {}};
            return {envelope, "a term that is too far ahead", &raft::Refusals::bad_term};
    }
}

[[nodiscard]] InvalidMessage with_invalid_snapshot(raft::Envelope envelope,
                                                   const raft::Status& follower,
                                                   Draws& draws) {
    constexpr std::size_t last_offset = 5;
    SnapshotChunk chunk{follower.term,
                        {follower.term, follower.last + 1},
                        {1, 2, 3},
                        0,
                        0,
                        raft::server::KeyValueState(1).encode()};
    std::string last;
    raft::put(last, chunk.last.term);
    raft::put(last, chunk.last.index);
    chunk.data.replace(last_offset, last.size(), last)
        .resize(chunk.data.size() - sizeof(std::uint32_t));
    const bool usable = draws.percent(55);
    const bool checksum = !usable && draws.percent(25);
    const char* defect = "a snapshot with a wrong checksum";
    if (!usable && !checksum) {
        const Defect<std::string> chosen = draws.one_of(state_defects);
        chosen.apply(chunk.data);
        defect = chosen.name;
    }
    raft::put(chunk.data, raft::crc32c(chunk.data) + (checksum ? 1U : 0U));
    chunk.data.resize(checksum && draws.percent(30) ? 2 : chunk.data.size());
    chunk.total = chunk.data.size();
    if (usable) {
        const Defect<SnapshotChunk> chosen = draws.one_of(chunk_defects);
        chosen.apply(chunk);
        defect = chosen.name;
    }
    envelope.message = std::move(chunk);
    return {std::move(envelope),
            defect,
            usable ? &raft::Refusals::bad_content : &raft::Refusals::unusable_snapshots};
}

[[nodiscard]] InvalidMessage with_contradiction(raft::Envelope envelope,
                                                const raft::Status& follower,
                                                Draws& draws) {
    const raft::Term term = follower.term;
    const std::uint64_t kind = draws.between(0, follower.commit > follower.base ? 4 : 2);
    if (kind >= 3) {
        // No entry has term 0.
        envelope.message = kind == 3 ? AppendRequest{term, {0, follower.commit}, {}, 0}
                                     : AppendRequest{term, {}, {}, 0};
        auto& entries = std::get<AppendRequest>(envelope.message).entries;
        for (raft::Index index = 1; kind == 4 && index <= follower.commit; ++index) {
            entries.push_back({0, index});
        }
        return {std::move(envelope),
                "another term for a committed entry",
                &raft::Refusals::contradictory};
    }
    envelope.from = raft::max_members + 1;
    const raft::LogId next{term, follower.last + 1};
    if (kind == 0) {
        envelope.message = raft::Heartbeat{term, follower.last, 0};
    } else if (kind == 1) {
        envelope.message = AppendRequest{term, {}, {}, 0};
    } else {
        envelope.message = SnapshotChunk{term, next, {1}, 0, 2, "x"};
    }
    return {std::move(envelope), "a second leader of the term", &raft::Refusals::contradictory};
}

[[nodiscard]] std::string invalid_configuration(Draws& draws) {
    Membership members{1, 2, 3};
    members.level = raft::newest_level;
    if (draws.percent(10)) {
        return encode(members) + 'x';
    }
    draws.one_of(configuration_defects)(members);
    return encode(members);
}

}  // namespace

InvalidMessage invalid_request(const raft::Envelope& heartbeat,
                               const raft::Status& follower,
                               Draws& draws) {
    const std::uint64_t kind = draws.between(0, 9);
    if (kind == 0) {
        return with_invalid_envelope(heartbeat, draws);
    }
    if (kind == 1) {
        return with_contradiction(heartbeat, follower, draws);
    }
    if (kind <= 5) {
        return with_invalid_snapshot(heartbeat, follower, draws);
    }
    const raft::Term term = follower.term;
    AppendRequest append{
        term, {term, follower.last}, {{term, follower.last + 1}, {term, follower.last + 2}}, 0};
    const char* defect = "an impossible configuration";
    if (kind <= 7) {
        const Defect<AppendRequest> chosen = draws.one_of(append_defects);
        chosen.apply(append);
        defect = chosen.name;
    } else {
        append.entries.back().kind = raft::EntryKind::configuration;
        append.entries.back().data = invalid_configuration(draws);
    }
    return {{heartbeat.from, heartbeat.to, std::move(append), heartbeat.disk}, defect};
}

InvalidMessage invalid_response(const raft::Envelope& response,
                                const raft::Status& leader,
                                Draws& draws) {
    raft::Envelope envelope = response;
    if (draws.percent(20)) {
        return with_invalid_envelope(envelope, draws);
    }
    if (draws.percent(50)) {
        envelope.message = raft::AppendReply{leader.term, true, leader.last, leader.last + 1, {}};
    } else {
        envelope.message = raft::SnapshotReply{leader.term, {}, 0, true, leader.last + 1};
    }
    return {std::move(envelope), "an acknowledgement beyond the leader's log"};
}

}  // namespace squall::harness::sim
