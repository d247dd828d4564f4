// Programs that speak Maelstrom's protocol, well and badly, under the whole harness.
#include "harness/drivers/process/stdio/stdio_wiring.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "../support.hpp"
#include "harness/drivers/process/run_processes.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::process::test {

namespace {

using namespace std::chrono_literals;
using checker::Check;
using checker::Verdict;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

Plan plan_of(const std::string& how, Duration time_limit = 2s) {
    Plan plan;
    plan.seed = 5;
    plan.system = "maelstrom";
    plan.workload = how.starts_with("elects") ? "election" : "lin-kv";
    plan.program = {ODD_NODE, how};
    plan.nodes = 3;
    plan.rate = 200;
    plan.concurrency = 6;
    plan.time_limit = time_limit;
    plan.operation_timeout = 500ms;
    plan.recovery_bound = 2s;
    plan.timing.election_max = 300ms;
    return plan;
}

/// The run lasts until more than `count` operations have succeeded. A valid one needs 100.
Plan until_more_than(std::uint32_t count, Plan plan) {
    plan.min_ok = count + 1;
    return plan;
}

void add(Plan& plan, Time at, Duration duration, nemesis::Action action) {
    nemesis::PlannedFault fault;
    fault.id = plan.faults.size() + 1;
    fault.name = "given";
    fault.at = at;
    fault.duration = duration;
    fault.action = std::move(action);
    plan.faults.push_back(std::move(fault));
}

nemesis::LinkFault on_link(nemesis::Link link, const nemesis::LinkRule& rule) {
    nemesis::LinkFault fault;
    fault.rules[link] = rule;
    return fault;
}

class Stdio : public ::testing::Test {
  protected:
    Results run(const Plan& plan) {
        record = run_processes(plan, {.run_directory = directory.path(), .node_binary = ""});
        return judge(record, {});
    }

    [[nodiscard]] static Check check(const Results& results, const std::string& name) {
        for (const Check& check : results.checks) {
            if (check.name == name) {
                return check;
            }
        }
        ADD_FAILURE() << "no check " << name;
        return {};
    }

    /// The violation is always reported. Squall excuses it if it measured a stall of the machine.
    static void expect_no_progress(const Results& results) {
        const Check progress = check(results, "progress");
        const bool excused = progress.reason.find(", but the machine stalled") != std::string::npos;
        EXPECT_EQ(progress.verdict, excused ? Verdict::unknown : Verdict::invalid)
            << progress.reason;
    }

    TemporaryDirectory directory;
    RunRecord record;
};

}  // namespace

TEST_F(Stdio, ACorrectProgramIsValidUnderFaults) {
    Plan plan = until_more_than(100, plan_of("correct", 3s));
    add(plan, 200ms, 300ms, on_link({2, 3}, {.cut = true}));
    add(plan, 600ms, 300ms, nemesis::KillFault{{2}});
    add(plan, 1100ms, 300ms, nemesis::PauseFault{{1}});
    const Results results = run(plan);
    EXPECT_EQ(results.verdict, RunVerdict::valid) << ::testing::PrintToString(results.reasons);
    EXPECT_GT(results.operations.ok, 100U);
    EXPECT_EQ(record.void_reason, "");
}

TEST_F(Stdio, AStaleReadIsToldAtOnceAndEndsTheRun) {
    Plan plan = plan_of("stale", 60s);
    add(plan, 100ms, 50s, nemesis::KillFault{{2}});
    std::vector<LiveFinding> told;

    record = run_processes(plan,
                           {.run_directory = directory.path(),
                            .node_binary = "",
                            .on_finding = [&](const LiveFinding& found) { told.push_back(found); },
                            .until_violation = true});
    const Results results = judge(record, {});

    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told.front().check.name, "linearizable");
    EXPECT_LT(record.elapsed, plan.time_limit);
    EXPECT_EQ(results.verdict, RunVerdict::invalid);
    EXPECT_EQ(check(results, "linearizable").verdict, Verdict::invalid);
    EXPECT_EQ(results.reasons.size(), 1U) << ::testing::PrintToString(results.reasons);
    EXPECT_THAT(results.remarks, Not(Contains(HasSubstr("does not confirm"))));
}

/// What the program does wrong, and the check that ends its run.
struct Wrong {
    const char* how;
    const char* check;
};

