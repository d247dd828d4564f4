// Large messages: their announcements, the timeouts that grow with them, and their window.
#include "raft/bulk.hpp"

#include <gtest/gtest.h>

#include "tests/raft/core/host.hpp"

namespace squall::raft::test {
namespace {

/// This size adds four election timeouts of 300 ms.
constexpr std::size_t bulk_size = limits::mib(1);

/// Node 1 leads {1, 2, 3} with the default limits, and replicates to node 2.
Host bulk_leader() {
    Host host(CoreConfig{.id = 1, .voters = {1, 2, 3}});
    host.lead();
    host.acknowledge();
    return host;
}

/// Node 1 follows node 2, and may forward requests.
Host bulk_follower() {
    Host host(config_of());
    Membership members{1, 2, 3};
    members.level = newest_level;
    host.step(2, AppendRequest{1, {}, {{1, 1, EntryKind::configuration, encode(members)}}, 0});
    return host;
}

TEST(Bulk, OnlyALargeAppendIsAnnounced) {
    Host host = bulk_leader();

    EXPECT_TRUE(host.propose("small").second.sent<Heartbeat>().empty());
    const Outputs large = host.propose(std::string(bulk_size, 'v')).second;

    ASSERT_EQ(large.sent<Heartbeat>(2).size(), 1U);
    EXPECT_GE(bulk::announced_bytes(large.sent<Heartbeat>(2).front().round), bulk_size);
    EXPECT_TRUE(std::holds_alternative<Heartbeat>(large.messages.front().message));
}

TEST(Bulk, AFollowerWaitsLongerUntilTheNextMessage) {
    Host host = bulk_follower();
    const Time usual = host.core.next_deadline();

    host.step(2, Heartbeat{1, 0, bulk::announcement(bulk_size)});
    EXPECT_EQ(host.core.next_deadline(), usual + ms(1200));
    host.step(2, Heartbeat{1, 0, (std::uint64_t{1} << 56U) - 1});
    EXPECT_EQ(host.core.next_deadline(), usual + ms(9600));
    host.step(2, Heartbeat{1, 0, 0});
    EXPECT_EQ(host.core.next_deadline(), usual);
}

TEST(Bulk, ALeaderWaitsLongerForItsQuorumButConfirmsNoRead) {
    Host host = bulk_leader();
    ASSERT_TRUE(host.core.read_index(host.now));
    host.settle();

    const Outputs echoed =
        host.step(2, HeartbeatReply{host.core.status().term, bulk::announcement(bulk_size)});

    EXPECT_TRUE(echoed.reads.empty());
    host.advance(ms(1799));
    EXPECT_EQ(host.core.status().role, Role::leader);
    host.advance(ms(1));
    EXPECT_EQ(host.core.status().role, Role::follower);
}

TEST(Bulk, ALargeAppendIsSentAgainOnlyAfterARejection) {
    Host host = bulk_leader();
    const Term term = host.core.status().term;
    host.propose(std::string(bulk_size, 'v'));
    std::vector<AppendRequest> sent;
    for (int i = 0; i < 26; ++i) {
        EXPECT_TRUE(sent.empty()) << i;
        host.advance(ms(50));
        sent = host.step(2, HeartbeatReply{term}).sent<AppendRequest>(2);
    }
    ASSERT_EQ(sent.size(), 1U);
    EXPECT_TRUE(sent.front().entries.empty());
    EXPECT_EQ(sent.front().previous.index, 2U);

    sent = host.step(2, AppendReply{term, false, 2, 0, {0, 2}}).sent<AppendRequest>(2);
    ASSERT_EQ(sent.size(), 1U);
    EXPECT_TRUE(sent.front().entries.empty());
    sent = host.step(2, AppendReply{term, true, 1, 1, {}}).sent<AppendRequest>(2);
    ASSERT_EQ(sent.size(), 1U);
    EXPECT_EQ(sent.front().entries.size(), 1U);
}

TEST(Bulk, TheWindowFollowsTheSpeedOfTheLink) {
    const auto sent_after = [](Duration round_trip) {
        Host host = bulk_leader();
        std::size_t sent = 0;
        for (int i = 0; i < 8; ++i) {
            sent += host.propose(std::string(limits::kib(256), 'v'))
                        .second.sent<AppendRequest>(2)
                        .size();
        }
        EXPECT_EQ(sent, 1U);
        host.advance(round_trip);
        return host.step(2, AppendReply{host.core.status().term, true, 1, 2, {}})
            .sent<AppendRequest>(2)
            .size();
    };

    EXPECT_EQ(sent_after(ms(1)), 7U);
    EXPECT_EQ(sent_after(ms(60)), 3U);
    EXPECT_EQ(sent_after(ms(300)), 2U);
}

TEST(Bulk, TheWindowGrowsDespiteLatencyAndStopsOnceAppendsQueue) {
    const auto windows = [](Duration latency, Duration per_append) {
        Host host = bulk_leader();
        for (int i = 0; i < 32; ++i) {
            static_cast<void>(host.propose(std::string(limits::kib(256), 'v')));
        }
        std::vector<std::size_t> sent{1};
        for (Index last = 2; sent.size() < 5; last += sent.back()) {
            host.now += latency + per_append * static_cast<Duration::rep>(sent.back());
            const AppendReply reply{host.core.status().term, true, last - 1, last, {}};
            sent.push_back(host.step(2, reply).sent<AppendRequest>(2).size());
        }
        return sent;
    };

    EXPECT_EQ(windows(ms(300), {}), (std::vector<std::size_t>{1, 2, 4, 8, 16}));
    EXPECT_EQ(windows({}, ms(200)), (std::vector<std::size_t>{1, 2, 2, 2, 2}));
}

TEST(Bulk, TheTimeoutOfAForwardGrowsWithItsSizeAndBacksOff) {
    Host host = bulk_follower();
    const auto expires_after = [&host] {
        const Time start = host.now;
        EXPECT_TRUE(host.core.forward(host.now, {0, 0, {std::string(bulk_size, 'v')}, {}, {}}));
        EXPECT_EQ(host.settle().sent<HeartbeatReply>(2).size(), 1U);
        while (host.advance(ms(100)).forwards.empty()) {
            host.step(2, Heartbeat{1, 0, 0});
        }
        return host.now - start;
    };

    EXPECT_EQ(expires_after(), ms(300 + 1200));
    EXPECT_EQ(expires_after(), ms(300 + 2400));
}

TEST(Bulk, ALargeChunkIsRepeatedAfterGrowingPauses) {
    Host host(CoreConfig{.id = 1, .voters = {1, 2, 3}, .compaction_margin = 0});
    host.lead();
    host.acknowledge();
    const Term term = host.core.status().term;
    host.core.on_snapshot_taken(
        host.now, {{term, 1}, {}, std::make_shared<const std::string>(bulk_size, 's')}, 0);
    host.settle();
    const auto next_chunk_after = [&] {
        const Time start = host.now;
        do {
            host.advance(ms(50));
        } while (host.step(3, HeartbeatReply{term}).sent<SnapshotChunk>(3).empty() &&
                 host.now - start < ms(5000));
        return host.now - start;
    };

    EXPECT_EQ(next_chunk_after(), ms(50));
    EXPECT_EQ(next_chunk_after(), ms(100 + 300));
    EXPECT_EQ(next_chunk_after(), ms(100 + 600));
}

}  // namespace
}  // namespace squall::raft::test
