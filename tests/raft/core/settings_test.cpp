// What the members agree on beside who they are: settings, priorities and disks; and what a
// follower has its leader do.
#include "raft/settings.hpp"

#include <gtest/gtest.h>

#include "tests/raft/core/host.hpp"

namespace squall::raft::test {
namespace {

/// Node 1 leads {1, 2, 3}, all of which know of changes.
Host informed_leader(const CoreConfig& config = config_of()) {
    Host host(config);
    host.lead();
    host.acknowledge();
    const Term term = host.core.status().term;
    host.step(2, HeartbeatReply{term, 0, newest_level, 222});
    host.step(3, HeartbeatReply{term, 0, newest_level, 333});
    return host;
}

std::optional<MembersError> change_settings(Host& host, const Settings& settings) {
    LogId entry;
    const auto error = host.core.change_settings(host.now, settings, &entry);
    host.acknowledge();
    return error;
}

const Settings slow{{Setting::heartbeat_ms, 500},
                    {Setting::election_min_ms, 3000},
                    {Setting::election_max_ms, 6000}};

TEST(Settings, HaveNamesAndRanges) {
    EXPECT_EQ(find_setting("lease-ms"), Setting::lease_ms);
    EXPECT_EQ(to_string(Setting::lease_ms), "lease-ms");
    EXPECT_FALSE(find_setting("lease"));
    EXPECT_EQ(problem_of(slow), "");
    EXPECT_NE(problem_of({{Setting::heartbeat_ms, 500}}), "") << "without the others";
    EXPECT_NE(problem_of({{Setting::clock_drift_permille, 900}}), "");
    EXPECT_TRUE(with_settings(slow,
                              {{Setting::heartbeat_ms, 0},
                               {Setting::election_min_ms, 0},
                               {Setting::election_max_ms, 0}})
                    .empty());
}

TEST(Settings, AreInForceWithTheirEntryAndGoWithIt) {
    Host host = informed_leader();
    EXPECT_FALSE(change_settings(host, slow));
    host.advance_to_deadline();
    EXPECT_EQ(host.core.next_deadline() - host.now, ms(500));
    EXPECT_EQ(change_settings(host, {{Setting::heartbeat_ms, 9000}}), MembersError::impossible);

    Host follower(config_of());
    Membership members{1, 2, 3};
    members.level = newest_level;
    members.settings = slow;
    follower.step(2, AppendRequest{1, {}, {{1, 1, EntryKind::configuration, encode(members)}}, 0});
    EXPECT_GE(follower.core.next_deadline() - follower.now, ms(3000));
    follower.step(3, AppendRequest{2, {}, entries_of(1, {2}), 0});
    EXPECT_LT(follower.core.next_deadline() - follower.now, ms(3000));
}

TEST(Settings, WaitUntilAllKnowOfThem) {
    Host host(config_of());
    host.lead();
    host.acknowledge();

    EXPECT_EQ(change_settings(host, slow), MembersError::unknown);
}

TEST(Priorities, ALeaderHandsOverToWhomTheMembersPrefer) {
    Host host = informed_leader();
    LogId entry;
    ASSERT_FALSE(host.core.change_members(
        host.now,
        {{3, MemberChange::To::voter, {}, 5}, {2, MemberChange::To::voter, {}, 1}},
        &entry));
    host.acknowledge(2);
    host.acknowledge(3);
    const Term term = host.core.status().term;
    std::vector<TimeoutNow> told;
    for (int i = 0; i < 30 && told.empty(); ++i) {
        host.step(2, HeartbeatReply{term, 0});
        host.step(3, HeartbeatReply{term, 0});
        told = host.advance(ms(50)).sent<TimeoutNow>(3);
    }

    EXPECT_EQ(told.size(), 1U);
}

TEST(Priorities, NobodyIsPreferredWhoIsNotHeard) {
    Host host = informed_leader();
    LogId entry;
    ASSERT_FALSE(host.core.change_members(host.now, {{3, MemberChange::To::voter, {}, 5}}, &entry));
    host.acknowledge(2);
    const Term term = host.core.status().term;
    for (int i = 0; i < 30; ++i) {
        host.step(2, HeartbeatReply{term, 0});
        EXPECT_TRUE(host.advance(ms(50)).sent<TimeoutNow>().empty());
    }
    EXPECT_FALSE(host.propose("x").first);
}

TEST(Disks, AreKnownToAllOnceTheLevelRises) {
    CoreConfig config = config_of();
    config.disk = 111;
    config.raises_level = true;
    const Host host = informed_leader(config);

    EXPECT_EQ(host.core.members().disks, (std::map<NodeId, DiskId>{{1, 111}, {2, 222}, {3, 333}}));
}

TEST(Disks, WhoeverLostItsOwnIsNotMeant) {
    CoreConfig config = config_of();
    config.disk = 111;
    Host host(config);
    const VoteRequest request{1, {}, false};

    host.core.step(host.now, {2, 1, request, 999});
    EXPECT_TRUE(host.settle().messages.empty());
    EXPECT_EQ(host.core.status().refusals.other_disk, 1U);

    host.core.step(host.now, {2, 1, request, 111});
    EXPECT_EQ(host.settle().sent<VoteReply>().size(), 1U);
}

Host follower_of_second_level() {
    Host host(config_of());
    Membership members{1, 2, 3};
    members.level = newest_level;
    host.step(2, AppendRequest{1, {}, {{1, 1, EntryKind::configuration, encode(members)}}, 0});
    return host;
}

TEST(Forwarding, TheLeaderSaysWhereTheEntriesAre) {
    Host host = follower_of_second_level();
    const auto id = host.core.forward(host.now, {0, 0, {"a", "b"}, {}, {}});
    ASSERT_TRUE(id);
    const auto asked = host.settle().sent<Forward>(2);
    ASSERT_EQ(asked.size(), 1U);

    Host leading = informed_leader();
    Forward request = asked.front();
    request.term = leading.core.status().term;
    const auto replies = leading.step(3, request).sent<ForwardReply>(3);
    ASSERT_EQ(replies.size(), 1U);
    EXPECT_EQ(replies.front().first.index + 1, leading.core.status().last);

    const auto done = host.step(2, replies.front()).forwards;
    ASSERT_EQ(done.size(), 1U);
    EXPECT_EQ(done.front().id, *id);
    EXPECT_EQ(done.front().outcome, ForwardOutcome::appended);
    EXPECT_EQ(done.front().first, replies.front().first);
}

// It could not answer its client before the next heartbeat otherwise.
TEST(Forwarding, WhoeverForwardedHearsOfTheCommitAtOnce) {
    Host leading = informed_leader();
    const Term term = leading.core.status().term;
    const Index index = leading.core.status().last + 1;
    leading.step(3, Forward{term, 7, {"a"}, {}, {}});

    const Outputs committed = leading.step(2, AppendReply{term, true, 0, index, {}});
    EXPECT_EQ(leading.core.status().commit, index);
    EXPECT_TRUE(committed.sent<Heartbeat>().empty());

    const Outputs known = leading.step(3, AppendReply{term, true, 0, index, {}});
    ASSERT_EQ(known.sent<Heartbeat>(3).size(), 1U);
    EXPECT_EQ(known.sent<Heartbeat>(3).front().commit, index);
    EXPECT_TRUE(known.sent<Heartbeat>(2).empty());
}

TEST(Forwarding, IsLostWithoutAnAnswerAndRefusedByOthers) {
    Host host = follower_of_second_level();
    ASSERT_TRUE(host.core.forward(host.now, {0, 0, {"a"}, {}, {}}));
    host.settle();
    const auto lost = host.advance(config_of().election_timeout_min).forwards;
    ASSERT_EQ(lost.size(), 1U);
    EXPECT_EQ(lost.front().outcome, ForwardOutcome::lost);

    const auto refused = host.step(3, Forward{1, 7, {"a"}, {}, {}}).sent<ForwardReply>(3);
    ASSERT_EQ(refused.size(), 1U);
    EXPECT_EQ(refused.front().outcome, ForwardOutcome::not_leader);
    EXPECT_FALSE(Host(config_of()).core.forward({}, {0, 0, {"a"}, {}, {}})) << "nobody leads";
}

}  // namespace
}  // namespace squall::raft::test
