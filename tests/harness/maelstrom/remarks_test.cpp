#include "harness/systems/maelstrom/remarks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::harness::maelstrom {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// Three nodes that do what a Raft does.
ProgramHabits usual() {
    ProgramHabits habits;
    habits.messages = true;
    habits.nodes = {{1, {}}, {2, {}}, {3, {}}};
    return habits;
}

TEST(Remarks, OfAProgramThatDoesAsItShouldThereIsNothingToSay) {
    ProgramHabits habits = usual();
    habits.nodes[1].came_back = true;     // And has something on disk.
    habits.nodes[2].left_nothing = true;  // And was never killed.

    EXPECT_THAT(remarks(habits, 3), IsEmpty());
    EXPECT_FALSE(links_check(habits, 3));
}

TEST(Remarks, WithoutMessagesBetweenNodesLinksCannotBeCut) {
    ProgramHabits habits = usual();
    habits.messages = false;

    EXPECT_THAT(
        remarks(habits, 3),
        ElementsAre("no messages between nodes pass through Squall, so links cannot be cut"));
    EXPECT_THAT(remarks(habits, 1), IsEmpty()) << "one node has nobody to talk to";
}

TEST(Remarks, ALeaderPatternThatMatchesNothingIsSaid) {
    ProgramHabits habits = usual();
    habits.leaders_unseen = true;

    EXPECT_THAT(
        remarks(habits, 3),
        ElementsAre(::testing::HasSubstr("matches --leader-pattern, so leaders are unknown")));
}

TEST(Remarks, KilledNodesThatLeaveNothingForget) {
    ProgramHabits habits = usual();
    habits.nodes[1] = {.came_back = true, .left_nothing = true, .deaf_since = {}};
    habits.nodes[3] = habits.nodes[1];

    EXPECT_THAT(remarks(habits, NodeNames(3, true)),
                ElementsAre(::testing::AllOf(
                    ::testing::StartsWith(
                        "SQUALL_DATA_DIR is empty, so killed nodes lose their state (n1, n0)"),
                    ::testing::HasSubstr("--nemesis partition"))));
}

TEST(Remarks, ANodeThatReadsNothingIsNamedWithTheMoment) {
    ProgramHabits habits = usual();
    habits.nodes[3].deaf_since = std::chrono::milliseconds(12'140);

    EXPECT_THAT(remarks(habits, 3), ElementsAre("n3 has not read its input since 12.1 s"));
}

TEST(Remarks, SilentNodesNeedNoLinksOnlyIfTheirStateIsAccountedFor) {
    ProgramHabits habits = usual();
    habits.messages = false;
    habits.successes = 100;
    EXPECT_FALSE(links_check(habits, 3)) << "they may replicate over their own sockets";
    habits.store_requests = 3;
    EXPECT_FALSE(links_check(habits, 3)) << "they may only have exchanged addresses";
    habits.store_requests = 100;
    EXPECT_TRUE(links_check(habits, 3));

    habits.store_requests = 0;
    habits.replicated = false;
    EXPECT_TRUE(links_check(habits, 3));
    habits.messages = true;
    EXPECT_FALSE(links_check(habits, 3));
}

}  // namespace
}  // namespace squall::harness::maelstrom
