// Rules of the dissertation over traces: a violation, its correct twin, and missing events.
#include <cstdint>
#include <optional>
#include <vector>

#include <gtest/gtest.h>

#include "checker/trace/trace.hpp"
#include "tests/checker/support/traced_cluster.hpp"

namespace squall::checker {
namespace {

/// Five nodes have persisted term 1 without a vote.
TracedCluster before_election(TraceOrder order) {
    TracedCluster cluster(order);
    for (NodeId node = 1; node <= 5; ++node) {
        cluster.start(node).add(node, TraceHardState{1, 0});
    }
    return cluster;
}

TracedCluster elected_by(const TraceConfiguration& configuration,
                         const std::vector<NodeId>& votes) {
    TracedCluster cluster = before_election(TraceOrder::real);
    for (const NodeId node : votes) {
        cluster.add(node, TraceHardState{1, 1});
    }
    cluster.add(1, configuration).add(1, leads(1, 1));
    return cluster;
}

TEST(ElectionQuorums, CountOnlyVoters) {
    const TraceConfiguration members{0, {1, 2, 3}, {}, {4}};

    EXPECT_EQ(elected_by(members, {1, 2}).violated(), "");
    EXPECT_EQ(elected_by(members, {1, 4, 5}).check("election-safety").anomaly,
              Anomaly::led_without_quorum);
}

TEST(ElectionQuorums, NeedBothHalvesOfAJointConfiguration) {
    const TraceConfiguration members{0, {1, 4, 5}, {1, 2, 3}, {}};

    EXPECT_EQ(elected_by(members, {1, 2, 4}).violated(), "");
    EXPECT_EQ(elected_by(members, {1, 2, 3}).violated(), "election-safety");
    EXPECT_EQ(elected_by(members, {1, 4, 5}).violated(), "election-safety");
}

TEST(ElectionQuorums, CountALateVoteOnlyInFiles) {
    for (const TraceOrder order : {TraceOrder::real, TraceOrder::per_node}) {
        TracedCluster cluster = before_election(order);
        cluster.add(1, TraceConfiguration{0, {1, 2}, {}, {}}).add(1, leads(1, 1));

        cluster.add(2, TraceHardState{1, 1}).add(2, TraceRole{"follower", 1, 1});

        EXPECT_EQ(cluster.violated(), order == TraceOrder::real ? "election-safety" : "");
    }
}

TEST(ElectionQuorums, CountAVoteThatALaterTermMayHaveReplaced) {
    TracedCluster cluster = before_election(TraceOrder::real);
    cluster.add(2, TraceHardState{2, 0});

    cluster.add(1, TraceConfiguration{0, {1, 2}, {}, {}}).add(1, leads(1, 1));

    EXPECT_EQ(cluster.violated(), "");
}

TEST(ElectionQuorums, NeedProofInFiles) {
    TracedCluster cluster = before_election(TraceOrder::per_node);
    cluster.add(1, TraceConfiguration{0, {1, 2, 3}, {}, {}}).add(1, leads(1, 1));
    cluster.add(2, TraceHardState{1, 2});
    EXPECT_EQ(cluster.violated(), "") << "the trace of n3 may lack its vote";

    cluster.add(3, TraceRole{"follower", 1, 1});

    EXPECT_EQ(cluster.violated(), "election-safety");
}

TEST(ElectionQuorums, TakeFixedVotersFromCommits) {
    TracedCluster cluster = before_election(TraceOrder::real);
    cluster.add(1, leads(1, 1)).add(1, TraceAppend{1, {1, 1}});
    cluster.add(1, TraceDurable{1, 2}).add(2, TraceDurable{1, 2});
    EXPECT_EQ(cluster.violated(), "");

    cluster.add(1, TraceCommit{1, 1, {{1, 1}, {2, 1}, {3, 0}}});
    EXPECT_EQ(cluster.violated(), "election-safety");

    cluster.add(1, TraceCommit{2, 1, {{1, 2}, {2, 2}}});
    EXPECT_EQ(cluster.violated(), "") << "the voters change, so those of the election are unknown";
}

TEST(ElectionQuorums, AreUncheckedWithoutVotes) {
    TracedCluster cluster(TraceOrder::real);
    cluster.start(1).start(2).add(1, TraceConfiguration{0, {1, 2}, {}, {}}).add(1, leads(1, 1));

    EXPECT_EQ(cluster.add(2, TraceRole{"follower", 1, 1}).violated(), "");
    EXPECT_EQ(cluster.check("election-safety").details.size(), 1U);
    EXPECT_TRUE(
        elected_by({0, {1, 2, 6}, {}, {}}, {1, 2}).check("election-safety").details.empty());
}

TEST(CommitQuorums, NameANodeThatTracesNoDurability) {
    TracedCluster cluster(TraceOrder::per_node);
    cluster.start(1).start(2).add(1, leads(1, 1)).add(1, TraceAppend{1, {1}});
    cluster.add(1, TraceDurable{1, 1}).add(1, TraceCommit{1, 1, {{1, 1}, {2, 1}}});
    EXPECT_EQ(cluster.check("commit-certificate").details.size(), 1U);

    cluster.add(2, TraceDurable{1, 1});

    EXPECT_TRUE(cluster.check("commit-certificate").details.empty());
}

TEST(EntryTerms, ALeaderAppendsItsOwn) {
    const auto appends = [](bool traces_role, std::uint64_t term) {
        TracedCluster cluster;
        cluster.start(1);
        if (traces_role) {
            cluster.add(1, leads(3, 1));
        }
        cluster.add(1, TraceAppend{1, {term}})
            .add(1, TraceAppend{2, {3}})
            .add(1, TraceDurable{3, 2});
        return cluster.add(1, TraceCommit{2, 3, {{1, 2}}}).violated();
    };

    EXPECT_EQ(appends(true, 2), "leader-append-only");
    EXPECT_EQ(appends(true, 3), "");
    EXPECT_EQ(appends(false, 2), "");
}

TEST(EntryTerms, OfTheLeaderThatDeposesItMayBeEarlier) {
    TracedCluster cluster;
    cluster.start(1).add(1, leads(4, 1)).add(1, TraceHardState{5, 0}).add(1, TraceAppend{1, {3}});

    EXPECT_EQ(cluster.add(1, TraceRole{"follower", 5, 2}).violated(), "");
}

TEST(EntryTerms, NeverDecrease) {
    EXPECT_EQ(TracedCluster().start(1).add(1, TraceAppend{1, {2, 1}}).violated(), "log-matching");
    EXPECT_EQ(TracedCluster().start(1).add(1, TraceAppend{1, {1, 2}}).violated(), "");
    EXPECT_EQ(TracedCluster()
                  .start(1, {.last_term = 2, .last_index = 1})
                  .add(1, TraceAppend{5, {1}})
                  .violated(),
              "");
}

TEST(EntryTerms, NeverExceedTheCurrentTerm) {
    TracedCluster cluster;
    cluster.start(1).add(1, TraceRole{"follower", 1, 0}).add(1, TraceAppend{1, {2}});
    EXPECT_EQ(cluster.violated(), "") << "the role may follow the append";
    EXPECT_EQ(cluster.add(1, TraceRole{"follower", 2, 2}).violated(), "");

    cluster.add(1, TraceAppend{2, {3}}).add(1, TraceCommit{1, 2, {}});

    EXPECT_EQ(cluster.check("log-matching").anomaly, Anomaly::impossible_term);
}

TEST(MembershipRules, OneChangeIsInFlight) {
    const auto second_change = [](std::uint64_t before, std::uint64_t after, bool traces_first) {
        TracedCluster cluster;
        cluster.start(1).add(1, leads(1, 1)).add(1, TraceAppend{1, {1, 1, 1}});
        cluster.add(1, TraceCommit{1, 1, {{1, 1}, {2, 1}}});
        if (traces_first) {
            cluster.add(1, TraceConfiguration{3, {1, 2}, {}, {}});
        }
        cluster.add(1, TraceCommit{before, 1, {{1, before}, {2, before}}});
        cluster.add(1, TraceAppend{4, {1}}).add(1, TraceConfiguration{4, {1, 2, 3}, {}, {}});
        cluster.add(1, TraceCommit{after, 1, {{1, after}, {2, after}, {3, 0}}});
        return cluster.check("membership").anomaly;
    };

    EXPECT_EQ(second_change(1, 2, true), Anomaly::overlapping_changes);
    EXPECT_EQ(second_change(3, 4, true), std::nullopt);
    EXPECT_EQ(second_change(1, 3, true), std::nullopt) << "the commit may be traced last";
    EXPECT_EQ(second_change(1, 2, false), std::nullopt);
}

TEST(MembershipRules, ALearnerDoesNotCampaign) {
    const auto campaigns = [](NodeId node, bool traces_commit) {
        TracedCluster cluster;
        cluster.start(node).add(node, TraceAppend{1, {1}});
        cluster.add(node, TraceConfiguration{1, {1, 2}, {}, {3}});
        if (traces_commit) {
            cluster.add(node, TraceCommit{1, 1, {}});
        }
        return cluster.add(node, TraceRole{"pre_candidate", 1, 0}).check("membership").anomaly;
    };

    EXPECT_EQ(campaigns(3, true), Anomaly::learner_campaigned);
    EXPECT_EQ(campaigns(2, true), std::nullopt);
    EXPECT_EQ(campaigns(3, false), std::nullopt);
}

TEST(MembershipRules, OnlyItsOwnUncommittedDemotionLetsALearnerCampaign) {
    const auto campaigns = [](const TraceConfiguration& before) {
        TracedCluster cluster;
        cluster.start(3).add(3, TraceAppend{1, {1}}).add(3, before);
        cluster.add(3, TraceAppend{2, {1}}).add(3, TraceConfiguration{2, {1, 2}, {}, {3}});
        return cluster.add(3, TraceRole{"pre_candidate", 1, 0}).check("membership").anomaly;
    };

    EXPECT_EQ(campaigns({1, {1, 2, 4}, {}, {3}}), Anomaly::learner_campaigned);
    EXPECT_EQ(campaigns({1, {1, 2, 3}, {}, {}}), std::nullopt);
}

}  // namespace
}  // namespace squall::checker
