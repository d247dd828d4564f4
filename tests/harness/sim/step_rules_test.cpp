// Each rule is tested with a violation and with its correct twin.
#include "harness/sim/step_rules.hpp"

#include <gtest/gtest.h>

#include "raft/replica/command.hpp"
#include "tests/harness/sim/scripted_cluster.hpp"

namespace squall::harness::sim {
namespace {

using raft::AppendReply;
using raft::AppendRequest;
using raft::Heartbeat;
using raft::HeartbeatReply;

/// n2 follows n1 in term 1, and its next step is being described.
ScriptedCluster following() {
    ScriptedCluster cluster;
    cluster.elect().at(2);
    return cluster;
}

/// `script(cluster, broken)` describes steps up to the last one.
template <typename Script>
void expect_rule(const std::string& words, const Script& script) {
    for (const bool broken : {false, true}) {
        ScriptedCluster cluster = following();
        script(cluster, broken);
        const std::string problem = cluster.step().step_problem();

        EXPECT_TRUE(broken ? problem.find(words) != std::string::npos : problem.empty())
            << words << ": " << problem;
    }
}

TEST(StepRules, ARequestGetsAResponseInTheCurrentTerm) {
    expect_rule("did not respond", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, Heartbeat{0, 0, 0});
        if (!broken) {
            cluster.sends(3, HeartbeatReply{1, 0});
        }
    });
    expect_rule("did not respond", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, raft::VoteRequest{0, {}, true})
            .sends(broken ? 1 : 3, raft::VoteReply{1, 0, true, false});
    });
    expect_rule("with term 0 in term 1", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, Heartbeat{1, 0, 0}).sends(1, HeartbeatReply{broken ? 0U : 1U, 0});
    });
}

TEST(StepRules, AFollowerAdoptsTermLeaderAndCommitIndex) {
    expect_rule("stayed in term 1", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, HeartbeatReply{2, 0}).becomes(raft::Role::follower, broken ? 1 : 2);
    });
    expect_rule("did not follow n3", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, Heartbeat{2, 0, 0})
            .becomes(raft::Role::follower, 2, broken ? 0 : 3)
            .sends(3, HeartbeatReply{2, 0});
    });
    expect_rule("did not adopt the commit index", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, Heartbeat{1, 1, 0})
            .commits(broken ? 0 : 1)
            .sends(1, HeartbeatReply{1, 0});
    });
}

TEST(StepRules, TheLogDecidesAboutAnAppend) {
    expect_rule("rejected an append after index 1", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, AppendRequest{1, {1, 1}, {}, 0})
            .sends(1, AppendReply{1, !broken, 1, 1, {1, 1}});
    });
    expect_rule("accepted an append after index 2", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, AppendRequest{1, {1, 2}, {}, 0})
            .sends(1, AppendReply{1, broken, 2, 0, {0, 2}});
    });
    expect_rule("suggested index 3", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, AppendRequest{1, {1, 2}, {}, 0})
            .sends(1, AppendReply{1, false, 2, 0, {0, broken ? 3U : 2U}});
    });
}

TEST(StepRules, MessagesKeepTheirSizeLimits) {
    expect_rule("above the limit", [](ScriptedCluster& cluster, bool broken) {
        const raft::Entry half{
            1, 1, raft::EntryKind::command, std::string((128U << 10U) + (broken ? 1 : 0), 'x')};
        cluster.at(1).sends(2, AppendRequest{1, {}, {half, half}, 0});
    });
}

TEST(StepRules, TimersAreRandomAndNeitherEarlyNorOverdue) {
    const raft::VoteRequest campaign{2, {1, 1}, true};
    expect_rule("less than an election timeout", [&](ScriptedCluster& cluster, bool broken) {
        cluster.heartbeat(2).after_ms(broken ? 99 : 100).at(2).sends(3, campaign);
    });
    expect_rule("same election timeout", [&](ScriptedCluster& cluster, bool broken) {
        for (int i = 0; i < 4; ++i) {
            cluster.after_ms(200).sends(3, campaign).sets_timer_ms(broken ? 100 : 100 + i).step();
        }
    });
    expect_rule("spin", [](ScriptedCluster& cluster, bool broken) {
        cluster.sets_timer_ms(broken ? -2 : 0);
    });
}

