#include <gtest/gtest.h>

#include "checker/trace/trace.hpp"
#include "tests/checker/support/traced_cluster.hpp"

namespace squall::checker {
namespace {

/// n2 follows and holds entries 1 to 7, of terms 1, 1, 1, 2, 2, 2, 2.
TracedCluster follower(TraceOrder order = TraceOrder::per_node) {
    TracedCluster cluster(order);
    cluster.start(2).add(2, TraceAppend{1, {1, 1, 1}}).add(2, TraceAppend{4, {2, 2, 2, 2}});
    cluster.add(2, TraceDurable{2, 7});
    return cluster;
}

TEST(TruncateOnConflict, AnOldShortAppendThatShortensTheLogIsFound) {
    TracedCluster cluster = follower();
    cluster.add(2, TraceAppend{3, {1, 2}});

    EXPECT_EQ(cluster.violated(), "truncate-on-conflict");
    EXPECT_EQ(cluster.check("truncate-on-conflict").reason,
              "Truncation on Conflict Only (figure 2, AppendEntries): n2 replaced its log from "
              "index 3 on by entries up to 4 of term 2, which it held already, and deleted the "
              "following entries up to index 7, which did not conflict (n2 incarnation 1 event 4)");
}

TEST(TruncateOnConflict, WhatIsSentAgainLaterDoesNotUndoTheLoss) {
    TracedCluster cluster = follower();
    cluster.add(2, TraceAppend{3, {1, 2}})
        .add(2, TraceDurable{2, 4})
        .add(2, TraceAppend{5, {2, 2, 2}});

    EXPECT_EQ(cluster.violated(), "truncate-on-conflict");
}

TEST(TruncateOnConflict, AConflictDeletesWhatFollows) {
    TracedCluster cluster = follower();
    cluster.add(2, TraceAppend{5, {3}}).add(2, TraceAppend{4, {2, 4}});

    EXPECT_EQ(cluster.violated(), "");
}

TEST(TruncateOnConflict, ARecoveredLogThatGetsShorterIsFound) {
    TracedCluster cluster;
    // Only the last entry is known; what its leader put before it in the same term is there, too.
    cluster.start(2, {.last_term = 2, .last_index = 9}).add(2, TraceAppend{6, {2}});

    EXPECT_EQ(cluster.violated(), "truncate-on-conflict");

    TracedCluster unclear;
    unclear.start(2, {.last_term = 2, .last_index = 9}).add(2, TraceAppend{6, {1}});

    EXPECT_EQ(unclear.violated(), "") << "what stood at index 6 was never told";
}

TEST(TruncateOnConflict, ADiskThatLostWhatWasNeverSyncedIsNoAppend) {
    TracedCluster cluster = follower();
    cluster.start(2, {.last_term = 2, .last_index = 5}).add(2, TraceAppend{6, {2, 2}});

    EXPECT_EQ(cluster.violated(), "");
}

TEST(TruncateOnConflict, ASnapshotThatIsNotToldYetLeavesAGap) {
    TracedCluster cluster = follower(TraceOrder::real);
    cluster.add(2, TraceCommit{20, 2, {}}).add(2, TraceAppend{21, {2}});
    cluster.add(2, TraceSnapshot{true, 2, 20, 77}).add(2, TraceAppend{22, {2}});

    EXPECT_EQ(cluster.check("truncate-on-conflict").verdict, Verdict::valid);
}

TEST(TruncateOnConflict, WholeMessagesMayBeToldWhereNothingIsLost) {
    TracedCluster cluster = follower();
    cluster.add(2, TraceAppend{4, {2, 2, 2, 2}}).add(2, TraceAppend{6, {2, 2, 2}});

    EXPECT_EQ(cluster.violated(), "");
}

TEST(TruncateOnConflict, EntriesOfAMessageMayBeToldOneByOne) {
    TracedCluster cluster = follower();
    cluster.add(2, TraceAppend{5, {2}}).add(2, TraceAppend{6, {2}}).add(2, TraceAppend{7, {2}});
    cluster.add(2, TraceDurable{2, 7}).add(2, TraceAppend{5, {2}}).add(2, TraceAppend{6, {3}});

    EXPECT_EQ(cluster.violated(), "");
}

TEST(TruncateOnConflict, ANodeThatEvidentlyKeptTheRestIsNotJudged) {
    TracedCluster cluster = follower();
    cluster.add(2, TraceAppend{5, {2}}).add(2, TraceAppend{8, {2}});
    EXPECT_EQ(cluster.violated(), "") << "index 8 follows on 7, which it had kept";

    cluster.add(2, TraceDurable{2, 8}).add(2, TraceAppend{8, {2, 2}}).add(2, TraceAppend{8, {2}});
    EXPECT_EQ(cluster.violated(), "");
}

TEST(TruncateOnConflict, TheSimulatorsNodesReplaceNothingByItsLike) {
    TracedCluster files = follower();
    files.add(2, TraceAppend{6, {2, 2, 2}});
    TracedCluster simulated = follower(TraceOrder::real);
    simulated.add(2, TraceAppend{6, {2, 2, 2}});

    EXPECT_EQ(files.violated(), "");
    EXPECT_EQ(simulated.violated(), "truncate-on-conflict");
}

TEST(TruncateOnConflict, LeadersAreJudgedByAnotherInvariant) {
    TracedCluster cluster;
    cluster.start(1).add(1, leads(1, 1)).add(1, TraceAppend{1, {1, 1, 1}});
    cluster.add(1, TraceAppend{2, {1}});

    EXPECT_EQ(cluster.violated(), "leader-append-only");
}

}  // namespace
}  // namespace squall::checker
