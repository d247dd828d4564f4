// Dissertation §6.4.1: reads without a round of heartbeats.
#include <gtest/gtest.h>

#include "raft/settings.hpp"
#include "tests/raft/core/host.hpp"

namespace squall::raft::test {
namespace {

constexpr std::uint64_t lease_ms = 300;

/// Node 1 leads {1, 2, 3}, which have agreed on leases; no heartbeat is confirmed since.
Host leader_with_leases() {
    Host host(config_of());
    host.lead();
    host.acknowledge();
    const Term term = host.core.status().term;
    host.step(2, HeartbeatReply{term, 0});
    host.step(3, HeartbeatReply{term, 0});
    LogId entry;
    EXPECT_FALSE(host.core.change_settings(host.now, {{Setting::lease_ms, lease_ms}}, &entry));
    host.acknowledge(2);
    host.acknowledge(3);
    return host;
}

/// The next heartbeats, and node 2's answer after `delay`.
void beat(Host& host, Duration delay = {}) {
    const auto heartbeats = host.advance_to_deadline().sent<Heartbeat>(2);
    ASSERT_FALSE(heartbeats.empty());
    host.now += delay;
    host.step(2, HeartbeatReply{host.core.status().term, heartbeats.back().round});
}

/// Whether a read is served without asking anybody.
bool served_at_once(Host& host) {
    const auto id = host.core.read_index(host.now);
    const Outputs outputs = host.settle();
    return id && !outputs.reads.empty() && outputs.reads.front().confirmed;
}

TEST(Lease, ServesReadsFromWhenAQuorumWasAsked) {
    Host host = leader_with_leases();
    EXPECT_FALSE(served_at_once(host)) << "nobody has promised anything yet";

    beat(host, ms(100));
    EXPECT_TRUE(served_at_once(host));
    // 300 ms by clocks that are 5 % off either way, 100 of which have passed.
    host.advance(ms(170));
    EXPECT_TRUE(served_at_once(host));
    host.advance(ms(5));
    EXPECT_FALSE(served_at_once(host));
}

TEST(Lease, IsOffUnlessAgreedOn) {
    Host host(config_of());
    host.lead();
    host.acknowledge();
    beat(host);

    EXPECT_FALSE(served_at_once(host));
}

TEST(Lease, EndsWhenSomebodyIsToldToTakeOver) {
    Host host = leader_with_leases();
    beat(host);
    ASSERT_TRUE(served_at_once(host));

    ASSERT_FALSE(host.core.transfer_leadership(host.now, 2));
    host.settle();
    ASSERT_FALSE(host.core.transfer_leadership(host.now, 1)) << "taken back";
    beat(host);

    EXPECT_FALSE(served_at_once(host)) << "it may have been heard";
}

TEST(Lease, WhoeverDoesNotHaveTheSettingDoesNotCount) {
    Host host(config_of());
    host.lead();
    host.acknowledge();
    const Term term = host.core.status().term;
    host.step(2, HeartbeatReply{term, 0});
    host.step(3, HeartbeatReply{term, 0});
    LogId entry;
    ASSERT_FALSE(host.core.change_settings(host.now, {{Setting::lease_ms, lease_ms}}, &entry));
    host.settle();

    beat(host);

    EXPECT_FALSE(served_at_once(host));
}

TEST(Lease, APromiseBeginsWithTheEntryThatSetsIt) {
    Membership members{1, 2, 3};
    members.level = newest_level;
    members.settings = {{Setting::lease_ms, 1000}};
    Host host(config_of());
    host.step(2, Heartbeat{1, 0, 1});
    host.step(2, AppendRequest{1, {}, {{1, 1, EntryKind::configuration, encode(members)}}, 0});
    const VoteRequest request{2, {1, 1}, false};

    EXPECT_TRUE(host.advance(ms(999)).sent<VoteRequest>().empty());
    EXPECT_TRUE(host.step(3, request).messages.empty());
    host.advance(ms(1));
    EXPECT_EQ(host.step(3, request).sent<VoteReply>(3).size(), 1U);
}

TEST(Lease, APromiseOutlivesARestart) {
    Membership members{1, 2, 3};
    members.level = newest_level;
    members.settings = {{Setting::lease_ms, 1000}};
    const Entry agreed{1, 1, EntryKind::configuration, encode(members)};
    Host host(config_of());
    host.step(2, AppendRequest{1, {}, {agreed}, 0});
    const VoteRequest request{2, {1, 1}, false};

    Host restarted(config_of(), host.disk.recovered());
    EXPECT_GE(restarted.core.next_deadline(), ms(1000)) << "it votes for itself no sooner";
    EXPECT_TRUE(restarted.step(3, request).messages.empty());
    restarted.advance(ms(1000));
    EXPECT_EQ(restarted.step(3, request).sent<VoteReply>(3).size(), 1U);
}

}  // namespace
}  // namespace squall::raft::test
