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
}

TEST(Dialect, ACommitOffsetOfAnySizeIsADoubtUntilTheLeaderIsIdle) {
    for (const int excess : {2, 3, 10}) {
        for (const bool idle : {false, true}) {
            Talk talk;
            EXPECT_TRUE(talk.replicate(excess).observer.holds());
            EXPECT_EQ((idle ? talk.idle(Talk::entries + excess) : talk).result(), "unknown");
            EXPECT_THAT(talk.reasons, HasSubstr("leader_commit - " + std::to_string(excess) + '"'));
            EXPECT_EQ(Talk({}, talk.record.guessed_mapping).replicate(excess).result(), "");
        }
        EXPECT_EQ(Talk().open(excess).result(), "commit-quorum");
    }
    // The first commit was exact, so no constant offset explains the last one.
    Talk broken;
    broken.replicate(0).append(Talk::entries, Talk::entries + 2);
    EXPECT_FALSE(broken.observer.holds());
}

TEST(Dialect, AnOffsetInThePositionOfAppendsMustBeConfirmed) {
    for (const int excess : {1, 2, 10}) {
        for (const int commit_excess : {0, excess}) {
            const auto converse = [&](Talk& talk, int lead) {
                talk.replicate(commit_excess + lead).idle(Talk::entries + commit_excess);
                return talk.campaign(2, 2, Talk::entries).result();
            };
            const Speech speech{.previous_excess = excess};
            Talk guessed(speech);
            EXPECT_THAT(converse(guessed, 0), ::testing::MatchesRegex("(unknown)+"));
            EXPECT_THAT(guessed.reasons, HasSubstr("prev_log_index - " + std::to_string(excess)));

            Talk confirmed(speech, guessed.record.guessed_mapping);
            EXPECT_EQ(converse(confirmed, 0), "");
            Talk broken(speech, guessed.record.guessed_mapping);
            EXPECT_EQ(converse(broken, 1), "commit-quorum");
        }
    }
    Talk gap;
    gap.open().append(Talk::entries + 1, Talk::entries);
    EXPECT_EQ(gap.result(), "append-consistency");
}

TEST(Dialect, AMatchIndexFollowsTheOffsetOfAppendsThatItWasCalibratedWith) {
    const Speech speech{.accept = nameless().accept, .previous_excess = 1};
    Talk talk(speech, "", true);
    const auto store = [&talk](checker::rules::Index index) {
        talk.observer.rules().traced({.node = 2, .body = checker::TraceDurable{.index = index}});
    };
    talk.elect(1, 1, 0);
    // A longer batch precedes the first response, which makes the match index seem one lower.
    std::string batch = speech.append;
    talk.say(1, 2, batch.insert(batch.find("$E") + 2, "," + speech.entry));
    for (int previous = 0; previous < Talk::entries; ++previous) {
        store(static_cast<checker::rules::Index>(previous) + 1);
        talk.append(previous, 0);
    }

    EXPECT_THAT(talk.result(), ::testing::MatchesRegex("(unknown)+"));
    EXPECT_THAT(talk.record.guessed_mapping, HasSubstr(R"(index = "match", )"));
}

TEST(Dialect, AnOffsetIsDoubtedEvenIfAPositionEqualsTheEndOfTheFirstBatch) {
    const Speech speech{.previous_excess = 1};
    Talk talk(speech);
    talk.elect(1, 1, 0);
    talk.say(1,
             3,
             "'type':'append_entries','msg_id':900,'term':1,'prev_log_index':2,'prev_log_term':1,"
             "'entries':[$E],'leader_commit':0");
    std::string batch = speech.append;
    talk.say(1, 2, batch.insert(batch.find("$E") + 2, "," + speech.entry));
    talk.say(2, 1, speech.accept);
    for (int previous = 2; previous < Talk::entries; ++previous) {
        talk.append(previous, 0);
    }

    EXPECT_THAT(talk.result(), ::testing::MatchesRegex("(unknown)+"));
    EXPECT_THAT(talk.reasons, HasSubstr("prev_log_index - 1"));
}