TEST(StepRules, OnlyAVoterThatHasCaughtUpCampaigns) {
    expect_rule("without being a voter", [](ScriptedCluster& cluster, bool broken) {
        cluster.configures(2, {1, 3})
            .step()
            .commits(broken ? 2 : 1)
            .becomes(raft::Role::pre_candidate, 1);
    });
    expect_rule("former server", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(3).joins().step().configures(1, {1, 2, 3}).step().syncs().step();
        cluster.receives(1, AppendRequest{1, {1, 1}, {}, broken ? 2U : 1U})
            .becomes(raft::Role::follower, 1, 1);
        cluster.sends(1, AppendReply{1, true, 1, 1, {}})
            .step()
            .becomes(raft::Role::pre_candidate, 1);
    });
    expect_rule("cleared the mark", [](ScriptedCluster& cluster, bool broken) {
        const raft::HardState cleared{1, raft::no_node};
        cluster.at(3)
            .joins()
            .step()
            .receives(1, AppendRequest{1, {}, {}, 1})
            .becomes(raft::Role::follower, 1, 1);
        cluster
            .writes(
                {.hard_state = broken ? std::optional(cleared) : std::nullopt, .append = {{1, 1}}})
            .votes(1, raft::no_node);
    });
    expect_rule("without the mark", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(3).joins().step().votes(1, broken ? raft::no_node : raft::joining_mark);
    });
}

TEST(StepRules, AConfigurationNamesOnlyMembersAndPromotesOnlyCurrentOnes) {
    expect_rule("not a member", [](ScriptedCluster& cluster, bool broken) {
        raft::Membership members{1, 2};
        members.addresses[broken ? 3 : 2] = "a";
        cluster.at(1).configures(2, members);
    });
    expect_rule("before it had caught up", [](ScriptedCluster& cluster, bool broken) {
        cluster.configures(2, {1}).step().at(1).configures(2, {1}).step().configures(
            3, {1, broken ? 3U : 2U});
    });
}

TEST(StepRules, ALeaderCountsExactlyTheAcknowledgementsOfItsTerm) {
    expect_rule("did not acknowledge it", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1)
            .receives(2, AppendReply{broken ? 0U : 1U, true, 0, 1, {}})
            .believes_match(2, 1);
    });
    expect_rule("ignored that n2", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1).receives(2, AppendReply{1, true, 0, 1, {}}).believes_match(2, broken ? 0 : 1);
    });
    expect_rule("before it had the whole log", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1)
            .receives(2, AppendReply{1, true, 0, 1, {}})
            .sends(broken ? 3 : 2, raft::TimeoutNow{1});
    });
}

TEST(StepRules, ALeaderStepsDownExactlyWhenItCannotServe) {
    expect_rule("a quorum was responding", [](ScriptedCluster& cluster, bool broken) {
        cluster.heartbeat(2).after_ms(broken ? 99 : 200).ticks().becomes(raft::Role::follower, 1);
    });
    expect_rule("its disk had hung", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1).appends({1, 2}).step().receives(2, AppendReply{1, true, 1, 2, {}}).step();
        cluster.ticks().believes_match(2, 2).sends(2, Heartbeat{1, 0, 0}).step();
        cluster.after_ms(broken ? 401 : 400).believes_match(2, 2);
    });
}

TEST(StepRules, NodesNeitherRepeatResponsesNorDiscardMatchingLogs) {
    expect_rule("more responses", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, Heartbeat{1, 0, 0}).sends(1, HeartbeatReply{1, 0});
        if (broken) {
            cluster.sends(1, HeartbeatReply{1, 0});
        }
    });
    expect_rule("already had", [](ScriptedCluster& cluster, bool broken) {
        cluster.writes({.snapshot = raft::Snapshot{{1, broken ? 1U : 2U}, {1, 2, 3}, nullptr},
                        .discard_log = true});
    });
}

TEST(StepRules, ARemovedVoterKeepsItsTimerUntilTheRemovalIsCommitted) {
    expect_rule("no election timer", [](ScriptedCluster& cluster, bool broken) {
        cluster.configures(2, {1, 3}).step().commits(broken ? 1 : 2).ticks().sets_timers(false);
    });
}

TEST(StepRules, TheStatusAgreesWithTheWrites) {
    expect_rule("contradict its writes", [](ScriptedCluster& cluster, bool broken) {
        if (broken) {
            cluster.overstates_log();
        }
    });
}

TEST(StepRules, ASessionExecutesEachRequestOnceUntilItHasBeenIdle) {
    const auto execute =
        [](ScriptedCluster& cluster, raft::Index index, raft::SessionEffect request, bool effect) {
            const std::string data =
                raft::replica::encode_command({request.session, request.sequence}, "");
            cluster.appends({1, index, raft::EntryKind::command, data})
                .step()
                .applies(index, effect ? request : raft::SessionEffect{});
        };
    expect_rule("room for the session", [&](ScriptedCluster& cluster, bool broken) {
        execute(cluster, 2, {7, 1}, !broken);
    });
    expect_rule("duplicate", [&](ScriptedCluster& cluster, bool broken) {
        execute(cluster, 2, {7, 1}, true);
        execute(cluster, 3, {7, 1}, broken);
    });
    expect_rule("recently used", [&](ScriptedCluster& cluster, bool broken) {
        execute(cluster, 2, {7, 1}, true);
        execute(cluster, 3, {8, 1}, true);
        execute(cluster, broken ? 4 : 5, {7, 2}, false);
    });
}

}  // namespace
}  // namespace squall::harness::sim
