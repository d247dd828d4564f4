// A story says what matters, in the order of time, and nothing that the run does not hold.
#include "harness/verdict/report/story.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "told.hpp"

namespace squall::harness::report {
namespace {

using testing::line_that;
using testing::ms;
using testing::Told;
using testing::two_leaders;

std::string all_of(const Story& story) {
    std::string text;
    for (const Happening& line : story.lines) {
        text += line.text + "\n";
    }
    return text;
}

TEST(Story, ValidRunHasNone) {
    Told told;
    told.leads(1, 12, 1);

    const Story story = told.story();

    EXPECT_TRUE(story.lines.empty());
    EXPECT_TRUE(story.check.empty());
}

TEST(Story, TellsOfTheVoteThatWasForgotten) {
    const Story story = two_leaders().story();

    EXPECT_EQ(story.check, "election-safety");
    EXPECT_EQ(story.moment, ms(32));
    const Happening* first = line_that(story, "n1 wins term 1 with the vote of n2");
    const Happening* lost =
        line_that(story, "n2 restarts and forgets term 1, forgets its vote for n1 in term 1");
    const Happening* second = line_that(story, "n3 wins term 1 with the vote of n2");
    ASSERT_TRUE(first != nullptr && lost != nullptr && second != nullptr) << all_of(story);
    EXPECT_LT(first->at, lost->at);
    EXPECT_LT(lost->at, second->at);
    EXPECT_EQ(lost->weight, Weight::decisive);
    EXPECT_EQ(second->weight, Weight::decisive);
    EXPECT_NE(second->text.find("n1 still considers itself the leader of term 1"),
              std::string::npos);
    EXPECT_EQ(story.lines.back().text, "election-safety: n1 and n3 both led term 1");
}

TEST(Story, ShowsADecreasingTermAndNoElectionInTheOldTerm) {
    Told told;
    told.trace(1, 1, checker::TraceRole{"follower", 2, 0});
    told.trace(1, 2, checker::TraceRole{"candidate", 2, 0});
    told.trace(1, 3, checker::TraceRole{"candidate", 3, 0});
    told.votes(1, 4, 4, 0).votes(1, 5, 3, 0);
    told.operation("read", 1, 30, 40, {}).violates("x", "something");

    EXPECT_TRUE(all_of(told.story())
                    .starts_with("n1 stands for election in term 3 and does not win\n"
                                 "n1 stores term 3, although it had stored term 4\n"))
        << all_of(told.story());
}

TEST(Story, ListsObservedLeadersUnlessTracesHaveTheElections) {
    Told told;
    told.event(history::EventType::note, 10).text = "leader observed: n1";
    told.event(history::EventType::note, 20).text = "leader observed: n3, term 4";
    told.operation("read", 1, 30, 40, {}).violates("x", "something");

    EXPECT_TRUE(all_of(told.story())
                    .starts_with("n1 reports that it is the leader\n"
                                 "n3 reports that it is the leader of term 4\n"))
        << all_of(told.story());

    told.leads(3, 19, 4);
    EXPECT_EQ(all_of(told.story()).find("reports"), std::string::npos);
}

TEST(Story, OmitsTheTermOfAResponseThatHasNone) {
    Told told;
    told.operation("read", 1, 30, 40, {.index = 12}).violates("x", "something");

    EXPECT_NE(all_of(told.story()).find("nil (index 12)"), std::string::npos)
        << all_of(told.story());
}

TEST(Story, RestartThatFindsEverythingIsNotAccused) {
    Told told;
    told.votes(2, 11, 1, 1).trace(2, 12, checker::TraceAppend{.first = 1, .terms = {1, 1}});
    told.trace(2, 13, checker::TraceDurable{.term = 1, .index = 1});
    told.trace(2, 20, checker::TraceInit{.term = 1, .vote = 1, .last_term = 1, .last_index = 1});
    told.violates("x", "something");

    const Story story = told.story();

    const Happening* restart = line_that(story, "n2 restarts: term 1, voted for n1, log up to 1");
    ASSERT_NE(restart, nullptr) << all_of(story);
    EXPECT_NE(restart->text.find("entry 2 had not been durable yet"), std::string::npos);
    EXPECT_EQ(restart->weight, Weight::telling);
}

TEST(Story, RestartThatLostDurableEntriesIs) {
    Told told;
    told.trace(2, 12, checker::TraceAppend{.first = 1, .terms = {1, 1}});
    told.trace(2, 13, checker::TraceDurable{.term = 1, .index = 2});
    told.trace(2, 20, checker::TraceInit{});
    told.violates("x", "something");

    const Story story = told.story();

    const Happening* restart =
        line_that(story, "n2 restarts and has lost entries 1 to 2, which had been durable");
    ASSERT_NE(restart, nullptr) << all_of(story);
    EXPECT_EQ(restart->weight, Weight::decisive);
}

TEST(Story, EntriesThatAreThrownAwayAreNamed) {
    Told told;
    told.trace(2, 12, checker::TraceAppend{.first = 1, .terms = {1, 1}});
    told.commits(2, 13, 1, {});
    told.trace(2, 14, checker::TraceAppend{.first = 2, .terms = {2}});
    told.trace(2, 15, checker::TraceAppend{.first = 1, .terms = {3}});
    told.violates("x", "something");

    const Story story = told.story();

    const Happening* fine = line_that(story, "n2 stores entry 2 of term 2 and deletes entry 2");
    const Happening* bad = line_that(story, "n2 stores entry 1 of term 3 and deletes entries");
    ASSERT_TRUE(fine != nullptr && bad != nullptr) << all_of(story);
    EXPECT_EQ(fine->weight, Weight::telling);
    EXPECT_EQ(bad->weight, Weight::decisive);
    EXPECT_NE(bad->text.find("although it had considered that committed"), std::string::npos);
}

TEST(Story, SnapshotThatIsToldOfLateTakesNothingFromTheLogBehindIt) {
    Told told;
    told.trace(2, 12, checker::TraceAppend{.first = 3, .terms = {2, 2}});
    told.trace(2, 13, checker::TraceSnapshot{true, 2, 2, 77});
    told.trace(2, 14, checker::TraceAppend{.first = 4, .terms = {3}});
    told.trace(3, 12, checker::TraceAppend{.first = 1, .terms = {1, 1, 1}});
    told.trace(3, 13, checker::TraceSnapshot{true, 2, 2, 77});
    told.trace(3, 14, checker::TraceAppend{.first = 3, .terms = {3}});
    told.violates("x", "something");

    const Story story = told.story();

    EXPECT_NE(line_that(story, "n2 stores entry 4 of term 3 and deletes entry 4 of term 2"),
              nullptr)
        << all_of(story);
    EXPECT_EQ(all_of(story).find("n3 stores entry 3 of term 3 and deletes"), std::string::npos)
        << all_of(story);
}

TEST(Story, CommitWithoutAMajorityIsDecisive) {
    Told told;
    told.leads(1, 12, 1);
    told.commits(1, 20, 1, {{1, 1}, {2, 1}, {3, 0}});
    told.commits(1, 21, 2, {{1, 2}, {2, 1}, {3, 0}});
    told.violates("x", "something");

    const Story story = told.story();

    const Happening* fine = line_that(story, "n1 commits entry 1 in term 1: n1 and n2 of 3 hold");
    const Happening* bad = line_that(story, "n1 commits entry 2 in term 1: n1 of 3 holds it, no");
    ASSERT_TRUE(fine != nullptr && bad != nullptr) << all_of(story);
    EXPECT_EQ(fine->weight, Weight::ordinary);
    EXPECT_EQ(bad->weight, Weight::decisive);
}

TEST(Story, StaleReadIsJoinedWithTheLeaderThatDidNotKnow) {
    Told told;
    told.leads(1, 10, 1).leads(2, 20, 2);
    told.operation("read", 1, 30, 31, {.term = 1, .index = 0});
    told.violates("linearizable", "a stale read");

    const Story story = told.story();

    const Happening* read = line_that(story, "n1 responds to c7: read k1");
    ASSERT_NE(read, nullptr) << all_of(story);
    EXPECT_NE(read->text.find("n1 is still leader of term 1, but n2 has led term 2 since 0.020 s"),
              std::string::npos)
        << read->text;
    EXPECT_EQ(read->weight, Weight::decisive);
}

TEST(Story, ReadFromTheLatestLeaderIsNotExplainedAway) {
    Told told;
    told.leads(2, 20, 2);
    told.operation("read", 2, 30, 31, {.term = 2, .index = 0});
    told.violates("linearizable", "a stale read");

    const Story story = told.story();
    const Happening* read = line_that(story, "n2 responds to c7: read k1");

    ASSERT_NE(read, nullptr);
    EXPECT_EQ(read->text.find(';'), std::string::npos) << read->text;
}

TEST(Story, WriteThatWasAnsweredBeforeItsCommitSaysSoWhereTimesAreExact) {
    Told told;
    told.leads(1, 10, 1);
    told.operation("write", 1, 11, 12, {.term = 1, .index = 5});
    told.commits(1, 40, 5, {{1, 5}, {2, 5}, {3, 0}});
    told.violates("linearizable", "a lost write");

    const Story seen_by_nobody = told.story();
    told.says(1, 2, 10, 11, "append_request");
    const Story simulated = told.story();

    const Happening* vague = line_that(seen_by_nobody, "n1 responds to c7: write k1");
    const Happening* exact = line_that(simulated, "n1 responds to c7: write k1");

    ASSERT_TRUE(vague != nullptr && exact != nullptr);
    EXPECT_EQ(vague->text.find("no node knew"), std::string::npos);
    EXPECT_NE(exact->text.find("no node knew before 0.040 s that index 5 was committed"),
              std::string::npos)
        << exact->text;
}

TEST(Story, LeaderWithoutAMajorityIsNamedOnlyWhereVotesAreExact) {
    Told told;
    told.votes(1, 10, 1, 1).leads(1, 12, 1);
    told.violates("x", "something");

    EXPECT_EQ(all_of(told.story()).find("no majority"), std::string::npos);
    told.says(1, 2, 10, 11, "append_request");
    EXPECT_NE(all_of(told.story()).find("n1 wins term 1: 1 of 3 votes, no majority"),
              std::string::npos)
        << all_of(told.story());
}

TEST(Story, WhatCameRightBeforeTheViolationIsNamed) {
    Told told = two_leaders();
    told.says(2, 3, 31, 32, "vote_reply");

    const Story story = told.story();

    EXPECT_NE(line_that(story, "n3 gets a message from n2: "), nullptr) << all_of(story);
}

TEST(Story, LongOneKeepsWhatIsDecisiveAndCountsTheRest) {
    Told told = two_leaders();
    for (std::uint64_t i = 1; i <= 500; ++i) {
        told.trace(1, 13, checker::TraceAppend{.first = i, .terms = {1}});
    }

    const Story story = told.story(10);

    EXPECT_EQ(story.lines.size(), 10U);
    EXPECT_GT(story.left_out, 490U);
    EXPECT_NE(line_that(story, "n2 restarts and forgets"), nullptr) << all_of(story);
    EXPECT_NE(line_that(story, "election-safety: "), nullptr);
    EXPECT_TRUE(std::ranges::is_sorted(story.lines, {}, &Happening::at));
}

TEST(Story, WithoutTracesOnlyTheObjectOfTheViolationIsTold) {
    Told told;
    for (const auto type : {history::EventType::invoke, history::EventType::ok}) {
        history::Event& other = told.event(type, 5);
        other.client = 3;
        other.node = 1;
        other.function = "write";
        other.key = "k9";
    }
    told.operation("read", 1, 10, 11, {1, 1});
    told.violates("linearizable", "read what nobody wrote");
    ASSERT_NE(line_that(told.story(), "c3 invokes write k9"), nullptr) << all_of(told.story());

    told.traces_.clear();

    EXPECT_EQ(line_that(told.story(), "c3 asks"), nullptr) << all_of(told.story());
    EXPECT_NE(line_that(told.story(), "c7 invokes read k1"), nullptr) << all_of(told.story());
}

/// Cuts n1 off, again and again.
void cut(Told& told, std::uint64_t id, std::int64_t begin, std::int64_t end) {
    for (const auto phase : {history::FaultPhase::begin, history::FaultPhase::end}) {
        told.event(history::EventType::fault, phase == history::FaultPhase::begin ? begin : end)
            .fault = history::FaultRecord{
            .id = id, .name = "partition", .phase = phase, .detail = "cut {n1} | {n2 n3}"};
    }
}

TEST(Story, EveryCutBetweenTheWriteAndTheReadIsTold) {
    Told told;
    told.traces_.clear();
    cut(told, 1, 10, 20);
    told.operation("write", 1, 100, 101, {});
    cut(told, 2, 110, 300);
    // Daily work, nearer to the violation than the cut.
    for (std::int64_t at = 400; at < 480; ++at) {
        history::Event& asked = told.event(history::EventType::invoke, at);
        asked.client = at;
        asked.node = 2;
        asked.function = "write";
        asked.key = "k1";
    }
    told.operation("read", 1, 500, 501, {});
    told.violates("linearizable", "a stale read");

    const Story story = told.story(7);

    ASSERT_EQ(story.lines.size(), 7U);  // Two operations, the violation, and what is left for cuts.
    const auto cuts = std::ranges::count(story.lines, "fault", &Happening::kind);
    EXPECT_EQ(cuts, 2) << all_of(story);
    EXPECT_EQ(line_that(story, "fault begins")->at, testing::ms(110));
}

TEST(Story, WithoutTracesRefusedRequestsAreLeftOut) {
    Told told;
    for (const auto type : {history::EventType::invoke, history::EventType::fail}) {
        history::Event& refused = told.event(type, 5);
        refused.client = 3;
        refused.node = 1;
        refused.function = "write";
        refused.key = "k1";
    }
    told.operation("read", 1, 10, 11, {1, 1});
    told.violates("linearizable", "read what nobody wrote");
    ASSERT_NE(line_that(told.story(), "c3 invokes write k1"), nullptr) << all_of(told.story());

    told.traces_.clear();

    EXPECT_EQ(line_that(told.story(), "c3"), nullptr) << all_of(told.story());
}

TEST(Story, WhatCameLaterExplainsNothing) {
    Told told = two_leaders();
    told.trace(2, 900, checker::TraceSnapshot{.installed = true, .term = 1, .index = 9});

    const Story story = told.story();

    EXPECT_EQ(line_that(story, "n2 replaces its state"), nullptr);
}

TEST(Story, AllReportsSpeakOfTheSameFirstViolation) {
    Told told = two_leaders();
    told.operation("read", 1, 5, 6, {1, 1});
    told.violates("linearizable", "a stale read");

    const FirstViolation first = first_violation(told.results_, told.material());

    ASSERT_NE(first.check, nullptr);
    EXPECT_EQ(first.check->name, "linearizable");
    EXPECT_EQ(first.moment, std::optional(testing::ms(6)));
    EXPECT_EQ(told.story().check, "linearizable");
}

}  // namespace
}  // namespace squall::harness::report
