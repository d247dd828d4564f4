// Each rule is tested with a violation and with its correct twin.
#include "harness/drivers/sim/extra/step_rules.hpp"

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
checker::Check check_twins(const Script& script) {
    const auto check = [&script](bool broken) {
        ScriptedCluster cluster = following();
        script(cluster, broken);
        return cluster.step().step_check();
    };
    EXPECT_EQ(check(false).reason, "");
    return check(true);
}

template <typename Script>
void expect_rule(const std::string& rule, const Script& script) {
    SCOPED_TRACE(rule);
    const checker::Check check = check_twins(script);
    EXPECT_EQ(check.rule, rule) << check.reason;
    EXPECT_TRUE(check.headline.starts_with("{} "));
    EXPECT_NE(check.node, 0U);
}

template <typename Script>
void expect_deviation(const std::string& words, const Script& script) {
    SCOPED_TRACE(words);
    ScriptedCluster usual = following();
    script(usual, false);
    EXPECT_EQ(usual.step().step_check().deviations, std::vector<std::string>());
    const checker::Check check = check_twins(script);
    EXPECT_EQ(check.reason, "");
    ASSERT_EQ(check.deviations.size(), 1U);
    EXPECT_NE(check.deviations[0].find(words), std::string::npos) << check.deviations[0];
}

TEST(StepRules, ARequestGetsAResponseInTheCurrentTerm) {
    expect_deviation("does not respond", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, Heartbeat{0, 0, 0});
        if (!broken) {
            cluster.sends(3, HeartbeatReply{1, 0});
        }
    });
    expect_deviation("does not respond", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, raft::VoteRequest{0, {}, true})
            .sends(broken ? 1 : 3, raft::VoteReply{1, 0, true, false});
    });
    expect_deviation("without its current term", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, Heartbeat{1, 0, 0}).sends(1, HeartbeatReply{broken ? 0U : 1U, 0});
    });
}

TEST(StepRules, AFollowerAdoptsTermLeaderAndCommitIndex) {
    expect_rule("response-term", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, HeartbeatReply{2, 0}).becomes(raft::Role::follower, broken ? 1 : 2);
    });
    expect_rule("follow-leader", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(3, Heartbeat{2, 0, 0})
            .becomes(raft::Role::follower, 2, broken ? 0 : 3)
            .sends(3, HeartbeatReply{2, 0});
    });
    expect_deviation("commit index", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, Heartbeat{1, 1, 0})
            .commits(broken ? 0 : 1)
            .sends(1, HeartbeatReply{1, 0});
    });
}

TEST(StepRules, ARejectionSuggestsAnEarlierIndex) {
    expect_deviation("earlier index", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, AppendRequest{1, {1, 2}, {}, 0})
            .sends(1, AppendReply{1, false, 2, 0, {0, broken ? 3U : 2U}});
    });
}

TEST(StepRules, MessagesKeepTheirSizeLimits) {
    expect_deviation("a batch above", [](ScriptedCluster& cluster, bool broken) {
        const raft::Entry half{
            1, 1, raft::EntryKind::command, std::string((128U << 10U) + (broken ? 1 : 0), 'x')};
        cluster.at(1).sends(2, AppendRequest{1, {}, {half, half}, 0});
    });
}

TEST(StepRules, TimersAreRandomAndNeitherEarlyNorOverdue) {
    const raft::VoteRequest campaign{2, {1, 1}, true};
    expect_deviation("minimum election timeout", [&](ScriptedCluster& cluster, bool broken) {
        cluster.heartbeat(2).after_ms(broken ? 99 : 100).at(2).sends(3, campaign);
    });
    expect_deviation("same election timeout", [&](ScriptedCluster& cluster, bool broken) {
        for (int i = 0; i < 4; ++i) {
            cluster.after_ms(200).sends(3, campaign).sets_timer_ms(broken ? 100 : 100 + i).step();
        }
    });
    expect_rule("timer-expired", [](ScriptedCluster& cluster, bool broken) {
        cluster.sets_timer_ms(broken ? -2 : 0);
    });
}

