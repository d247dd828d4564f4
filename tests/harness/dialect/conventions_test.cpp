// Where logs and terms start, and messages that contradict that.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "talk.hpp"

namespace squall::harness::dialect {
namespace {

using ::testing::HasSubstr;

TEST(Dialect, AContradictionOfEstablishedConventionsIsAFinding) {
    const std::string vote = "'type':'request_vote','msg_id':99,'term':2,";
    const std::string append = "'type':'append_entries','msg_id':99,'term':1,'prev_log_index':3,";
    const std::map<std::string, std::string> results{
        {vote + "'last_log_index':3,'last_log_term':1", ""},
        {vote + "'last_log_index':3,'last_log_term':0", "candidate-log"},
        {vote + "'last_log_index':0,'last_log_term':1", "candidate-log"},
        {append + "'prev_log_term':0,'entries':[]", ""},
        {append + "'prev_log_term':0,'entries':[$E],'leader_commit':2", "matching-entries"},
        {append + "'prev_log_term':0,'entries':[$E],'leader_commit':3", ""},
        {append + "'prev_log_term':1,'entries':[{'term':0}]", "matching-entries"},
        {"'type':'snapshot','term':1,'last_included_index':3,'last_included_term':0",
         "matching-entries"},
        {append + "'prev_log_term':1,'entries':'?'", ""}};
    for (const auto& [body, result] : results) {
        for (const int appends : {3, Talk::entries}) {  // Within the samples, and after them.
            Talk talk;
            talk.elect(1, 1, 0);
            for (int previous = 0; previous < appends; ++previous) {
                talk.append(previous, previous);
            }
            talk.say(1, 3, body);
            EXPECT_EQ(talk.result(), result) << appends << body;
        }
    }
}

TEST(Dialect, FindingsUseTheProgramsNumbers) {
    for (const int origin : {-1, 0, 1}) {
        Talk talk({.origin = origin});
        talk.open().append(Talk::entries, 25);

        EXPECT_EQ(talk.result(), "commit-quorum");
        EXPECT_THAT(talk.reasons, HasSubstr("committed index " + std::to_string(25 + origin)));
    }
}

TEST(Dialect, ElectionsAreCheckedWithoutAnyEntry) {
    for (const int term : {1, 2}) {
        Talk talk({.entry = ""});
        talk.elect(1, 1, 0);
        talk.append(0, 0);
        talk.elect(3, term, 0);

        EXPECT_EQ(talk.result(), term == 1 ? "one-vote" : "");
    }
}

TEST(Dialect, AReplicatedDummyEntryIsNotCounted) {
    Talk talk({.origin = 1});
    talk.elect(1, 1, 0);
    talk.say(1,
             2,
             "'type':'append_entries','msg_id':0,'term':1,'prev_log_index':0,'prev_log_term':0,'"
             "entries':[{'term':0}],'leader_commit':0");

    EXPECT_EQ(talk.open().result(), "");
    EXPECT_THAT(talk.record.guessed_mapping, HasSubstr("prev_log_index - 1"));
}

TEST(Dialect, TheTermBeforeTheFirstEntryIsIgnoredUnlessTheIndexIsClamped) {
    const auto result = [](int origin, const std::string& entries, int lead) {
        const std::string start =
            "'type':'append','msg_id':$K,'term':1,'commit':$C,'prev_index':$I,";
        Talk talk({.append = start + "'prev_term':1,'entries':[$E]", .origin = origin});
        talk.elect(1, 1, 0);
        talk.say(1, 2, start + "'prev_term':0,'entries':[" + entries + "]");
        return talk.open(lead).result();
    };
    for (const int origin : {-1, 0}) {
        EXPECT_EQ(result(origin, "", 0), "");
        EXPECT_EQ(result(origin, "", 1), "commit-quorum");
    }
    EXPECT_EQ(result(0, "{'term':1,'op':{'key':7}}", 0), "not checked");
}

TEST(Dialect, ALongFirstBatchDoesNotHideAClampedIndex) {
    for (const bool clamped : {false, true}) {
        Talk talk;
        talk.elect(1, 1, 0);
        std::string batch = talk.speech().append;
        talk.say(1, 2, batch.insert(batch.find("$E") + 2, ",{'term':1,'op':{'key':7}}"));
        for (int previous = clamped ? 1 : 2; previous < Talk::entries; ++previous) {
            talk.append(previous, 0);
        }

        EXPECT_EQ(talk.result(), clamped ? "not checked" : "");
    }
}

TEST(Dialect, ADelayedFirstAppendDoesNotTurnACountIntoAPrematureCommit) {
    for (const bool no_op : {false, true}) {
        Talk talk({.entry = no_op ? "{'term':1,'op':null}" : Speech().entry});
        talk.elect(1, 1, 0);
        for (int previous = 0; previous < Talk::entries; ++previous) {
            talk.append(previous, previous + 1);
        }

        EXPECT_EQ(talk.idle(Talk::entries).result(), no_op ? "commit-quorum" : "");
    }
}

TEST(Dialect, ALeaderOfTermZeroNeedsNoVotes) {
    const std::map<int, std::string> results{
        {3, "vote-up-to-date"}, {4, "unknown"}, {5, ""}, {6, "not checked"}};
    for (const auto& [last, result] : results) {
        Talk talk(
            {.ask = "'type':'vote','term':$T,'last_index':$I,'last_term':0",
             .append = "'type':'append','term':0,'prev_index':$I,'prev_term':0,'entries':[$E]",
             .accept = "'type':'append_ok','term':0,'ok':true,'match':$M",
             .entry = "{'term':0}"});
        for (int previous = 0; previous < 5; ++previous) {
            talk.append(previous, 0);
            talk.say(1, 3, talk.speech().append);
        }
        talk.elect(3, 1, last);

        EXPECT_EQ(talk.result(), result);
    }
}

}  // namespace
}  // namespace squall::harness::dialect