TEST_F(Stdio, OtherViolationsEndTheRunToo) {
    for (const auto& [how, name] : {Wrong{"garbage", "protocol"},
                                    Wrong{"aborts", "no-crash"},
                                    Wrong{"leads_twice", "election-safety"},
                                    Wrong{"elects_two", "one-leader-per-term"}}) {
        const TemporaryDirectory here;
        Plan plan = plan_of(how, 60s);
        plan.leader_pattern = R"(became leader.*term (\d+))";

        record = run_processes(
            plan, {.run_directory = here.path(), .node_binary = "", .until_violation = true});

        ASSERT_EQ(record.live_findings.size(), 1U) << how;
        EXPECT_EQ(record.live_findings.front().check.name, name);
        EXPECT_LT(record.elapsed, plan.time_limit) << how;
        EXPECT_EQ(check(judge(record, {}), name).verdict, Verdict::invalid);
    }
}

TEST_F(Stdio, AViolationOfAnotherCheckDoesNotEndTheRun) {
    const Plan plan = plan_of("stale", 3s);

    record = run_processes(plan,
                           {.run_directory = directory.path(),
                            .node_binary = "",
                            .until_violation = true,
                            .until_check = "no-crash"});

    EXPECT_EQ(record.live_findings.size(), 1U);
    EXPECT_GT(record.elapsed, plan.time_limit);
    EXPECT_FALSE(judge(record, {}).ended_at_violation);
}

TEST_F(Stdio, LinesThatAreNoMessagesAreAFinding) {
    const Check protocol = check(run(plan_of("garbage")), "protocol");
    EXPECT_EQ(protocol.verdict, Verdict::invalid);
    EXPECT_THAT(protocol.reason, HasSubstr("n2 wrote a line that is not a message"));
    EXPECT_THAT(protocol.reason, HasSubstr("Traceback"));
}

TEST_F(Stdio, ALineOfTenMegabytesIsAFindingAndTheRunGoesOn) {
    const Results results = run(until_more_than(50, plan_of("long_line")));
    EXPECT_THAT(check(results, "protocol").reason, HasSubstr("n2 wrote a line that is too long"));
    EXPECT_GT(results.operations.ok, 50U);
}

TEST_F(Stdio, AFloodSlowsNobodyElse) {
    const Results results = run(until_more_than(50, plan_of("flood", 4s)));
    const Check protocol = check(results, "protocol");
    EXPECT_THAT(::testing::PrintToString(protocol.details), HasSubstr("was slowed down"));
    EXPECT_GT(results.operations.ok, 50U);
}

TEST_F(Stdio, TwoAnswersAreTold) {
    const Results results = run(until_more_than(100, plan_of("twice")));
    EXPECT_EQ(results.verdict, RunVerdict::valid) << ::testing::PrintToString(results.reasons);
    EXPECT_THAT(::testing::PrintToString(check(results, "protocol").details),
                HasSubstr("answered a request twice"));
}

TEST_F(Stdio, AnswersThatContradictEachOtherAreAFinding) {
    const Check protocol = check(run(plan_of("contradicts")), "protocol");
    EXPECT_EQ(protocol.verdict, Verdict::invalid);
    EXPECT_THAT(protocol.reason, HasSubstr("definite error"));
}

TEST_F(Stdio, WhatMaelstromDeliversOrIgnoresConvictsNobody) {
    const Results results = run(until_more_than(100, plan_of("ignored")));
    EXPECT_EQ(results.verdict, RunVerdict::valid) << ::testing::PrintToString(results.reasons);
    const std::string all = ::testing::PrintToString(check(results, "protocol").details);
    EXPECT_THAT(all, HasSubstr("responded to a request that was never sent"));
    EXPECT_THAT(all, HasSubstr("sent in another node's name"));
    EXPECT_THAT(all, HasSubstr("which was ignored"));
}

TEST_F(Stdio, NodesMeetBeforeTheyAnswerInit) {
    const Results results = run(until_more_than(100, plan_of("meets_first")));
    EXPECT_EQ(results.verdict, RunVerdict::valid) << ::testing::PrintToString(results.reasons);
}

TEST_F(Stdio, MessagesToNobodyAndInNobodysNameAreFindings) {
    const Check protocol = check(run(plan_of("nobody")), "protocol");
    EXPECT_EQ(protocol.verdict, Verdict::invalid);
    const std::string all = ::testing::PrintToString(protocol.details);
    EXPECT_THAT(all, HasSubstr("sent a message to an unknown name"));
    EXPECT_THAT(all, HasSubstr("sent a message from an unknown name"));
}

TEST_F(Stdio, AProgramThatNeverAnswersMakesNoProgress) {
    const Results results = run(plan_of("silent"));
    expect_no_progress(results);
    EXPECT_EQ(check(results, "linearizable").verdict, Verdict::valid);
}

