// The line above a failed run, with and without traces.
#include "harness/verdict/triage/headline.hpp"

#include <chrono>
#include <vector>

#include <gtest/gtest.h>

#include "history/notes.hpp"

namespace squall::harness::triage {
namespace {

using checker::Anomaly;
using std::chrono::seconds;

checker::Check violated(const char* name, std::optional<Anomaly> anomaly = {}) {
    checker::Check check{
        .name = name, .verdict = checker::Verdict::invalid, .reason = "it is wrong"};
    check.anomaly = anomaly;
    return check;
}

Results failed(std::vector<checker::Check> checks) {
    Results results;
    results.plan.nodes = 3;
    results.verdict = RunVerdict::invalid;
    results.checks = std::move(checks);
    return results;
}

std::string sentence(const Results& results,
                     const Evidence& evidence,
                     const std::vector<history::Event>& events = {}) {
    const auto headline = headline_of(results, events, evidence);
    return headline ? headline->sentence : "";
}

TEST(Headline, SaysWhatUsersSufferAndWhichNodeDidWhat) {
    const Results results = failed({violated("linearizable", Anomaly::stale_read)});
    Evidence evidence;
    evidence.property = "linearizable";
    evidence.state = "read behind, served by no leader";
    evidence.node = 2;

    EXPECT_EQ(sentence(results, evidence),
              "Stale read: n2 served a read from its local state, although it was not the leader");
}

TEST(Headline, QuotesAnErrorOnlyIfItPersisted) {
    Results results = failed({violated("progress")});
    results.elapsed = seconds(20);
    results.error_responses = {
        {.node = 2, .text = "busy", .count = 50, .first = seconds(10), .last = seconds(20)}};
    Evidence evidence;
    evidence.property = "progress";
    evidence.state = "no write succeeded after healing";

    EXPECT_TRUE(sentence(results, evidence).ends_with("n2 kept responding \"busy\""));
    results.error_responses.front().first = seconds(20);
    EXPECT_FALSE(sentence(results, evidence).contains("busy"));
}

TEST(Headline, BeginsWithTheCauseWhereOnlyTracesShowIt) {
    const Results results = failed({violated("vote-once")});
    Evidence evidence;
    evidence.property = "vote-once";
    evidence.node = 3;

    EXPECT_EQ(sentence(results, evidence), "n3 voted twice in one term");
    evidence.property = "log-matching";
    EXPECT_EQ(sentence(results, evidence), "Two logs differ below an entry that both have");
}

TEST(Headline, IsNoneWithoutAViolation) {
    Results results = failed({violated("coverage")});
    EXPECT_FALSE(headline_of(results, {}, {}));

    results.checks.clear();
    EXPECT_FALSE(headline_of(results, {}, {}));
}

using checker::TraceRecord;

std::string derived(const Results& results,
                    const std::vector<history::Event>& events,
                    const std::vector<TraceRecord>& records) {
    return sentence(results, evidence_of(results, events, records), events);
}

void add_success(std::vector<history::Event>& events,
                 history::NodeId node,
                 const char* function,
                 const history::Value& value,
                 std::uint64_t position = 0) {
    history::Event event;
    event.client = 1;
    event.node = node;
    event.function = function;
    event.key = "k";
    event.value = value;
    for (const auto type : {history::EventType::invoke, history::EventType::ok}) {
        event.type = type;
        event.index = events.size();
        if (type == history::EventType::ok && position != 0) {
            event.position = history::LogPosition{0, position};
        }
        events.push_back(event);
    }
}

TEST(Headline, OfAStaleReadWithPositionsSpeaksOfNoOtherRequest) {
    std::vector<history::Event> events;
    add_success(events, 1, "write", std::int64_t{1}, 1);
    add_success(events, 1, "write", std::int64_t{2}, 2);
    add_success(events, 2, "read", std::int64_t{1}, 1);
    Results results = failed({violated("linearizable", Anomaly::stale_read),
                              violated("claimed-order", Anomaly::place_against_time)});
    results.checks[0].evidence = {0, 2, 4};
    results.checks[1].evidence = {2, 4};
    const std::vector<TraceRecord> leaders{{.node = 1, .body = checker::TraceRole{"leader", 1, 1}}};

    EXPECT_EQ(derived(results, events, leaders),
              "Stale read: the response of n2 for key k contradicts other operations");
    EXPECT_EQ(signature(evidence_of(results, events, leaders)), "linearizable: stale read");
}

TEST(Headline, NamesTheNodeOfTheImpossibleResponseAndNotOfTheLastRequest) {
    std::vector<history::Event> events;
    add_success(events, 1, "write", std::int64_t{1}, 0);
    add_success(events, 3, "read", std::int64_t{2}, 0);
    add_success(events, 2, "read", std::int64_t{1}, 0);
    Results results = failed({violated("linearizable", Anomaly::unexplained)});
    results.checks[0].evidence = {0, 1, 2, 3, 4, 5};
    results.checks[0].linearization.emplace().blocked.push_back({2, "returned 2"});

    EXPECT_EQ(
        derived(results, events, {}),
        "No order explains the history: the response of n3 for key k contradicts other operations");
}

TEST(Headline, OfAWriteAtAnEarlierPositionIsNoStaleRead) {
    std::vector<history::Event> events;
    add_success(events, 1, "write", std::int64_t{1}, 2);
    add_success(events, 2, "write", std::int64_t{2}, 1);
    Results results = failed({violated("claimed-order", Anomaly::place_against_time)});
    results.checks[0].evidence = {0, 2};

    EXPECT_TRUE(derived(results, events, {}).starts_with("Log positions contradict real time: "));
}

/// n1, whose log ends at index 5 of term 1, wins term 3 with the vote of n2. n3 had committed.
std::string of_an_election(std::uint64_t voter_term, std::uint64_t voter_index) {
    using checker::TraceRole;
    const std::vector<TraceRecord> records{
        {1, 1, 0, 0, checker::TraceInit{.last_term = 1, .last_index = 5}},
        {1, 1, 1, 1, checker::TraceHardState{3, 1}},
        {1, 1, 2, 2, TraceRole{"candidate", 3, 0}},
        {1, 1, 3, 4, TraceRole{"leader", 3, 1}},
        {2, 1, 0, 0, checker::TraceInit{.last_term = voter_term, .last_index = voter_index}},
        {2, 1, 1, 3, checker::TraceHardState{3, 1}}};
    Results results = failed({violated("leader-completeness")});
    results.checks[0].traced = {{3, 1, 9}, {1, 1, 3}};
    return derived(results, {}, records);
}

TEST(Headline, BlamesTheLogOfALeaderOnlyIfAVoterWasAhead) {
    EXPECT_EQ(of_an_election(1, 6),
              "n1 was elected although its log was shorter than that of a voter");
    EXPECT_EQ(of_an_election(2, 4),
              "n1 was elected although its last entry was older than that of a voter");
    EXPECT_EQ(of_an_election(1, 5),
              "n1 led without an entry that was committed in an earlier term");
}

TEST(Headline, TellsDifferentEntriesFromDifferentStates) {
    const auto applied = [](std::uint64_t term) {
        return derived(failed({violated("applied-hash")}),
                       {},
                       {{.node = 1, .body = checker::TraceApply{1, {1}, {7}}},
                        {.node = 2, .body = checker::TraceApply{1, {term}, {8}}}});
    };

    EXPECT_EQ(applied(1), "Entries with equal index and term led to different states");
    EXPECT_EQ(applied(2), "Different entries at one index were applied");
}

TEST(Headline, OfACrashHasItsCauseAndKeepsItsGroup) {
    Results results = failed({violated("no-crash")});
    results.checks[0].node = 2;
    results.checks[0].details = {"n2: exit code 1",
                                 "E: stop\n\tat a\nCaused by: F: hole 7\n\tat b\nbye"};
    EXPECT_EQ(derived(results, {}, {}), "Crash: n2 exited unexpectedly: F: hole 7");
    EXPECT_EQ(signature(evidence_of(results, {}, {})), "no-crash: bye");

    results.checks[0].details = {"n1: signal 9 (Killed)", "panic: old", "n2: exit code 1", "ready"};
    EXPECT_EQ(derived(results, {}, {}), "Crash: n2 exited unexpectedly; its last log line: ready");
}

TEST(Headline, OfAProtocolViolationIsNoCrash) {
    EXPECT_EQ(derived(failed({violated("protocol")}), {}, {}),
              "A node sent a message that the protocol does not allow");
}

TEST(Headline, HintsAtAZeroForAMissingKeyOnlyIfNoClientWroteIt) {
    using history::Value;
    const auto after_writing = [](std::int64_t written) {
        const auto step = [](const char* function, std::int64_t value) {
            return Value(Value::List{std::string(function), std::string("x"), value});
        };
        std::vector<history::Event> events;
        add_success(events, 1, "txn", Value::List{step("r", 0), step("w", written)});
        Results results = failed({violated("transactions")});
        results.plan.consistency_model = "read-uncommitted";
        return derived(results, events, {});
    };

    EXPECT_TRUE(after_writing(1).starts_with("A read of key x returned 0, which no client wrote"));
    EXPECT_EQ(after_writing(0), "Transactions violate the consistency model read-uncommitted");
}

TEST(Severity, IsThatOfTheWorstViolation) {
    using checker::Check;

    EXPECT_EQ(severity_of(std::vector<Check>{violated("progress"), violated("no-crash")}),
              Severity::crash);
    EXPECT_EQ(severity_of(std::vector<Check>{violated("linearizable", Anomaly::stale_read)}),
              Severity::stale_read);
    EXPECT_EQ(severity_of(std::vector<Check>{violated("linearizable", Anomaly::lost_write)}),
              Severity::lost_write);
    EXPECT_FALSE(severity_of(std::vector<Check>{}));
}

/// A write of 1 through n1, then a read through n2 that returns nothing.
class Outside : public ::testing::Test {
  protected:
    void operation(const char* function, history::NodeId node, seconds at, bool blamed = true) {
        history::Event event;
        event.client = static_cast<history::ClientId>(node);
        event.node = node;
        event.function = function;
        event.key = "k1";
        event.type = history::EventType::invoke;
        add(event, at);
        blamed_end_ = blamed ? events_.size() : blamed_end_;
        event.type = history::EventType::ok;
        add(event, at);
    }

