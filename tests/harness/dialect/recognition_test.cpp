// Which kind each type of message has, and when a guess is doubtful.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/systems/dialect/message_type.hpp"
#include "talk.hpp"

namespace squall::harness::dialect {
namespace {

using ::testing::HasSubstr;

TEST(Dialect, AVoteIsJudgedToTheExactIndexAndThePrintedMappingAgrees) {
    for (const Speech& speech : known_speeches()) {
        Talk correct(speech);
        correct.open().elect(1, 2, Talk::entries);
        EXPECT_EQ(correct.result(), "") << correct.record.guessed_mapping;

        for (const std::string& mapping : {std::string(), correct.record.guessed_mapping}) {
            Talk broken(speech, mapping);
            broken.open().campaign(2, 2, Talk::entries).elect(1, 3, Talk::entries - 1);
            EXPECT_THAT(broken.result(), HasSubstr("vote-up-to-date"))
                << correct.record.guessed_mapping;
        }
    }
}

TEST(Dialect, ABugInTheFirstMessagesIsAFindingAndNotADoubt) {
    for (const Speech& speech : known_speeches()) {
        EXPECT_EQ(Talk(speech).open(1).result(), "commit-quorum") << speech.accept;
    }
}

TEST(Dialect, TheAcknowledgementBeforeAWrongCommitIsQuotedWithItsRequest) {
    Talk talk;
    talk.open();
    // The response to this old heartbeat acknowledges less than the earlier ones.
    talk.say(1,
             2,
             "'type':'append_entries','msg_id':777,'term':1,'prev_log_index':3,"
             "'prev_log_term':1,'entries':[],'leader_commit':3");
    talk.say(2, 1, "'type':'append_entries_res','in_reply_to':777,'term':1,'success':true");
    talk.append(Talk::entries, Talk::entries + 1);
    ASSERT_EQ(talk.result(), "commit-quorum");

    const auto& quotes =
        std::ranges::find(talk.record.trace_checks, "commit-quorum", &checker::Check::rule)
            ->messages;
    for (const char* id : {R"("in_reply_to":777)", R"("msg_id":777)"}) {
        EXPECT_EQ(std::ranges::count_if(
                      quotes, [id](const auto& quote) { return quote.text.contains(id); }),
                  1)
            << id;
    }
}

TEST(Dialect, ALateTypeIsJudgedByItsFieldsAndItsSender) {
    for (const NodeId sender : {1U, 2U}) {
        Talk talk;
        talk.open().say(sender, 3, "'type':'x','term':1,'commit':25");
        EXPECT_EQ(talk.result(), sender == 1 ? "commit-quorum" : "");
    }
    Talk pre_vote;
    pre_vote.open().say(3, 2, renamed(Speech().ask, "x"));
    pre_vote.say(2, 3, Speech().grant);
    EXPECT_EQ(pre_vote.result(), "not checked");
}

TEST(Dialect, AnUnseenValueOfAnEnumerationIsNoRefusal) {
    for (const bool responds : {false, true}) {
        Talk talk({.accept = "'type':'d','in_reply_to':$K,'term':$T,'status':'stored'"});
        talk.open();
        if (responds) {
            talk.say(3, 1, "'type':'d','in_reply_to':$K,'term':1,'status':'duplicate'");
        }
        talk.append(Talk::entries, Talk::entries + 1);

        EXPECT_EQ(talk.result(), responds ? "" : "commit-quorum");
    }
}

TEST(Dialect, ADoubtfulGuessChecksNothingAndShowsTheMessages) {
    for (const Speech& speech : std::vector<Speech>{
             {.grant = "'type':'request_vote_ok','term':$T,'choice':'n1'"},
             {.grant = "'type':'request_vote_ok','term':$T,'in_favor':true,'status':'ok'"},
             {.accept = "'type':'d','in_reply_to':$K,'term':$T,'consistent':true,'code':0"},
             {.append = "'type':'append','term':$T,'prev_index':$I,'prev_term':$L,'batch':[$E]"},
             {.append = "'type':'append','term':$T,'prev_index':$I,'prev_term':0,'entries':[$E]"},
             {.pre_ask = Speech().ask + ",'trial':true", .pre_grant = Speech().grant},
             {.ask = Speech().ask + ",'shard':1",
             .pre_ask = Speech().ask + ",'shard':2",
             .pre_grant = Speech().grant}}) {
        Talk talk(speech);

        EXPECT_EQ(talk.open(1).result(), "not checked");
        EXPECT_THAT(talk.record.guessed_mapping, HasSubstr(R"(# {"type":"request_vote",)"));
    }
}

TEST(Dialect, AnAppendThatStatesTheEndOfTheLogIsNotMisread) {
    Talk talk;
    talk.elect(1, 1, 0);
    for (int end = 0; end < Talk::entries; ++end) {
        const std::string term = end == 0 ? "0" : "1";
        talk.say(1,
                 2,
                 "'type':'append','term':1,'last_index':" + std::to_string(end) + ",'last_term':" +
                     term + ",'commit':0,'entries':[" + (end == 0 ? "" : "{'term':1}") + "]");
        talk.say(2, 1, "'type':'append_ok','term':1,'success':true");
    }

    EXPECT_EQ(talk.result(), "not checked");
    EXPECT_THAT(talk.record.guessed_mapping, HasSubstr("may include its entries"));
}

TEST(Dialect, ADummyEntryMayHaveATerm) {
    for (const bool bug : {false, true}) {
        Talk talk;
        talk.say(1, 2, "'type':'request_vote','term':2,'last_log_index':0,'last_log_term':1");
        talk.say(2, 1, "'type':'request_vote_ok','term':2,'vote_granted':true");
        for (int round = 0; round < Talk::entries; ++round) {
            const int previous = std::max(round - 1, 0);
            const int commit = previous + (bug && previous > 1 ? 5 : 0);
            talk.say(1,
                     2,
                     fmt::format("'type':'append','msg_id':{},'term':2,'prev_index':{},'prev_term':"
                                 "{},'commit':{},'entries':[{}]",
                                 round,
                                 previous,
                                 previous == 0 ? 1 : 2,
                                 commit,
                                 round == 0 ? "" : "{'term':2}"));
            talk.say(
                2,
                1,
                fmt::format("'type':'append_ok','in_reply_to':{},'term':2,'success':true", round));
        }

        EXPECT_EQ(talk.result(), bug ? "commit-quorum" : "") << talk.record.guessed_mapping;
    }
}

/// Entry `index` of term 1, which carries the index `own`.
std::string indexed_entry(int index, int own) {
    return fmt::format("{{'term':1,'index':{},'cmd':'c{}'}}", own, index);
}

/// n2 accepts the entries from `first` to `last` after the position `previous`.
void send_indexed(Talk& talk, int previous, std::pair<int, int> range, int commit, int shift = 0) {
    std::string entries;
    for (int index = range.first; index <= range.second; ++index) {
        entries += (entries.empty() ? "" : ",") + indexed_entry(index, index + shift);
    }
    talk.say(1,
             2,
             fmt::format("'type':'append','term':1,'prev_index':{},'prev_term':{},'commit':{},"
                         "'entries':[{}]",
                         previous,
                         previous == 0 ? 0 : 1,
                         commit,
                         entries));
    talk.say(2, 1, "'type':'append_ok','term':1,'success':true");
}

void replicate_indexed(Talk& talk, int entries) {
    talk.elect(1, 1, 0);
    for (int index = 1; index <= entries; ++index) {
        send_indexed(talk, index - 1, {index, index}, index - 1);
    }
}

TEST(Dialect, AnAppendThatRepeatsTheEntryAtItsPositionNeedsTheVariant) {
    // The first messages are decoded again later, and the others at once.
    for (const int end : {6, 500}) {
        for (const bool declared : {false, true}) {
            Talk talk({}, declared ? "variants = ['entries_by_index']" : "");
            replicate_indexed(talk, end);
            send_indexed(talk, end, {end, end + 1}, end);
            send_indexed(talk, end + 1, {end + 2, end + 2}, end + 1);

            EXPECT_EQ(talk.result(), declared ? "" : "matching-entries") << end;
            EXPECT_EQ(talk.reasons.contains(
                          fmt::format("index {0} as the successor of entry {0}; if", end)),
                      !declared);
        }
    }
}

TEST(Dialect, TheVariantForOwnIndicesKeepsTheOtherRulesAndAllowsNoGap) {
    const std::string mapping = "variants = ['entries_by_index']";
    Talk early({}, mapping);
    replicate_indexed(early, 20);
    send_indexed(early, 20, {20, 21}, 20);
    send_indexed(early, 21, {22, 21}, 30);
    EXPECT_EQ(early.result(), "commit-quorum");

    Talk gap({}, mapping);
    replicate_indexed(gap, 20);
    send_indexed(gap, 17, {19, 20}, 20);
    EXPECT_EQ(gap.result(), "matching-entries");
    EXPECT_THAT(gap.reasons, HasSubstr("index 19 as the successor of entry 17"));
    EXPECT_FALSE(gap.reasons.contains("--variant"));
}

TEST(Dialect, WithTheVariantEveryAppendMayRepeatTheEntryAtItsPosition) {
    Talk talk({}, "variants = ['entries_by_index']");
    replicate_indexed(talk, 1);
    for (int index = 1; index < 20; ++index) {
        send_indexed(talk, index, {index, index + 1}, index);
    }
    send_indexed(talk, 5, {5, 20}, 20);

    EXPECT_EQ(talk.result(), "") << talk.reasons;
}

TEST(Dialect, TheIndicesOfEntriesShowWhetherASentDummyFollowsThePosition) {
    // With a lag, positions are lengths that include the dummy.
    for (const auto& [first, lag] : {std::pair(1, 0), {2, 0}, {2, 1}}) {
        for (const bool bug : {false, true}) {
            Talk talk;
            talk.elect(1, 1, 0);
            const auto send = [&](int previous, const std::string& entries, int commit) {
                talk.say(1,
                         2,
                         fmt::format("'type':'append','term':1,'prev_index':{},'prev_term':{},"
                                     "'commit':{},'entries':[{}]",
                                     previous,
                                     previous < first ? 0 : 1,
                                     commit,
                                     entries));
                talk.say(2, 1, "'type':'append_ok','term':1,'success':true");
            };
            send(0,
                 "{'term':0,'index':0,'cmd':null}," + indexed_entry(first, first - lag),
                 first - 1);
            send(first - 1, indexed_entry(first, first - lag), first - 1);
            for (int index = first + 1; index < 20; ++index) {
                send(index - 1, indexed_entry(index, index - lag), index - 1);
            }
            send(19, "", bug ? 30 : 19);

            EXPECT_EQ(talk.result(), bug ? "commit-quorum" : "") << talk.record.guessed_mapping;
            EXPECT_EQ(talk.record.guessed_mapping.contains("prev_index - 1"), first == 2);
        }
    }
}

TEST(Dialect, AFormerCandidateThatNamesItselfAsLeaderRelaysNothing) {
    for (const char* leader : {"n1", "n2"}) {
        Talk talk;
        talk.campaign(2, 1, 0).elect(1, 2, 0);
        const auto append = [&](NodeId from, const char* named, int previous) {
            talk.say(from,
                     from + 1,
                     fmt::format("'type':'append','term':2,'leader_id':'{}','prev_index':{},"
                                 "'prev_term':{},'commit':0,'entries':[{{'term':2}}]",
                                 named,
                                 previous,
                                 previous == 0 ? 0 : 2));
            talk.say(from + 1, from, "'type':'append_ok','term':2,'success':true");
        };
        for (int previous = 0; previous < 8; ++previous) {
            append(1, "n1", previous);
            append(2, leader, previous);
        }

        EXPECT_THAT(talk.result(),
                    HasSubstr(leader == std::string("n1") ? "not checked" : "one-leader"));
    }
}

TEST(Dialect, AResponseWithoutATermIsLoggedWithThatOfItsRequest) {
    Talk talk({.grant = "'type':'vote_res','in_reply_to':$K,'term':0,'granted':true"});
    talk.open().say(
        3, 2, "'type':'request_vote','msg_id':900,'term':5,'last_log_index':0,'last_log_term':0");

    for (const int token : {901, 900}) {
        const std::string line = fmt::format(
            R"({{"body":{{"type":"vote_res","in_reply_to":{},"term":1,"granted":false}}}})", token);
        NodeMessage logged;
        annotate(logged, talk.observer.sent(2, 3, line, {}));

        EXPECT_EQ(logged.name, token == 900 ? "vote_reply" : "");
        EXPECT_EQ(logged.term, token == 900 ? 5U : 0U);
    }
}

TEST(Dialect, EntriesMayCountFromZeroWhilePositionsAreLengths) {
    Talk talk;
    talk.elect(1, 1, 0);
    send_indexed(talk, 0, {1, 2}, 0, -1);
    for (int index = 2; index < 20; ++index) {
        send_indexed(talk, index - 1, {index, index + 1}, index, -1);
        send_indexed(talk, index + 1, {index + 2, index + 2}, index, -1);
    }

    EXPECT_EQ(talk.result(), "") << talk.reasons;
}

TEST(Dialect, AnIndexThatCountsFromASnapshotIsNoPosition) {
    for (const bool bug : {false, true}) {
        Talk talk;
        replicate_indexed(talk, 20);
        for (int index = 21; index < 30; ++index) {
            send_indexed(talk, index - 1, {index, index}, index - 1, -10);
        }
        send_indexed(talk, 29, {30, 29}, bug ? 35 : 29);

        EXPECT_EQ(talk.result(), bug ? "commit-quorum" : "");
    }
}

TEST(Dialect, SpellingsOfALogPositionHaveOneName) {
    EXPECT_EQ(word_of("args.PreLogIdx"), "previndex");
    EXPECT_EQ(word_of("PreLog.Term"), "prevterm");
    EXPECT_EQ(word_of("LastIncludeIndex"), "lastincludedindex");
    EXPECT_EQ(word_of("LatestLogEntryTerm"), "lastterm");
    for (const char* other : {"prevoteterm", "prefixlen", "lastappliedindex", "presentterm"}) {
        EXPECT_EQ(word_of(other), other);
    }
}

TEST(Dialect, RelayedAppendsAndSeveralGroupsCheckNothing) {
    for (const bool candidate : {false, true}) {
        Talk talk;
        talk.elect(1, 1, 0);
        if (candidate) {
            talk.say(2, 3, talk.speech().ask);
        }
        talk.append(0, 0);
        talk.say(2, 3, talk.speech().append);
        EXPECT_THAT(talk.open().result(), HasSubstr(candidate ? "one-leader" : "not checked"));
    }
    for (const char* field : {",'key':4", ",'groupNo':0"}) {
        EXPECT_EQ(Talk({.ask = Speech().ask + field}).open(1).result(), "not checked");
    }
}

TEST(Dialect, AForwardedRequestAndItsResponseStayHarmless) {
    Talk talk;
    talk.elect(1, 1, 0);
    talk.say(1, 2, talk.speech().append);
    talk.say(2, 1, "'type':'forward','msg_id':7,'term':1,'op':{'key':1}");
    talk.say(1, 2, "'type':'forward_ok','in_reply_to':7,'term':1,'success':true");
    talk.say(2, 1, "'type':'error','in_reply_to':$K,'code':11");

    EXPECT_EQ(talk.open(1).result(), "commit-quorum");
}

TEST(Dialect, TheReasonForUncheckedRulesNamesWhatIsMissing) {
    Talk brief;
    brief.elect(1, 1, 0);
    EXPECT_EQ(brief.result(), "not checked");
    EXPECT_THAT(brief.record.rules.at(0).missing, HasSubstr("no append_request was found"));

    Talk hidden({.accept = "'type':'forward_ok','stored':$M"});
    EXPECT_EQ(hidden.open().open().result(), "not checked");
    EXPECT_THAT(hidden.record.rules.at(0).missing, HasSubstr("--message-mapping"));
    EXPECT_THAT(hidden.record.guessed_mapping, HasSubstr(R"("other", when = "type=forward_ok")"));
}

TEST(Dialect, ALateUnknownMessageMayAcknowledgeEntries) {
    for (const bool unknown : {false, true}) {
        Talk talk;
        talk.open().say(3, 1, unknown ? "'type':'caught_up'" : "'type':'forward','term':1");
        talk.append(Talk::entries, Talk::entries + 1);

        EXPECT_EQ(talk.result(), unknown ? "" : "commit-quorum");
    }
}

TEST(Dialect, AFollowersReportDoesNotMakeItALeader) {
    for (const char* report : {"'type':'append_conflict','term':1,'prev_index':1,'prev_term':1",
                               "'type':'snapshot_installed','term':1"}) {
        Talk talk;
        talk.open().say(2, 1, report);

        EXPECT_EQ(talk.observer.standing(2).role, "follower") << report;
        EXPECT_EQ(talk.result(), "") << report;
    }
    Talk echo;
    echo.elect(1, 1, 0);
    echo.say(2, 1, "'type':'heartbeat','term':1");
    EXPECT_EQ(echo.open().result(), "not checked");
}

TEST(Dialect, AProgramThatIsNoRaftGetsNoAdvice) {
    Talk talk;
    talk.say(1, 2, "'type':'gossip','values':[1,2]");

    EXPECT_EQ(talk.result(), "not checked");
    EXPECT_EQ(talk.record.guessed_mapping, "");
}

}  // namespace
}  // namespace squall::harness::dialect
