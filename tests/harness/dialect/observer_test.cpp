// One scripted conversation in many dialects, with and without a violation.
#include "harness/systems/dialect/observer.hpp"

#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/dialect/mapping.hpp"

namespace squall::harness::dialect {
namespace {

using ::testing::HasSubstr;

/// Templates of bodies: $T term, $I and $L an entry's index and term, $E entries, $C commit index,
/// $M match index, $N next index, $K id of the request.
struct Speech {
    std::string ask =
        "'type':'request_vote','msg_id':$K,'term':$T,'last_log_index':$I,'last_log_term':$L";
    std::string grant = "'type':'request_vote_res','in_reply_to':$K,'term':$T,'vote_granted':true";
    std::string append =
        "'type':'append_entries','msg_id':$K,'term':$T,'prev_log_index':$I,'prev_log_term':$L,'"
        "entries':[$E],'leader_commit':$C";
    std::string accept = "'type':'append_entries_res','in_reply_to':$K,'term':$T,'success':true";
    std::string entry = "{'term':1,'op':{'type':'read','key':'}'}}";
    std::string pre_ask{};
    std::string pre_grant{};
    int origin = 0;
};

std::string renamed(const std::string& body, const std::string& type) {
    return "'type':'" + type + "'" + body.substr(body.find(','));
}

Speech nameless() {
    return {.ask = renamed(Speech().ask, "a"),
            .grant = "'type':'b','term':$T,'ok':true",
            .append = renamed(Speech().append, "c"),
            .accept = "'type':'d','term':$T,'ok':true,'match':$M"};
}

std::vector<Speech> known_speeches() {
    return {
        {},
        {.origin = 1},
        {.grant = "'type':'voteResponse','vTerm':$T,'vVoteGranted':true",
         .accept = "'type':'append_reply','term':$T,'sucess':true,'lastAppended':$M",
         .entry = "[0,'x',9,1]"},
        {.accept = "'type':'AppendEntriesReply','Term':$T,'Success':true,'MatchIdx':$M",
         .origin = -1},
        {.accept = "'type':'append_ok','term':$T,'ok':true,'next-index':$N", .entry = "['x',1]"},
        {.accept = "'type':'append_ok','term':$T,'success':true,'up_to':$M,'prev_index':$I"},
        {.grant = "'type':'vote_res','in_reply_to':$K,'term':0,'granted':true"},
        {.ask = "'type':'VoteRequest','cTerm':$T,'cLogLength':$I,'cLogTerm':$L",
         .grant = "'type':'VoteResponse','term':$T,'granted':true",
         .append = "'type':'LogRequest','term':$T,'prefixLen':$I,'prefixTerm':$L,'suffix':[$E],'"
                   "commitLength':$C",
         .accept = "'type':'LogResponse','term':$T,'ack':$M,'success':true"},
        {.ask = "'type':'raft','m':{'RequestVote':{'term':$T,'last':[$L,$I]}}",
         .grant = "'type':'raft','m':{'VoteGranted':{'term':$T}}",
         .append = "'type':'raft','m':{'Append':{'seq':$K,'term':$T,'commit':$C,'prev_log':{'index'"
                   ":$I,'term':$L},'entries':[$E]}}",
         .accept = "'type':'raft','m':{'AppendResult':{'seq':$K,'term':$T,'reject':false}}"},
        {.pre_ask = Speech().ask + ",'preVote':true", .pre_grant = Speech().grant},
        // No name of a type says anything, or it misleads.
        nameless(),
        {.ask = renamed(Speech().ask, "attack"),
         .grant = "'type':'ack_log','in_reply_to':$K,'term':$T,'success':true",
         .append = renamed(Speech().append, "book"),
         .accept = "'type':'d','in_reply_to':$K,'term':$T,'granted':true"},
        {.ask = nameless().ask,
         .grant = nameless().grant,
         .pre_ask = renamed(Speech().ask, "p"),
         .pre_grant = renamed(nameless().grant, "q")},
        {.grant = renamed(Speech().grant, "reply"), .accept = renamed(Speech().accept, "reply")},
        {.grant = "'type':'b','in_reply_to':$K,'term':$T,'veto':false",
         .accept = "'type':'d','in_reply_to':$K,'reply':{'Term':$T,'Result':2}"},
    };
}

class Talk {
  public:
    static constexpr int entries = 20;

