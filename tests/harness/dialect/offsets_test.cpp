// Violations that a constant offset of an index may explain.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "talk.hpp"

namespace squall::harness::dialect {
namespace {

using ::testing::HasSubstr;

TEST(Dialect, AnOffsetThatExplainsEveryViolationMustBeConfirmed) {
    Talk talk;
    EXPECT_TRUE(talk.replicate(1).observer.holds());
    EXPECT_EQ(talk.result(), "unknown");
    EXPECT_THAT(talk.reasons, HasSubstr(R"(commit = "leader_commit - 1")"));

    std::string mapping = talk.record.guessed_mapping;
    EXPECT_EQ(Talk({}, mapping).replicate(1).result(), "");
    EXPECT_EQ(Talk({}, mapping.erase(mapping.rfind(" - 1"), 4)).replicate(1).result(),
              "commit-quorum");
    EXPECT_EQ(Talk().replicate(2).result(), "commit-quorum");
    EXPECT_EQ(Talk().replicate(2).idle(Talk::entries + 2).result(), "unknown");
}

TEST(Dialect, AnIdleLeaderShowsThatItsCommitFieldCounts) {
    Talk correct;
    EXPECT_EQ(correct.replicate(1).idle(Talk::entries + 1).result(), "");
    EXPECT_THAT(correct.record.guessed_mapping, HasSubstr(R"(commit = "leader_commit - 1", )"));
    EXPECT_TRUE(qualifies_verdict(correct.record.trace_checks.back()));
    EXPECT_THAT(correct.record.trace_checks.back().details,
                ::testing::ElementsAre(HasSubstr("read as a count")));

    Talk plain;
    EXPECT_EQ(plain.open().result(), "");
    EXPECT_FALSE(std::ranges::any_of(plain.record.trace_checks, qualifies_verdict));

    EXPECT_EQ(Talk().replicate(2).idle(Talk::entries + 1).result(), "commit-quorum");
}

TEST(Dialect, ADoubtHidesNoOtherViolation) {
    Talk talk;
    talk.replicate(1).elect(1, 2, Talk::entries - 1);

    EXPECT_FALSE(talk.observer.holds());
    EXPECT_EQ(talk.result(), "vote-up-to-dateunknown");
}

TEST(Dialect, TwoOffsetsAreDoubtedTogether) {
    Talk talk;
    talk.replicate(1).say(
        2, 3, "'type':'request_vote','term':2,'last_log_term':1,'last_log_index':21");

    EXPECT_EQ(talk.result(), "unknownunknown");
}

TEST(Dialect, CandidatesAndSnapshotsMayCountDifferently) {
    for (const auto& [excess, result] :
         std::map<int, std::string>{{0, ""}, {1, "unknown"}, {3, "candidate-log"}}) {
        const std::string last = std::to_string(Talk::entries + excess);
        Talk vote;
        vote.open().say(
            2, 3, "'type':'request_vote','term':2,'last_log_term':1,'last_log_index':" + last);
        EXPECT_EQ(vote.result(), result);

        Talk snapshot(nameless());
        snapshot.open().say(1,
                            3,
                            "'type':'e','term':1,'last_included_term':1,'last_included_index':" +
                                std::to_string(Talk::entries - excess));
        snapshot.say(3, 1, "'type':'f','term':1");
        snapshot.say(3, 1, "'type':'a','term':2,'last_log_term':1,'last_log_index':$I");
        EXPECT_EQ(snapshot.result(), result);
        EXPECT_THAT(snapshot.record.guessed_mapping,
                    HasSubstr(R"("snapshot_response", when = "type=f")"));
    }
}

}  // namespace
}  // namespace squall::harness::dialect
