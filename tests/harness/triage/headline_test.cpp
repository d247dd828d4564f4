// The line above a failed run, with and without traces.
#include "harness/triage/headline.hpp"

#include <chrono>
#include <vector>

#include <gtest/gtest.h>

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
              "Stale read: n2 answered from its own state, although it did not lead");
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

    [[nodiscard]] std::string told() const {
        Results results = failed({violated("linearizable", Anomaly::lost_write)});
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

TEST_F(Outside, WhoAnsweredRightAfterAPauseIsNamed) {
    operation("write", 1, seconds(1));
    fault("pause", {2}, seconds(1), seconds(4));
    operation("read", 2, seconds(4));

    EXPECT_EQ(told(), "Lost write: n2 answered during \"pause\"");
}

/// A link between two others hits neither of them more than the rest.
TEST_F(Outside, WhatHitAllNodesIsNoCircumstance) {
    operation("write", 1, seconds(1));
    fault("partition", {1, 2, 3}, seconds(2), seconds(4));
    operation("read", 2, seconds(4));

    EXPECT_EQ(told(), "Lost write: n2 gave an answer about k1 that does not fit");
}

TEST_F(Outside, WithoutAFaultNearbyNothingIsBlamed) {
    fault("kill", {1, 2, 3}, seconds(0), seconds(1));
    operation("write", 1, seconds(60));
    operation("read", 2, seconds(70));

    EXPECT_EQ(told(), "Lost write: n2 gave an answer about k1 that does not fit");
}

TEST_F(Outside, ALeaderThatMissesItsOwnWriteIsNamed) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 1, seconds(i));
    }
    operation("read", 1, seconds(30));

    EXPECT_EQ(told(), "Lost write: n1 did not return a write that it had acknowledged itself");
}

TEST_F(Outside, WhoAnswersAfterAnotherTookOverIsNamed) {
    for (int i = 0; i < 30; ++i) {
        operation("write", i < 15 ? 1 : 3, seconds(i));
    }
    operation("read", 1, seconds(30));

    EXPECT_EQ(told(), "Lost write: n1 went on answering after n3 had taken over");
}

TEST_F(Outside, ANewLeaderThatAnswersTooEarlyIsTheNextToTakeWrites) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 3, seconds(i));
    }
    operation("read", 1, seconds(30));
    operation("write", 1, seconds(31), false);

    EXPECT_EQ(told(), "Lost write: n1 answered before it knew what n3 had acknowledged");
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

TEST_F(Outside, AFollowerThatAnswersReadsItsOwnState) {
    for (int i = 0; i < 30; ++i) {
        operation("write", 3, seconds(i));
    }
    operation("read", 1, seconds(30));

    EXPECT_EQ(told(), "Lost write: n1 answered from its own state, while n3 took the writes");
}

}  // namespace
}  // namespace squall::harness::triage