    void fault(const char* name,
               const std::vector<history::NodeId>& nodes,
               seconds from,
               seconds until) {
        history::Event event;
        event.type = history::EventType::fault;
        event.fault = history::FaultRecord{.id = 7, .name = name, .detail = name};
        for (const history::NodeId node : nodes) {
            event.fault->targets.push_back({node, "follower"});
        }
        add(event, from);
        event.fault->phase = history::FaultPhase::end;
        add(event, until);
    }

    void leader(history::NodeId node, seconds at) {
        history::Event event;
        event.type = history::EventType::note;
        event.text = to_text(history::LeaderObserved{node});
        add(event, at);
    }

    [[nodiscard]] std::string told(Anomaly anomaly = Anomaly::lost_write) const {
        Results results = failed({violated("linearizable", anomaly)});
        for (const history::Event& event : events_) {
            if (event.type == history::EventType::invoke && event.index < blamed_end_) {
                results.checks.front().evidence.push_back(event.index);
            }
        }
        Evidence evidence;
        evidence.property = "linearizable";
        evidence.shape = "lost write";
        return sentence(results, evidence, events_);
    }

  private:
    void add(history::Event& event, seconds at) {
        event.index = events_.size();
        event.time = at;
        events_.push_back(event);
    }

    std::vector<history::Event> events_;
    std::size_t blamed_end_ = 0;
};

TEST_F(Outside, WhoWasKilledMeanwhileIsTheNearestToACause) {
    operation("write", 1, seconds(1));
    fault("kill", {1, 3}, seconds(2), seconds(3));
    operation("read", 2, seconds(9));

    EXPECT_EQ(told(),
              "Lost write: an acknowledged write was missing after n1 and n3 had been killed");
}

TEST_F(Outside, AHistoryThatEndsAtTheWrongReadDoesNotRuleOutALoss) {
    operation("write", 1, seconds(1));
    fault("kill", {1, 3}, seconds(2), seconds(3));
    operation("read", 2, seconds(9));

    EXPECT_EQ(told(Anomaly::stale_read),
              "Stale read or lost write: an acknowledged write was missing after n1 and n3 had "
              "been killed");
}

TEST_F(Outside, OutagesOfDifferentKindsShareNoName) {
    operation("write", 1, seconds(1));
    fault("kill", {1}, seconds(2), seconds(3));
    fault("restart", {3}, seconds(4), seconds(5));
    operation("read", 2, seconds(9));

    EXPECT_EQ(told(),
              "Lost write: an acknowledged write was missing after n1 and n3 had gone down");
}

TEST_F(Outside, ATornRangeIsBlamedOnItsNodeAndNotOnALaterWrite) {
    operation("range", 2, seconds(1));
    operation("write", 1, seconds(1));

    EXPECT_EQ(told(Anomaly::non_atomic),
              "Non-atomic range read: n2 returned keys from different moments");
}

TEST_F(Outside, ReportedLeadersTellADeposedNodeFromAFollower) {
    leader(2, seconds(1));
    leader(1, seconds(9));
    operation("write", 1, seconds(9));
    operation("read", 2, seconds(9));
    EXPECT_EQ(told(Anomaly::stale_read),
              "Stale read: n2 returned an old value after n1 had replaced it as the leader");

    operation("write", 1, seconds(60));
    operation("read", 2, seconds(60));
    EXPECT_EQ(told(Anomaly::stale_read),
              "Stale read: n2 returned an old value; the last reported leader was n1");
}

TEST_F(Outside, NoWriteIsCalledMissingUnlessTheCheckFoundThat) {
    operation("write", 1, seconds(1));
    fault("kill", {1, 3}, seconds(2), seconds(3));
    operation("read", 2, seconds(9));

    EXPECT_EQ(told(Anomaly::unwritten_value).find("missing"), std::string::npos);
}

TEST_F(Outside, FaultsThatAreOnlyNearbyAreNotNamed) {
    operation("write", 1, seconds(1));
    fault("pause", {2}, seconds(2), seconds(3));
    fault("kill", {3}, seconds(3), seconds(3));
    operation("read", 2, seconds(3));

    EXPECT_EQ(told(), "Lost write: the response of n2 for key k1 contradicts other operations");
}

TEST_F(Outside, APauseThatKeptTheWriteFromTheNodeIsNamed) {
    fault("pause", {2}, seconds(1), seconds(20));
    operation("write", 1, seconds(2));
    fault("clock", {2}, seconds(20), seconds(21));
    operation("read", 2, seconds(20));

    EXPECT_EQ(told(), "Lost write: n2 missed a write that was acknowledged during \"pause\"");
}

/// A link between two others hits neither of them more than the rest.
TEST_F(Outside, WhatHitAllNodesIsNoCircumstance) {
    operation("write", 1, seconds(1));
    fault("partition", {1, 2, 3}, seconds(2), seconds(4));
    operation("read", 2, seconds(4));

    EXPECT_EQ(told(), "Lost write: the response of n2 for key k1 contradicts other operations");
}

TEST_F(Outside, WithoutAFaultNearbyNothingIsBlamed) {
    fault("kill", {1, 2, 3}, seconds(0), seconds(1));
    operation("write", 1, seconds(60));
    operation("read", 2, seconds(70));

    EXPECT_EQ(told(), "Lost write: the response of n2 for key k1 contradicts other operations");
}

TEST_F(Outside, ALeaderThatMissesItsOwnWriteIsNamed) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 1, seconds(i));
    }
    operation("read", 1, seconds(30));

    EXPECT_EQ(told(), "Lost write: n1 missed a write that it had acknowledged itself");
}