TEST(StepRules, OnlyAVoterThatHasCaughtUpCampaigns) {
    expect_deviation("without being a voter", [](ScriptedCluster& cluster, bool broken) {
        cluster.configures(2, {1, 3})
            .step()
            .commits(broken ? 2 : 1)
            .becomes(raft::Role::pre_candidate, 1);
    });
    expect_rule("candidate-identity", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(3).joins().step().configures(1, {1, 2, 3}).step().syncs().step();
        cluster.receives(1, AppendRequest{1, {1, 1}, {}, broken ? 2U : 1U})
            .becomes(raft::Role::follower, 1, 1);
        cluster.sends(1, AppendReply{1, true, 1, 1, {}})
            .step()
            .becomes(raft::Role::pre_candidate, 1);
    });
    expect_rule("newcomer-mark", [](ScriptedCluster& cluster, bool broken) {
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
    expect_rule("newcomer-mark", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(3).joins().step().votes(1, broken ? raft::no_node : raft::joining_mark);
    });
}

TEST(StepRules, AConfigurationNamesOnlyMembersAndPromotesOnlyCurrentOnes) {
    expect_deviation("former member", [](ScriptedCluster& cluster, bool broken) {
        raft::Membership members{1, 2};
        members.addresses[broken ? 3 : 2] = "a";
        cluster.at(1).configures(2, members);
    });
    expect_deviation("fully caught up", [](ScriptedCluster& cluster, bool broken) {
        cluster.configures(2, {1}).step().at(1).configures(2, {1}).step().configures(
            3, {1, broken ? 3U : 2U});
    });
}

TEST(StepRules, ALeaderCountsExactlyTheAcknowledgementsOfItsTerm) {
    expect_rule("match-acknowledged", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1)
            .receives(2, AppendReply{broken ? 0U : 1U, true, 0, 1, {}})
            .believes_match(2, 1);
    });
    expect_deviation("ignores an ack", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1).receives(2, AppendReply{1, true, 0, 1, {}}).believes_match(2, broken ? 0 : 1);
    });
    expect_deviation("whole log", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1)
            .receives(2, AppendReply{1, true, 0, 1, {}})
            .sends(broken ? 3 : 2, raft::TimeoutNow{1});
    });
}

TEST(StepRules, ALeaderStepsDownExactlyWhenItCannotServe) {
    expect_deviation("steps down", [](ScriptedCluster& cluster, bool broken) {
        cluster.heartbeat(2).after_ms(broken ? 99 : 200).ticks().becomes(raft::Role::follower, 1);
    });
    expect_deviation("disk has hung", [](ScriptedCluster& cluster, bool broken) {
        cluster.at(1).appends({1, 2}).step().receives(2, AppendReply{1, true, 1, 2, {}}).step();
        cluster.ticks().believes_match(2, 2).sends(2, Heartbeat{1, 0, 0}).step();
        cluster.after_ms(broken ? 401 : 400).believes_match(2, 2);
    });
}

TEST(StepRules, NodesNeitherRepeatResponsesNorDiscardMatchingLogs) {
    expect_deviation("more responses", [](ScriptedCluster& cluster, bool broken) {
        cluster.receives(1, Heartbeat{1, 0, 0}).sends(1, HeartbeatReply{1, 0});
        if (broken) {
            cluster.sends(1, HeartbeatReply{1, 0});
        }
    });
    expect_deviation("already has", [](ScriptedCluster& cluster, bool broken) {
        cluster.writes({.snapshot = raft::Snapshot{{1, broken ? 1U : 2U}, {1, 2, 3}, nullptr},
                        .discard_log = true});
    });
}

TEST(StepRules, ARemovedVoterKeepsItsTimerUntilTheRemovalIsCommitted) {
    expect_rule("election-timer", [](ScriptedCluster& cluster, bool broken) {
        cluster.configures(2, {1, 3}).step().commits(broken ? 1 : 2).ticks().sets_timers(false);
    });
}