    explicit Talk(Speech speech = {}, const std::string& mapping = "")
        : observer(plan_with(mapping), setup_for(plan_with(mapping))), speech_(std::move(speech)) {}

    void say(NodeId from, NodeId to, std::string text) {
        for (const auto& [name, value] : values_) {
            if (const std::size_t at = text.find(name); at != std::string::npos) {
                text.replace(at, name.size(), value);
            }
        }
        std::ranges::replace(text, '\'', '"');
        observer.delivered(observer.sent(from, to, R"({"body": {)" + text + "}}\n", {}));
    }

    void elect(NodeId candidate, int term, int last) {
        if (!speech_.pre_ask.empty()) {
            prepare(term, last, 0);
            say(candidate, 2, speech_.pre_ask);
            say(2, candidate, speech_.pre_grant);
        }
        prepare(term, last, 0);
        say(candidate, 2, speech_.ask);
        say(2, candidate, speech_.grant);
    }

    void append(int previous, int commit) {
        prepare(1, previous, commit);
        say(1, 2, speech_.append);
        say(2, 1, speech_.accept);
    }

    /// n1 becomes leader and replicates to n2. `lead` makes its commit index premature.
    Talk& open(int lead = 0) { return replicate(lead).idle(entries); }

    /// n1 has replicated all entries, and sends heartbeats.
    Talk& idle(int commit) {
        for (int beat = 0; beat < 2; ++beat) {
            prepare(1, entries, commit);
            values_["$E"] = "";
            say(1, 2, speech_.append);
        }
        return *this;
    }

    Talk& replicate(int lead) {
        elect(1, 1, 0);
        for (int previous = 0; previous < entries; ++previous) {
            say(3, 1, "'type':'write','key':1,'value':2");
            append(previous, previous == 0 ? 0 : previous + lead);
        }
        return *this;
    }

    /// Returns the broken rules, or "not checked".
    std::string result() {
        observer.conclude(record);
        std::string rules = record.trace_checks.empty() ? "not checked" : "";
        for (const checker::Check& check : record.trace_checks) {
            rules += check.verdict == checker::Verdict::unknown ? "unknown" : check.rule;
            reasons += check.reason;
        }
        return rules;
    }

    [[nodiscard]] const Speech& speech() const { return speech_; }

    Observer observer;
    RunRecord record;
    std::string reasons;

  private:
    static Plan plan_with(const std::string& mapping) {
        Plan plan;
        plan.nodes = 3;
        plan.message_mapping = mapping;
        return plan;
    }

    void prepare(int term, int index, int commit) {
        const auto own = [this](int number) { return std::to_string(number + speech_.origin); };
        values_ = {{"$T", std::to_string(term)},
                   {"$I", own(index)},
                   {"$L", index > 0 ? "1" : "0"},
                   {"$E", speech_.entry},
                   {"$C", own(commit)},
                   {"$M", own(index + 1)},
                   {"$N", own(index + 2)},
                   {"$K", std::to_string(++requests_)}};
    }

