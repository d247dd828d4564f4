// Each rule is tested with a violation and with its correct twins.
#include "harness/drivers/sim/rule_audit.hpp"

#include <gtest/gtest.h>

#include "tests/harness/sim/scripted_cluster.hpp"

namespace squall::harness::sim {
namespace {

using raft::Role;
using raft::VoteReply;
using raft::VoteRequest;

constexpr VoteReply pre_vote_granted{1, 2, true, true};

ScriptedCluster elected() {
    ScriptedCluster cluster;
    cluster.elect();
    return cluster;
}

raft::Entry command_at(raft::Index index, raft::Term term = 1) {
    return {term, index, raft::EntryKind::command, {}};
}

TEST(RuleAudit, FindsNothingWithoutEvents) {
    EXPECT_EQ(ScriptedCluster().violated(), "");
    EXPECT_EQ(elected().violated(), "");
}

TEST(VoteRules, ACandidateMustBeUpToDate) {
    const auto grants = [](raft::LogId last) {
        return elected()
            .at(2)
            .receives(3, VoteRequest{2, last, true})
            .sends(3, pre_vote_granted)
            .step()
            .violated();
    };

    EXPECT_EQ(grants({1, 1}), "");
    EXPECT_EQ(grants({0, 9}), "vote-rules");
    EXPECT_EQ(grants({1, 0}), "vote-rules");
}

TEST(VoteRules, ALogThatChangesInTheSameStepProvesNothing) {
    ScriptedCluster cluster = elected();
    cluster.at(2).receives(3, VoteRequest{2, {1, 1}, true}).appends(command_at(2)).step();

    EXPECT_EQ(cluster.syncs().sends(3, pre_vote_granted).step().violated(), "");
}

TEST(VoteRules, AVoteMustBeDurable) {
    for (const bool durable : {true, false}) {
        ScriptedCluster cluster;
        cluster.at(2).receives(3, VoteRequest{1, {}}).becomes(Role::follower, 1).votes(1, 3).step();
        if (durable) {
            cluster.syncs();
        }
        cluster.sends(3, VoteReply{1, 1, false, true}).step();

        EXPECT_EQ(cluster.violated(), durable ? "" : "vote-rules");
    }
}

TEST(VoteRules, AFollowerThatHearsItsLeaderVotesOnlyInATransfer) {
    const auto grants = [](int ms, bool transfer) {
        ScriptedCluster cluster = elected();
        cluster.heartbeat(2).after_ms(ms).at(2).receives(3, VoteRequest{2, {1, 1}, true, transfer});
        return cluster.sends(3, pre_vote_granted).step().violated();
    };

    EXPECT_EQ(grants(99, false), "vote-rules");
    EXPECT_EQ(grants(100, false), "");
    EXPECT_EQ(grants(99, true), "");
}

TEST(VoteRules, ALeaseOutlivesARestart) {
    const auto restarted = [](int ms) {
        ScriptedCluster cluster = elected();
        cluster.agree_on_lease().heartbeat(2).at(2).starts({1, 1}).step().after_ms(ms);
        return cluster;
    };
    for (const int ms : {499, 500}) {
        const char* const expected = ms < 500 ? "vote-rules" : "";
        EXPECT_EQ(restarted(ms)
                      .receives(3, VoteRequest{2, {1, 2}, true})
                      .sends(3, pre_vote_granted)
                      .step()
                      .violated(),
                  expected);
        EXPECT_EQ(restarted(ms).becomes(Role::pre_candidate, 1).step().violated(), expected);
    }
}

TEST(VoteRules, ARequestMustBeTruthful) {
    const auto requests = [](raft::LogId last, bool told_to) {
        ScriptedCluster cluster = elected();
        if (told_to) {
            cluster.receives(1, raft::TimeoutNow{1});
        }
        return cluster.sends(3, VoteRequest{2, last, true, true}).step().violated();
    };

    EXPECT_EQ(requests({1, 1}, true), "");
    EXPECT_EQ(requests({1, 2}, true), "vote-rules");
    EXPECT_EQ(requests({1, 1}, false), "vote-rules");
}

TEST(VoteRules, ALeaderNeedsVotesOfVoters) {
    for (const raft::NodeId voter : {2U, 4U}) {
        ScriptedCluster cluster;
        cluster.at(1).receives(2, VoteReply{0, 1, true, true});
        cluster.becomes(Role::candidate, 1).votes(1, 1).step().syncs();
        cluster.receives(voter, VoteReply{1, 1, false, true}).becomes(Role::leader, 1, 1).step();

        EXPECT_EQ(cluster.violated(), voter == 2 ? "" : "vote-rules");
    }
}

TEST(LogRules, AnAcknowledgementMustBeDurable) {
    const auto acknowledges = [](raft::Index match) {
        return elected()
            .appends(command_at(2))
            .sends(1, raft::AppendReply{1, true, 0, match, {}})
            .step()
            .violated();
    };

    EXPECT_EQ(acknowledges(1), "");
    EXPECT_EQ(acknowledges(2), "log-rules");
}

TEST(LogRules, ARestartRecoversTheDurableLog) {
    EXPECT_EQ(elected().starts({1}).writes({.truncate_from = 1}).step().violated(), "");
    EXPECT_EQ(elected().starts({1}).step().violated(), "");
    EXPECT_EQ(elected().starts({}).step().violated(), "log-rules");
    EXPECT_EQ(elected().starts({}, true).step().violated(), "");
    EXPECT_EQ(elected().appends(command_at(1, 2)).step().starts({}).step().violated(), "");
}

TEST(LogRules, AFollowerCommitsAfterALeader) {
    EXPECT_EQ(elected().at(1).commits(1).step().at(2).commits(1).step().violated(), "");
    EXPECT_EQ(elected().at(2).commits(1).step().violated(), "log-rules");
}

TEST(LogRules, ASnapshotHoldsCommittedEntriesAndTheirConfiguration) {
    const auto stores = [](raft::Index index, const raft::Membership& members) {
        ScriptedCluster cluster = elected();
        cluster.at(1).configures(2, {1, 2}).appends(command_at(3)).step().commits(2).step();
        raft::Persist write;
        write.snapshot = {{1, index}, members, nullptr};
        write.snapshot->members.level = raft::newest_level;
        return cluster.writes(write).step().violated();
    };

    EXPECT_EQ(stores(1, {1, 2, 3}), "");
    EXPECT_EQ(stores(2, {1, 2}), "");
    EXPECT_EQ(stores(1, {1, 2}), "log-rules");
    EXPECT_EQ(stores(2, {1, 2, 3}), "log-rules");
    EXPECT_EQ(stores(3, {1, 2}), "log-rules");
}

TEST(LogRules, TheActiveConfigurationFollowsTheLog) {
    const auto configured = [] {
        ScriptedCluster cluster = elected();
        cluster.configures(2, {1, 2}).step();
        return cluster;
    };

    EXPECT_EQ(configured().appends(command_at(2, 2)).uses({1, 2, 3}).step().violated(), "");
    EXPECT_EQ(configured().appends(command_at(2, 2)).step().violated(), "log-rules");
    EXPECT_EQ(configured().starts({1, 1}).step().violated(), "");
    EXPECT_EQ(configured().starts({1, 1}).uses({1, 2, 3}).step().violated(), "log-rules");
}

TEST(ReadRules, AQuorumRespondsAfterTheReadArrived) {
    const raft::HeartbeatReply late{1, 0};

    EXPECT_EQ(elected().at(1).gets_read().step().heartbeat(2).answers_read(1).step().violated(),
              "");
    EXPECT_EQ(elected().heartbeat(2).gets_read().answers_read(1).step().violated(), "read-rules");
    EXPECT_EQ(elected()
                  .sends(1, late)
                  .step()
                  .at(1)
                  .gets_read()
                  .step()
                  .receives(2, late)
                  .answers_read(1)
                  .step()
                  .violated(),
              "read-rules");
    EXPECT_EQ(
        elected().gets_read(raft::replica::Freshness::stale).answers_read(0).step().violated(), "");
}

TEST(ReadRules, AFollowerCountsForItsOwnRequest) {
    for (const raft::NodeId follower : {2U, 3U}) {
        ScriptedCluster cluster = elected();
        cluster.at(1)
            .configures(2, {1, 2})
            .step()
            .at(follower)
            .sends(1, raft::ReadRequest{1, 7})
            .step();
        cluster.at(1).sends(follower, raft::ReadReply{1, 7, 1}).step();

        EXPECT_EQ(cluster.violated(), follower == 2 ? "" : "read-rules");
    }
}

TEST(ReadRules, AReadReflectsEveryEarlierCommit) {
    EXPECT_EQ(elected().at(1).commits(1).step().at(2).gets_read().answers_read(0).step().violated(),
              "read-rules");
    EXPECT_EQ(elected()
                  .gets_read()
                  .step()
                  .at(1)
                  .commits(1)
                  .step()
                  .at(2)
                  .answers_read(0)
                  .step()
                  .violated(),
              "");
}

TEST(ReadRules, NoReadIsServedInAnEarlierTermThanALeaders) {
    EXPECT_EQ(elected().at(3).gets_read().answers_read(0).step().violated(), "read-rules");
    EXPECT_EQ(
        ScriptedCluster().at(3).gets_read().step().elect().at(3).answers_read(0).step().violated(),
        "");
}

TEST(ReadRules, ANewLeaderServesEveryInheritedEntry) {
    for (const raft::Index index : {0U, 1U}) {
        ScriptedCluster cluster = elected();
        cluster.receives(1, raft::TimeoutNow{1}).becomes(Role::candidate, 2).votes(2, 2).step();
        cluster.syncs().receives(3, VoteReply{2, 2, false, true}).becomes(Role::leader, 2, 2);
        cluster.appends({2, 2, raft::EntryKind::noop, {}}).step().gets_read().step();
        cluster.at(3).sends(2, raft::HeartbeatReply{2, 0}).step();
        cluster.at(2).receives(3, raft::HeartbeatReply{2, 0}).answers_read(index).step();

        EXPECT_EQ(cluster.violated(), index == 1 ? "" : "read-rules");
    }
}

TEST(ReadRules, ALeaseEndsWithItsTimeOrATransfer) {
    const auto reads = [](int ms, bool transfers) {
        ScriptedCluster cluster = elected();
        cluster.agree_on_lease().heartbeat(2).after_ms(ms);
        if (transfers) {
            cluster.sends(2, raft::TimeoutNow{1}).step();
        }
        return cluster.gets_read().answers_read(2).step().violated();
    };

    EXPECT_EQ(reads(499, false), "");
    EXPECT_EQ(reads(500, false), "read-rules");
    EXPECT_EQ(reads(1, true), "read-rules");
}

TEST(Participation, ANodeWithoutALeaderAnswersCandidates) {
    const auto asked = [](int ms) {
        ScriptedCluster cluster = elected();
        cluster.after_ms(ms).receives(3, VoteRequest{2, {1, 1}, true});
        return cluster;
    };

    EXPECT_EQ(asked(201).step().violated(), "participation");
    EXPECT_EQ(asked(201).sends(3, pre_vote_granted).step().violated(), "");
    EXPECT_EQ(asked(200).step().violated(), "");
}

TEST(Participation, AnUpToDateCandidateOfANewTermIsNotRefused) {
    const auto refuses = [](raft::LogId last) {
        return elected()
            .after_ms(201)
            .receives(3, VoteRequest{2, last, true})
            .sends(3, VoteReply{1, 2, true, false})
            .step()
            .violated();
    };

    EXPECT_EQ(refuses({1, 1}), "participation");
    EXPECT_EQ(refuses({0, 0}), "");
}

TEST(Participation, ATermBeginsAfterAPreVoteOrATransfer) {
    EXPECT_EQ(elected().becomes(Role::candidate, 2).step().violated(), "participation");
    EXPECT_EQ(elected().receives(3, pre_vote_granted).becomes(Role::candidate, 2).step().violated(),
              "");
    EXPECT_EQ(
        elected().receives(1, raft::TimeoutNow{1}).becomes(Role::candidate, 2).step().violated(),
        "");
}

TEST(LogRules, AFollowerRejectsOnlyAnAppendThatDoesNotMatch) {
    const auto rejects = [](raft::LogId previous) {
        return elected()
            .at(2)
            .receives(1, raft::AppendRequest{1, previous, {}, 0})
            .sends(1, raft::AppendReply{1, false, previous.index, 0, {0, 1}})
            .step()
            .violated();
    };

    EXPECT_EQ(rejects({1, 1}), "log-rules");
    EXPECT_EQ(rejects({0, 0}), "log-rules");
    EXPECT_EQ(rejects({1, 2}), "");
}

TEST(Participation, ALeaderStaysUntilItsRemovalIsCommitted) {
    const auto removed = [] {
        ScriptedCluster cluster = elected();
        cluster.heartbeat(2).configures(2, {2}).step().syncs().step();
        return cluster;
    };

    EXPECT_EQ(removed().becomes(Role::follower, 1).step().violated(), "participation");
    EXPECT_EQ(removed().commits(2).becomes(Role::follower, 1).step().violated(), "");
    EXPECT_EQ(removed().after_ms(200).becomes(Role::follower, 1).step().violated(), "");
}

TEST(Participation, ALeaderWithoutAQuorumStepsDown) {
    EXPECT_EQ(elected().after_ms(1001).at(1).step().violated(), "participation");
    EXPECT_EQ(elected().after_ms(999).at(1).step().violated(), "");
    EXPECT_EQ(elected().after_ms(1001).heartbeat(2).violated(), "");
    EXPECT_EQ(elected().after_ms(1001).at(1).becomes(Role::follower, 1).step().violated(), "");
}

}  // namespace
}  // namespace squall::harness::sim