TEST(StepRules, MessagePoliciesHaveBounds) {
    expect_rule("message-term", [](ScriptedCluster& cluster, bool broken) {
        cluster.sends(1, HeartbeatReply{broken ? 2U : 0U, 0});
    });
    expect_rule("message-size", [](ScriptedCluster& cluster, bool broken) {
        const raft::Entry full{1, 1, raft::EntryKind::command, std::string(256U << 10U, 'x')};
        cluster.at(1).sends(2, AppendRequest{1, {}, std::vector(broken ? 9 : 8, full), 0});
    });
    expect_rule("inform-candidate", [](ScriptedCluster& cluster, bool broken) {
        cluster.becomes(raft::Role::follower, 1, broken ? 0 : 1)
            .step()
            .receives(3, raft::VoteRequest{0, {}, true});
    });
    expect_rule("inform-candidate", [](ScriptedCluster& cluster, bool broken) {
        cluster.has_lost_data(!broken)
            .becomes(raft::Role::follower, 1, 0)
            .step()
            .receives(3, raft::VoteRequest{0, {}, true});
    });
}

TEST(StepRules, LogPoliciesHaveBounds) {
    expect_rule("snapshot-keeps-suffix", [](ScriptedCluster& cluster, bool broken) {
        cluster.appends({1, 2}).step().writes(
            {.snapshot = raft::Snapshot{{1, broken ? 1U : 2U}, {1, 2, 3}, nullptr},
             .discard_log = true});
    });
    expect_rule("compaction-covered", [](ScriptedCluster& cluster, bool broken) {
        cluster.writes(
            {.snapshot = raft::Snapshot{{1, 1}, {1, 2, 3}, nullptr}, .compact_to = broken ? 2 : 1});
    });
    expect_rule("former-members", [](ScriptedCluster& cluster, bool broken) {
        raft::Membership members{1, 2};
        members.addresses[3] = "a";
        for (raft::Index index = 2; index < (broken ? 18U : 17U); ++index) {
            cluster.at(1).configures(index, members).step();
        }
    });
    expect_rule("promotion-lag", [](ScriptedCluster& cluster, bool broken) {
        const raft::Index index = broken ? 257 : 256;
        cluster.at(1).configures(index, {1}).step().configures(index + 1, {1, 3});
    });
}

TEST(StepRules, TimingPoliciesHaveBounds) {
    const raft::VoteRequest campaign{2, {1, 1}, true};
    expect_rule("timer-reset", [&](ScriptedCluster& cluster, bool broken) {
        cluster.heartbeat(2).after_ms(broken ? 9 : 10).at(2).sends(3, campaign);
    });
    expect_rule("timeouts-differ", [&](ScriptedCluster& cluster, bool broken) {
        for (int i = 0; i < 16; ++i) {
            cluster.after_ms(200).at(2).sends(3, campaign).sets_timer_ms(100).step();
            cluster.at(1).sends(3, campaign).sets_timer_ms(broken ? 100 : 150).step();
        }
    });
    expect_rule("stable-leader", [](ScriptedCluster& cluster, bool broken) {
        for (int i = 0; i < 5; ++i) {
            cluster.at(1).becomes(raft::Role::leader, 1, 1).step().after_ms(broken ? 10 : 800);
            cluster.heartbeat(2).ticks().becomes(raft::Role::follower, 1).step();
        }
    });
}

TEST(StepRules, TheStatusAgreesWithTheWrites) {
    expect_rule("status-indices", [](ScriptedCluster& cluster, bool broken) {
        if (broken) {
            cluster.overstates_log();
        }
    });
}

TEST(StepRules, OnlyTheFirstNoOpOfATermKeepsTheConfigurationPending) {
    expect_rule("status-configuration", [](ScriptedCluster& cluster, bool broken) {
        const raft::Term term = broken ? 2 : 1;
        cluster.at(1).commits(1).step();
        if (broken) {
            cluster.becomes(raft::Role::leader, term, 1);
        }
        cluster.appends({term, 2, raft::EntryKind::noop, {}}).step();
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
    expect_deviation("has room", [&](ScriptedCluster& cluster, bool broken) {
        execute(cluster, 2, {7, 1}, !broken);
    });
    expect_rule("session-order", [&](ScriptedCluster& cluster, bool broken) {
        execute(cluster, 2, {7, 2}, broken);
    });
    expect_rule("session-retained", [&](ScriptedCluster& cluster, bool broken) {
        execute(cluster, 2, {7, 1}, true);
        execute(cluster, 3, {8, 1}, true);
        execute(cluster, broken ? 4 : 5, {7, 2}, false);
    });
}

}  // namespace
}  // namespace squall::harness::sim