TEST_F(Outside, WhoAnswersAfterAnotherTookOverIsNamed) {
    for (int i = 0; i < 30; ++i) {
        operation("write", i < 15 ? 1 : 3, seconds(i));
    }
    operation("read", 1, seconds(30));

    EXPECT_EQ(told(), "Lost write: n1 kept serving requests after n3 had taken over");
}

TEST_F(Outside, ANewLeaderThatAnswersTooEarlyIsTheNextToTakeWrites) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 3, seconds(i));
    }
    operation("read", 1, seconds(30));
    operation("write", 1, seconds(31), false);

    EXPECT_EQ(told(),
              "Lost write: n1 responded before it had learned of a write that n3 had acknowledged");
}

TEST_F(Outside, ANewLeaderAfterSeveralKillsMayHaveLostTheWrite) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 3, seconds(i));
    }
    fault("kill", {1, 3}, seconds(29), seconds(30));
    operation("read", 2, seconds(31));
    operation("write", 2, seconds(32), false);

    EXPECT_EQ(told(),
              "Lost write: an acknowledged write was missing after n1 and n3 had been killed");
}

TEST_F(Outside, AFollowerThatAnswersIsNamed) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 3, seconds(i));
    }
    operation("read", 1, seconds(30));

    EXPECT_EQ(told(), "Lost write: n1 responded while n3 was accepting the writes");
}

}  // namespace
}  // namespace squall::harness::triage