    Speech speech_;
    std::map<std::string, std::string> values_;
    int requests_ = 0;
};

TEST(Dialect, AVoteIsJudgedToTheExactIndexAndThePrintedMappingAgrees) {
    for (const Speech& speech : known_speeches()) {
        Talk correct(speech);
        correct.open().elect(1, 2, Talk::entries);
        EXPECT_EQ(correct.result(), "") << correct.record.guessed_mapping;

        for (const std::string& mapping : {std::string(), correct.record.guessed_mapping}) {
            Talk broken(speech, mapping);
            broken.open().elect(1, 2, Talk::entries - 1);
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
    EXPECT_THAT(correct.record.remarks, ::testing::ElementsAre(HasSubstr("read as a count")));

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

TEST(Dialect, OnlyUndeclaredLocalReadsOfALeaderGetAWarning) {
    const auto warns = [](NodeId server, bool round, const std::string& mapping) {
        Talk talk({}, mapping);
        talk.open();
        for (int read = 0; read < 3; ++read) {
            talk.observer.rules().read_began(server, 1);
            if (round) {
                talk.append(Talk::entries + read, Talk::entries);
            }
            talk.observer.rules().read_ended(server, 1, true);
        }
        EXPECT_EQ(talk.result(), "");
        return std::ranges::any_of(talk.record.trace_checks, qualifies_verdict);
    };
    EXPECT_TRUE(warns(1, false, ""));
    EXPECT_FALSE(warns(1, true, ""));
    EXPECT_FALSE(warns(2, false, ""));
    EXPECT_FALSE(warns(1, false, "features = ['leases']"));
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
    const std::map<int, std::string> results{{4, "vote-up-to-date"}, {5, ""}, {6, "not checked"}};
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

TEST(Dialect, AMisspeltPathInAMappingChecksNothing) {
    Talk first;
    ASSERT_EQ(first.open().result(), "");
    for (const char* path : {"vote_granted", "prev_log_index", "success", "in_reply_to"}) {
        std::string mapping = first.record.guessed_mapping;
        mapping.insert(mapping.find(path), "x");

        EXPECT_EQ(Talk({}, mapping).open().result(), "not checked") << path;
    }
    EXPECT_EQ(Talk({}, "decode = false").open(1).result(), "not checked");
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

TEST(Dialect, AReadNeedsAQuorumUnlessItIsForwarded) {
    for (const bool forwarded : {false, true}) {
        Talk talk({}, "features = ['read_index']");
        talk.open().observer.rules().read_began(3, 1);
        talk.say(forwarded ? 3 : 2, 1, "'type':'read','key':1");
        talk.observer.rules().read_ended(3, 1, true);

        EXPECT_EQ(talk.result(), forwarded ? "" : "read-quorum");
    }
}

TEST(Dialect, RolesFollowMessagesUntilARestart) {
    Talk talk;
    talk.open().elect(3, 2, Talk::entries);

    EXPECT_EQ(talk.observer.standing(1).role, "leader");
    EXPECT_EQ(talk.observer.standing(2).term, 2U);
    EXPECT_EQ(talk.observer.standing(3).role, "candidate");
    talk.observer.started(1);
    EXPECT_EQ(talk.observer.standing(1).role, "unknown");
}

TEST(Dialect, StandardFieldsAreCheckedFromTheFirstMessage) {
    Talk talk({.ask = "'raft':{'kind':'vote_request','term':$T}",
               .grant = "'raft':{'kind':'vote_response','term':$T,'granted':true}"});
    talk.elect(1, 1, 0);
    EXPECT_TRUE(talk.observer.holds());

    talk.elect(3, 1, 0);
    EXPECT_FALSE(talk.observer.holds());
}

TEST(Dialect, AProgramThatIsNoRaftGetsNoAdvice) {
    Talk talk;
    talk.say(1, 2, "'type':'gossip','values':[1,2]");

    EXPECT_EQ(talk.result(), "not checked");
    EXPECT_EQ(talk.record.guessed_mapping, "");
}

TEST(Dialect, ABadMappingNamesItsLine) {
    for (const std::string line :
         {"features = ['prevote']",
          "election_max = 1",
          "message = [{kind = 'vote'}]",
          "message = [{kind = 'other', when = 'type = x'}]",
          "message = [{kind = 'heartbeat', when = 'a'}]",
          "message = [{kind = 'heartbeat', when = 'a', term = 't * 2'}]"}) {
        EXPECT_THAT([&] { return read_mapping("\n" + line, "m.toml"); },
                    ::testing::ThrowsMessage<UsageError>(HasSubstr("m.toml:2:")));
    }
}

TEST(Dialect, ScanningHandlesEscapesAndEndsOnAnyText) {
    const std::string json = R"({ "a" : "\"}\\", "b": {"c": [[1], 2.0]}})";

    EXPECT_EQ(integer_of(value_at(json, "b.c.1")), 2);
    EXPECT_EQ(digest_of(R"({"a":1,"b":[2]})"), digest_of(R"({"b": [2.0], "c": null, "a": 1})"));
    for (std::size_t size = 0; size < json.size(); ++size) {
        EXPECT_LE(Body(std::string_view(json).substr(0, size)).fields().size(), 3U);
    }
    EXPECT_NE(digest_of(std::string(10'000, '[')), 0U);
}

}  // namespace
}  // namespace squall::harness::dialect