TEST_F(Stdio, AServiceRespondsToTheClientThatANodeNames) {
    Plan plan = until_more_than(100, plan_of("asks_a_service"));
    plan.latency = 2ms;
    const Results results = run(plan);
    EXPECT_EQ(results.verdict, RunVerdict::valid) << ::testing::PrintToString(results.reasons);
    EXPECT_THAT(results.remarks, ElementsAre(HasSubstr("link faults are not tested")));
}

TEST_F(Stdio, NodesThatTalkToNobodyAndForgetAreRemarkedOn) {
    Plan plan = plan_of("correct", 2s);
    add(plan, 300ms, 300ms, nemesis::KillFault{{2}});
    const Results results = run(plan);
    EXPECT_THAT(results.remarks,
                ElementsAre("no messages between nodes pass through Squall, so links cannot be cut",
                            HasSubstr("is empty, so killed nodes lose their state (n2)")));
}

TEST_F(Stdio, ANodeThatReadsNoMoreIsNamed) {
    const Results results = run(plan_of("stops_reading", 3s));
    EXPECT_THAT(results.remarks, Contains(HasSubstr("n2 has not read its input since ")));
    EXPECT_THAT(results.remarks, Not(Contains(HasSubstr("n1 has not read its input since "))));
}

TEST_F(Stdio, AClosedOutputIsToldAndANodeWithoutOneMakesNoProgress) {
    const Results results = run(plan_of("closes_stdout", 2s));
    EXPECT_THAT(::testing::PrintToString(check(results, "protocol").details),
                HasSubstr("n2 closed its standard output and kept running"));
    expect_no_progress(results);
}

TEST_F(Stdio, AProgramThatIgnoresSigtermIsEnded) {
    EXPECT_EQ(run(until_more_than(100, plan_of("ignores_sigterm"))).verdict, RunVerdict::valid);
}

TEST_F(Stdio, APanicUnderDelayIsACrashWithItsMessage) {
    Plan plan = plan_of("panics_when_late", 4s);
    add(plan, 100ms, 3800ms, on_link({1, 2}, {.delay = 2100ms}));
    const Results results = run(plan);
    const Check crash = check(results, "no-crash");
    EXPECT_EQ(crash.verdict, Verdict::invalid);
    EXPECT_THAT(crash.reason, HasSubstr("n2 ended by itself: signal 6"));
    EXPECT_THAT(::testing::PrintToString(crash.details), HasSubstr("panic: message from the past"));
}

TEST_F(Stdio, WithoutDelayTheSameProgramDoesNotPanic) {
    EXPECT_EQ(check(run(plan_of("panics_when_late")), "no-crash").verdict, Verdict::valid);
}

TEST_F(Stdio, ANodeThatCannotStartAgainIsAFinding) {
    Plan plan = until_more_than(50, plan_of("restarts_once", 2s));
    add(plan, 300ms, 300ms, nemesis::KillFault{{3}});
    const Check crash = check(run(plan), "no-crash");
    EXPECT_THAT(crash.reason, HasSubstr("n3 ended by itself: exit code 3"));
}

TEST_F(Stdio, LeaderPatternsShowTwoLeadersOfOneTerm) {
    Plan plan = plan_of("leads_twice");
    plan.leader_pattern = R"(became leader.*term (\d+))";
    const Results results = run(plan);
    EXPECT_EQ(check(results, "election-safety").verdict, Verdict::invalid);
}

TEST_F(Stdio, ProgramsThatOnlyElectAreJudgedByTheirLeaders) {
    const Results good = run(until_more_than(100, plan_of("elects")));
    EXPECT_EQ(good.verdict, RunVerdict::valid) << ::testing::PrintToString(good.reasons);
}

TEST_F(Stdio, TwoLeadersOfOneTermAreInvalid) {
    const Results bad = run(plan_of("elects_two"));
    EXPECT_EQ(check(bad, "one-leader-per-term").verdict, Verdict::invalid);
}

TEST_F(Stdio, StandingLatencyDelaysMessagesBetweenNodesOnly) {
    Plan plan = until_more_than(50, plan_of("panics_when_late", 4s));
    plan.latency = 2100ms;
    const Results results = run(plan);
    EXPECT_EQ(check(results, "no-crash").verdict, Verdict::invalid);
    EXPECT_GT(results.operations.ok, 50U);
}

TEST_F(Stdio, AProgramThatDoesNotAnswerInitMakesTheRunVoid) {
    Plan plan = plan_of("no_init");
    plan.start_bound = 1s;
    run(plan);
    EXPECT_THAT(record.void_reason, HasSubstr("did not respond within 1 s"));
}

}  // namespace squall::harness::process::test
