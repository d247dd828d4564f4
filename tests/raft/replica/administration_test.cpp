// What an operator changes: flags, addresses, directories and settings.
#include <gtest/gtest.h>

#include "raft/settings.hpp"
#include "tests/raft/replica/machines.hpp"

namespace squall::raft::replica::machines {
namespace {

ReplicaConfig with_sessions(std::size_t limit) {
    ReplicaConfig config;
    config.max_sessions = limit;
    return config;
}

/// Begins the sessions `first` to `last`, and returns how many of them were accepted.
int begin_sessions(Cluster& cluster, std::uint64_t first, std::uint64_t last) {
    int accepted = 0;
    for (std::uint64_t session = first; session <= last; ++session) {
        const Reply reply = cluster.write(cluster.leader(), "", {session, 1});
        accepted += reply.status == ReplyStatus::ok ? 1 : 0;
    }
    return accepted;
}

void expect_equal_states(Cluster& cluster, const std::vector<NodeId>& places) {
    cluster.run(seconds(1));
    for (const NodeId place : places) {
        ASSERT_FALSE(cluster.at(place).diverged) << place;
        EXPECT_EQ(cluster[place].applied_hash(), cluster[places.front()].applied_hash()) << place;
    }
}

TEST(SessionLimit, OfTheLogHoldsAfterARestartWithAnother) {
    for (const Index snapshot_interval : {2U, 1000U}) {
        for (const std::size_t other : {1U, 100U}) {
            ReplicaConfig config = with_sessions(3);
            config.snapshot_interval = snapshot_interval;
            Cluster cluster(3, config);
            cluster.found();
            ASSERT_EQ(begin_sessions(cluster, 1, 2), 2);

            cluster.at(2).config.max_sessions = other;
            cluster.start(2);
            cluster.lead(2);

            EXPECT_EQ(begin_sessions(cluster, 3, 5), 1);
            expect_equal_states(cluster, {1, 2, 3});
        }
    }
}

TEST(SessionLimit, AlsoHoldsForTheEntriesBeforeItWasLogged) {
    for (const Level before : {first_level, newest_level, identity_level}) {
        ReplicaConfig config = with_sessions(3);
        config.core.max_append_bytes = config.core.max_inflight_messages = 1;
        Cluster cluster(3, config);
        cluster.at(3).config.core.level = before;
        for (NodeId place = 1; place <= 3; ++place) {
            cluster.start(place);
        }
        cluster.run(seconds(3));
        ASSERT_EQ(cluster[1].members().level, before);
        ASSERT_EQ(begin_sessions(cluster, 1, 5), 3);
        cluster.at(3).config.core.level = determinism_level;
        cluster.start(3);
        cluster.run(seconds(3));
        ASSERT_EQ(cluster[1].members().level, determinism_level);

        cluster.at(3).config.max_sessions = 1;
        cluster.start(3);
        ReplicaConfig joiner = cluster.at(3).config;
        joiner.core.id = 4;
        joiner.core.voters.clear();
        cluster.add(4, joiner);
        cluster.start(4);
        cluster.run(seconds(2));
        ASSERT_EQ(cluster.change(cluster.leader(), {{4, MemberChange::To::voter}}),
                  ReplyStatus::ok);

        expect_equal_states(cluster, {1, 2, 3, 4});
    }
}

TEST(SessionLimit, ChangesThroughTheLogAndKeepsSessionsInUse) {
    Cluster cluster(3, with_sessions(2));
    cluster.found();
    ASSERT_EQ(cluster.change(1, {}, {{Setting::max_sessions, 4}}), ReplyStatus::ok);
    EXPECT_EQ(begin_sessions(cluster, 1, 6), 4);

    ASSERT_EQ(cluster.change(1, {}, {{Setting::max_sessions, 1}}), ReplyStatus::ok);
    EXPECT_EQ(cluster.write(1, "", {4, 2}).value, "5");
    EXPECT_EQ(cluster.write(1, "", {1, 1}).value, "1") << "a retry is not applied again";
    expect_equal_states(cluster, {1, 2, 3});
}

TEST(SessionLimit, IsNotLoggedWhileAMemberCouldNotReadIt) {
    Cluster cluster(3, with_sessions(2));
    cluster.at(3).config.core.level = identity_level;
    cluster.found();

    EXPECT_EQ(cluster[1].members().level, identity_level);
    EXPECT_EQ(cluster.change(1, {}, {{Setting::max_sessions, 4}}), ReplyStatus::malformed);

    const ClusterId identity = cluster[1].members().cluster;
    cluster.at(3).config.core.level = determinism_level;
    cluster.start(3);
    cluster.run(seconds(1));
    EXPECT_EQ(cluster[1].members().settings, (Settings{{Setting::max_sessions, 2}}));
    EXPECT_EQ(cluster[1].members().cluster, identity);
}

TEST(Divergence, StopsExactlyTheReplicaThatDiffers) {
    for (const NodeId size : {3U, 5U}) {
        for (NodeId faulty = 1; faulty <= 2; ++faulty) {
            Cluster cluster(size);
            cluster.at(faulty).faulty = true;
            cluster.found();
            cluster.write(1, "even");
            expect_equal_states(cluster, {1, 2, 3});

            cluster.write(1, "odd");
            cluster.run(seconds(3));

            for (NodeId place = 1; place <= size; ++place) {
                EXPECT_EQ(cluster.at(place).diverged, place == faulty) << size << " " << place;
            }
            EXPECT_EQ(cluster.read(cluster.leader()).value, "2");
        }
    }
}

TEST(Divergence, StopsNoReplicaUntilAQuorumDecides) {
    Cluster cluster(3);
    cluster.at(1).faulty = true;
    cluster.found();
    cluster.stop(3);
    cluster.write(1, "odd");
    cluster.run(seconds(1));
    ASSERT_FALSE(cluster.at(1).diverged || cluster.at(2).diverged);
    EXPECT_EQ(cluster[1].differing_members(), std::vector<NodeId>{2});

    cluster.start(3);
    EXPECT_TRUE(cluster.run_until([&] { return cluster.at(1).diverged; }));
}

TEST(Divergence, IsToleratedOnRequest) {
    ReplicaConfig config;
    config.compares_states = false;
    Cluster cluster(3, config);
    cluster.at(2).faulty = true;
    cluster.found();

    cluster.write(1, "odd");
    cluster.run(seconds(1));

    ASSERT_FALSE(cluster.at(2).diverged);
    EXPECT_NE(cluster[2].applied_hash(), cluster[1].applied_hash());
}

/// Machines 1 and 2 acknowledge a write while 3 is down. Then 2 returns with an older directory.
void roll_back(Cluster& cluster) {
    cluster.found();
    const Directory backup = cluster.at(2).directory;
    cluster.stop(3);
    ASSERT_EQ(cluster.write(1).value, "1");
    cluster.at(2).directory = backup;
    cluster.start(2);
    ASSERT_TRUE(cluster.run_until([&] { return cluster[2].status().lost_data; }));
}

TEST(LostData, KeepsTheNodeFromVotingAndServingAlsoAfterARestart) {
    Cluster cluster(3);
    roll_back(cluster);
    cluster.stop(1);
    cluster.start(2);
    cluster.start(3);

    EXPECT_FALSE(cluster.run_until([&] { return cluster.leader() != 0; }));
    EXPECT_EQ(cluster.read(2, Freshness::stale).status, ReplyStatus::not_leader);

    cluster.start(1);
    ASSERT_TRUE(cluster.run_until([&] { return !cluster[2].status().lost_data; }));
    EXPECT_EQ(cluster.read(cluster.leader()).value, "1");
}

TEST(LostData, EndsOnceTheSameLeaderHasSentTheEntriesAgain) {
    Cluster cluster(3);
    roll_back(cluster);

    cluster.run(milliseconds(200));
    cluster.stop(1);
    cluster.start(2);
    cluster.start(3);

    ASSERT_TRUE(cluster.run_until([&] { return cluster.leader() == 2; }));
    EXPECT_EQ(cluster.read(2).value, "1");
}

TEST(LostData, IsNoticedInABackupOfAServerThatWasStillCatchingUp) {
    Cluster cluster(3);
    cluster.found();
    Recovered backup = cluster.at(2).directory.log.recovered();
    backup.hard_state.voted_for = joining_mark;
    ASSERT_EQ(cluster.write(1).value, "1");
    cluster.run(milliseconds(200));

    cluster.at(2).directory.log = test::DiskModel(backup);
    cluster.start(2);

    ASSERT_TRUE(cluster.run_until([&] { return cluster[2].status().lost_data; }));
    EXPECT_TRUE(cluster.run_until([&] { return !cluster[2].status().lost_data; }));
    EXPECT_EQ(cluster[2].status().last, cluster[1].status().last);
}

TEST(LostData, WipedFoundersStopServingWhenTheyHearTheirCluster) {
    Cluster cluster(3);
    cluster.found();
    for (const NodeId id : {4U, 5U}) {
        ReplicaConfig joiner = cluster.at(1).config;
        joiner.core.id = id;
        joiner.core.voters.clear();
        cluster.add(id, joiner);
        cluster.start(id);
        ASSERT_EQ(cluster.change(1, {{id, MemberChange::To::voter}}), ReplyStatus::ok);
        cluster.run(seconds(1));
    }
    const auto wiped = [](NodeId place) { return place == 2 || place == 3; };
    cluster.drops = [&](NodeId from, NodeId to, const Message&) {
        return wiped(from) != wiped(to);
    };
    for (const NodeId id : {2U, 3U}) {
        cluster.add(id, cluster.at(id).config);
        cluster.start(id);
    }
    cluster.run(seconds(3));
    ASSERT_NE(cluster[2].standing().leader, no_node);

    cluster.drops = [](NodeId, NodeId, const Message&) { return false; };
    cluster.run(seconds(1));

    for (const NodeId id : {2U, 3U}) {
        EXPECT_TRUE(cluster[id].status().displaced);
        EXPECT_NE(cluster.write(id).status, ReplyStatus::ok);
        EXPECT_NE(cluster.read(id, Freshness::stale).status, ReplyStatus::ok);
    }
    EXPECT_EQ(cluster.write(1).status, ReplyStatus::ok);
}

/// The manual's procedure moves node 3 to machine 4. Node 2 receives the new address, but nothing
/// after it. The moved node acknowledges a write, and then only 2 and the original run.
void move_and_start_the_original(Cluster& cluster) {
    cluster.found();
    cluster.stop(3);
    ASSERT_EQ(cluster.change(1, {{3, MemberChange::To::voter, "new:1"}}), ReplyStatus::ok);
    cluster.stop(2);
    cluster.copy(3, 4);
    cluster.start(4);
    cluster.run(milliseconds(300));
    ASSERT_EQ(cluster.write(1).value, "1");
    cluster.stop(1);
    cluster.stop(4);
    cluster.start(2);
    cluster.start(3);
    cluster.run(seconds(5));
}

TEST(Move, LeavesTheOriginalWithoutAVote) {
    Cluster cluster(3);
    move_and_start_the_original(cluster);
    EXPECT_EQ(cluster.leader(), 0U);

    cluster.start(1);
    cluster.start(4);
    cluster.run(seconds(3));
    cluster.lead(4);
    EXPECT_EQ(cluster.read(4).value, "1");
    EXPECT_EQ(cluster[3].standing().leader, no_node);

    cluster.stop(1);
    EXPECT_EQ(cluster.write(4).value, "2") << "the moved node counts";
}

TEST(Move, WithoutANewDiskIdLosesAWrite) {
    ReplicaConfig config;
    config.core.level = identity_level;
    Cluster cluster(3, config);
    move_and_start_the_original(cluster);

    ASSERT_EQ(cluster.leader(), 2U);
    EXPECT_EQ(cluster.read(2).value, "0");
}

TEST(Move, OfTwoRunningCopiesKeepsOne) {
    Cluster cluster(3);
    cluster.found();
    cluster.stop(3);
    ASSERT_EQ(cluster.change(1, {{3, MemberChange::To::voter, "new:1"}}), ReplyStatus::ok);
    cluster.copy(3, 4);
    cluster.start(3);
    cluster.start(4);
    cluster.run(seconds(2));

    EXPECT_TRUE(cluster[1].members().moving.empty());
    EXPECT_NE(cluster[3].standing().leader == 1, cluster[4].standing().leader == 1);
}

TEST(Move, MustCompleteBeforeTheMemberBecomesTheOnlyVoter) {
    Cluster cluster(3);
    cluster.found();
    cluster.stop(3);
    ASSERT_EQ(cluster.change(1, {{3, MemberChange::To::voter, "new:1"}}), ReplyStatus::ok);
    const std::vector<MemberChange> others{{1, MemberChange::To::nobody},
                                           {2, MemberChange::To::nobody}};
    EXPECT_EQ(cluster.change(1, others), ReplyStatus::overloaded);

    cluster.start(3);
    cluster.run(milliseconds(300));
    EXPECT_EQ(cluster.change(1, others), ReplyStatus::ok);
}

TEST(Move, MustCompleteBeforeALeaderLeavesVotersThatNeedTheMember) {
    Cluster cluster(4);
    cluster.found();
    cluster.stop(4);
    cluster.run(seconds(1));
    const MemberChange move{3, MemberChange::To::voter, "new:1"};
    const MemberChange leave{1, MemberChange::To::nobody};
    EXPECT_EQ(cluster.change(1, {leave, move}), ReplyStatus::overloaded);

    ASSERT_EQ(cluster.change(1, {move}), ReplyStatus::ok);
    cluster.run(milliseconds(300));
    EXPECT_EQ(cluster.change(1, {leave}), ReplyStatus::ok);
    cluster.run(seconds(3));
    EXPECT_TRUE(cluster.leader() == 2 || cluster.leader() == 3);
}

TEST(Move, CompletesForALeaderAndInSmallClustersAgainAndAgain) {
    for (NodeId size = 1; size <= 3; ++size) {
        Cluster cluster(size);
        cluster.found();
        std::set<DiskId> disks{cluster[1].members().disks.at(1)};
        for (std::size_t move = 1; move <= limits::disk_ids + 2; ++move) {
            const MemberChange change{1, MemberChange::To::voter, "new:" + std::to_string(move)};
            ASSERT_EQ(cluster.change(1, {change}), ReplyStatus::ok);
            cluster.run(milliseconds(20));
            EXPECT_TRUE(disks.insert(cluster[1].members().disks.at(1)).second);
        }
        cluster.start(1);
        ASSERT_TRUE(cluster.run_until([&] { return cluster[1].standing().leader != no_node; }));
        EXPECT_EQ(cluster.write(cluster.leader()).value, "1");
    }
}

Settings timeouts_of(std::uint64_t heartbeat, std::uint64_t shortest, std::uint64_t longest) {
    return {{Setting::heartbeat_ms, heartbeat},
            {Setting::election_min_ms, shortest},
            {Setting::election_max_ms, longest}};
}

TEST(UnworkableTimeouts, BelowTheRoundTripGrowUntilTheyCanBeCleared) {
    for (const int delay : {5, 20, 50}) {
        Cluster cluster(3);
        cluster.found();
        cluster.delay = milliseconds(delay);
        cluster.change(1, {}, timeouts_of(1, 2, 4));
        cluster.run(seconds(3));

        ASSERT_NE(cluster.leader(), 0U) << delay;
        EXPECT_EQ(cluster.change(cluster.leader(), {}, timeouts_of(0, 0, 0)), ReplyStatus::ok);
    }
}

TEST(UnworkableTimeouts, ReturnToTheSettingInAStableCluster) {
    Cluster cluster(3);
    cluster.found();
    ASSERT_EQ(cluster.change(1, {}, timeouts_of(5, 20, 40)), ReplyStatus::ok);
    cluster.drops = [](NodeId, NodeId, const Message&) { return true; };
    cluster.run(seconds(2));
    cluster.drops = [](NodeId, NodeId, const Message&) { return false; };
    cluster.run(seconds(15));

    cluster.stop(cluster.leader());

    EXPECT_TRUE(cluster.run_until([&] { return cluster.leader() != 0; }, milliseconds(120)));
}

TEST(UnworkableTimeouts, OfAnHourAreClearedByNodesThatIgnoreThem) {
    for (const Settings& settings :
         {timeouts_of(50, 3'000'000, 3'600'000), Settings{{Setting::lease_ms, 3'600'000}}}) {
        Cluster cluster(3);
        cluster.found();
        ASSERT_EQ(cluster.change(1, {}, settings), ReplyStatus::ok);
        const auto restart = [&cluster](bool ignores) {
            for (NodeId place = 1; place <= 3; ++place) {
                cluster.at(place).config.core.ignores_settings = ignores;
                cluster.start(place);
            }
            cluster.run(seconds(12));
        };
        restart(false);
        ASSERT_EQ(cluster.leader(), 0U);

        restart(true);
        Settings cleared = timeouts_of(0, 0, 0);
        cleared[Setting::lease_ms] = 0;
        ASSERT_EQ(cluster.change(cluster.leader(), {}, cleared), ReplyStatus::ok);
        cluster.run(seconds(1));
        restart(false);

        EXPECT_NE(cluster.leader(), 0U);
    }
}

TEST(IgnoredSettings, DoNotEndTheLeaseOfALeaderThatFollowsThem) {
    for (const std::uint64_t lease_ms : {5'000U, 3'600'000U}) {
        Cluster cluster(3);
        cluster.found();
        ASSERT_EQ(cluster.change(1, {}, {{Setting::lease_ms, lease_ms}}), ReplyStatus::ok);
        cluster.run(seconds(1));
        for (const NodeId place : {2U, 3U}) {
            cluster.at(place).config.core.ignores_settings = true;
            cluster.start(place);
            cluster.run(milliseconds(200));
        }
        ASSERT_EQ(cluster.leader(), 1U);

        cluster.drops = [](NodeId from, NodeId to, const Message&) { return from == 1 || to == 1; };

        const auto replaced = [&cluster] { return cluster.leader() > 1; };
        EXPECT_FALSE(cluster.run_until(replaced, milliseconds(4'500))) << lease_ms;
        EXPECT_TRUE(cluster.run_until(replaced, seconds(8))) << lease_ms;
    }
}

TEST(Lease, HoldsAfterOnlyTheMinimumTimeoutWasRaised) {
    Cluster cluster(3);
    cluster.found();
    ASSERT_EQ(cluster.change(1, {}, timeouts_of(50, 100, 5'000)), ReplyStatus::ok);
    const Settings raised{{Setting::election_min_ms, 4'900}, {Setting::lease_ms, 6'000}};
    ASSERT_EQ(cluster.change(1, {}, raised), ReplyStatus::ok);
    cluster.drops = [](NodeId from, NodeId to, const Message&) { return from == 1 && to == 3; };
    cluster.run(seconds(7));
    ASSERT_EQ(cluster.leader(), 1U);

    cluster.drops = [](NodeId from, NodeId to, const Message&) { return from == 1 || to == 1; };

    const auto replaced = [&cluster] { return cluster.leader() > 1; };
    EXPECT_FALSE(cluster.run_until(replaced, milliseconds(5'900)));
    EXPECT_TRUE(cluster.run_until(replaced, seconds(12)));
}

TEST(JoinRequest, KeepsALearnerAndMakesAVoterOfAnybodyElse) {
    Cluster cluster(3);
    cluster.found();
    ASSERT_EQ(cluster.change(1, {{4, MemberChange::To::learner}}), ReplyStatus::ok);

    EXPECT_EQ(cluster.change(2, {{4, MemberChange::To::member, "four:1"}}), ReplyStatus::ok);
    EXPECT_EQ(cluster.change(2, {{5, MemberChange::To::member, "five:1"}}), ReplyStatus::ok);

    EXPECT_EQ(cluster[1].members().learners, std::vector<NodeId>{4});
    EXPECT_EQ(cluster[1].members().joining, std::vector<NodeId>{5});
    EXPECT_EQ(cluster[1].members().addresses.at(4), "four:1");
}

}  // namespace
}  // namespace squall::raft::replica::machines