TEST(Dialect, TheCommitFieldMayHaveAnotherOffsetThanAppends) {
    for (const auto& [previous, commit] : {std::pair(1, 2), {2, 1}, {1, 3}, {3, 1}}) {
        Talk talk({.previous_excess = previous});
        talk.replicate(commit).idle(Talk::entries + commit);

        EXPECT_THAT(talk.result(), ::testing::MatchesRegex("(unknown)+"));
        EXPECT_THAT(talk.record.guessed_mapping,
                    HasSubstr("prev_log_index - " + std::to_string(previous)));
        EXPECT_THAT(talk.record.guessed_mapping,
                    HasSubstr("leader_commit - " + std::to_string(commit)));
    }
}

TEST(Dialect, AnOffsetOfAppendsExplainsNoPrematureCommit) {
    Talk talk({.previous_excess = 1});
    static_cast<void>(talk.open(1).result());

    EXPECT_THAT(talk.record.guessed_mapping, ::testing::Not(HasSubstr("leader_commit - ")));
    Talk confirmed({.previous_excess = 1}, talk.record.guessed_mapping);
    EXPECT_EQ(confirmed.open(1).result(), "commit-quorum");
}

TEST(Dialect, AValidTraceCheckHidesNoDoubt) {
    Talk talk;
    talk.record.trace_checks = {{.name = "commit-certificate", .detector = "trace"}};

    EXPECT_EQ(talk.replicate(2).result(), "unknown");
}

TEST(Dialect, TheFirstResponsesShowTheOffsetOfAMatchIndex) {
    for (const int excess : {-1, 1, 2, 4}) {
        const Speech speech{.accept = nameless().accept, .match_excess = excess};
        Talk correct(speech);
        EXPECT_EQ(correct.open().result(), "");
        EXPECT_THAT(correct.record.guessed_mapping,
                    HasSubstr(excess < 0 ? "match + 1" : "match - " + std::to_string(excess)));
        EXPECT_EQ(Talk(speech).open(1).result(), "commit-quorum");
    }
}

TEST(Dialect, ACandidatesOffsetIsADoubtUnlessAnotherCandidateIsExact) {
    for (const int excess : {-1, 1, 2, 10}) {
        Talk guessed;
        EXPECT_EQ(guessed.open().campaign(2, 2, Talk::entries + excess).result(), "unknown");

        Talk confirmed({}, guessed.record.guessed_mapping);
        EXPECT_EQ(confirmed.open().campaign(2, 2, Talk::entries + excess).result(), "");

        Talk broken;
        broken.open().campaign(2, 2, Talk::entries).campaign(2, 3, Talk::entries + excess);
        EXPECT_EQ(broken.result(), "candidate-log");
    }
    EXPECT_EQ(Talk().open().campaign(2, 2, Talk::entries - 2).result(), "candidate-log");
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
    talk.replicate(1).elect(1, 2, Talk::entries - 2);

    EXPECT_FALSE(talk.observer.holds());
    EXPECT_EQ(talk.result(), "vote-up-to-dateunknown");
}

TEST(Dialect, TwoOffsetsAreDoubtedTogether) {
    Talk talk;
    talk.replicate(1).say(
        2, 3, "'type':'request_vote','term':2,'last_log_term':1,'last_log_index':21");

    EXPECT_EQ(talk.result(), "unknownunknown");
}

TEST(Dialect, SnapshotsMayCountDifferently) {
    for (const auto& [excess, result] : std::map<int, std::string>{
             {0, ""}, {1, "unknown"}, {2, "unknown"}, {3, "candidate-log"}}) {
        Talk snapshot(nameless());
        snapshot.open().say(1,
                            3,
                            "'type':'e','term':1,'last_included_term':1,'last_included_index':" +
                                std::to_string(Talk::entries - excess));
        snapshot.say(3, 1, "'type':'f','term':1");
        snapshot.campaign(2, 2, Talk::entries);
        snapshot.say(3, 1, "'type':'a','term':2,'last_log_term':1,'last_log_index':$I");
        EXPECT_EQ(snapshot.result(), result);
        EXPECT_THAT(snapshot.record.guessed_mapping,
                    HasSubstr(R"("snapshot_response", when = "type=f")"));
    }
}

}  // namespace
}  // namespace squall::harness::dialect
