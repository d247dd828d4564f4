#include <gtest/gtest.h>

#include "harness/run/deadlines.hpp"
#include "harness/verdict/judge/run_tally.hpp"

namespace squall::harness::cli {
namespace {

Results of(RunVerdict verdict) {
    Results results;
    results.verdict = verdict;
    results.operations.ok = 10;
    if (verdict == RunVerdict::unknown) {
        results.checks = {{.name = "linearizable", .verdict = checker::Verdict::unknown}};
    }
    return results;
}

// campaign.records covers the output, and runs that the user interrupts.
class Tally : public ::testing::Test {
  protected:
    bool stops(RunVerdict verdict) { return stops_after(tally_.policy, tally_.add(of(verdict))); }

    RunTally tally_{.policy = policies::real_seeds};
};

TEST_F(Tally, GoesOnUntilSomethingIsBad) {
    EXPECT_FALSE(stops(RunVerdict::valid));
    EXPECT_EQ(tally_.verdict(), RunVerdict::valid);
    EXPECT_FALSE(stops(RunVerdict::unknown));
    EXPECT_EQ(tally_.verdict(), RunVerdict::unknown);
    EXPECT_TRUE(stops(RunVerdict::invalid));
    EXPECT_TRUE(stops(RunVerdict::void_run));
}

TEST_F(Tally, TheBestRecognizedRunSaysWhatTheOtherRulesNeed) {
    for (const auto& [first, second] :
         {std::pair<const char*, const char*>("a mapping", "a mapping"),
          {"", "leases"},
          {"a mapping", "a mapping"}}) {
        Results run = of(RunVerdict::valid);
        run.basis.emplace().rules = {{"one-vote", first}, {"one-leader", second}};
        static_cast<void>(tally_.add(run));
    }

    EXPECT_EQ(tally_.rules.at(0).missing, "");
    EXPECT_EQ(tally_.rules.at(1).missing, "leases");
}

TEST_F(Tally, ARunThatWasCutShortTellsNothingUnlessItFailed) {
    const auto omitted = [this](Results run) {
        run.interrupted_after = std::chrono::seconds(1);
        return tally_.is_too_short(run);
    };
    Results uncovered = of(RunVerdict::unknown);
    uncovered.checks.front().name = "coverage";
    EXPECT_FALSE(stops(RunVerdict::valid));
    EXPECT_TRUE(omitted(uncovered));
    EXPECT_FALSE(tally_.is_too_short(uncovered));
    EXPECT_FALSE(omitted(of(RunVerdict::valid)));

    tally_.runs_wanted = 2;
    EXPECT_TRUE(omitted(of(RunVerdict::valid)));
    for (const RunVerdict bad : {RunVerdict::invalid, RunVerdict::unknown, RunVerdict::void_run}) {
        EXPECT_FALSE(omitted(of(bad)));
    }
}

TEST(CampaignDeadlines, RecoveryGetsTwiceItsBoundOrTwoThirdsOfTheTime) {
    using std::chrono::seconds;
    Plan plan;
    plan.timing.election_max = seconds(2);
    const Deadlines::Moment now;

    const Deadlines ample = deadlines_of(now, now + seconds(600), plan);
    EXPECT_EQ(ample.last_start, now + seconds(510));
    EXPECT_EQ(deadlines_of(ample.last_start, now + seconds(600), plan).heal, ample.heal);
    EXPECT_EQ(ample.heal, now + seconds(544));
    EXPECT_EQ(ample.end, now + seconds(612));
    EXPECT_EQ(deadlines_of(now, now + seconds(18), plan).heal, now + seconds(10));
}

TEST(CampaignDeadlines, AShortBudgetReservesAQuarterOrTheUsualRecovery) {
    using std::chrono::seconds;
    Plan plan;
    plan.timing.election_max = seconds(2);
    const Deadlines::Moment now;

    EXPECT_EQ(deadlines_of(now, now + seconds(188), plan).last_start, now + seconds(150));
    EXPECT_EQ(deadlines_of(now, now + seconds(88), plan).last_start, now + seconds(64));
}

TEST_F(Tally, ARunThatEndedAtAnUnconfirmedViolationCounts) {
    Results run = of(RunVerdict::unknown);
    run.checks.front().name = "coverage";
    run.interrupted_after = std::chrono::seconds(1);
    tally_.runs_wanted = 2;
    EXPECT_TRUE(tally_.is_too_short(run));

    run.ended_at_violation = true;
    EXPECT_FALSE(tally_.is_too_short(run));
}

TEST_F(Tally, CoverageCountsOverAllRuns) {
    Results run = of(RunVerdict::unknown);
    run.checks.front().name = "coverage";
    run.operations.ok = 100;
    run.plan.fault_classes = {"kill", "pause"};

    run.faults = {{"kill", {.effect = {{"down_ms", 5}}}}};
    tally_.add(run);
    EXPECT_EQ(exit_code(tally_.verdict()), 2);
    EXPECT_TRUE(tally_.explanation().ends_with("no pause took effect in any seed"));

    run.faults = {{"pause", {.effect = {{"paused_ms", 5}}}}};
    tally_.add(run);
    EXPECT_EQ(exit_code(tally_.verdict()), 0);
}

TEST_F(Tally, NothingJudgedIsUnknown) {
    EXPECT_EQ(exit_code(tally_.verdict()), 2);
}

Results served_run(RunVerdict verdict, const char* check = "", int lag_seconds = 0) {
    Results run = of(verdict);
    run.basis.emplace().serving.with_writes = 1;
    run.lag.loop_lag_max = std::chrono::seconds(lag_seconds);
    for (checker::Check& undecided : run.checks) {
        undecided.name = check;
    }
    return run;
}

/// Returns the tally of 20 runs, of which `times` are `odd`.
RunTally search_with(int times, const Results& odd) {
    RunTally tally{.policy = policies::real_search};
    for (int run = 0; run < 20; ++run) {
        tally.add(run < times ? odd : served_run(RunVerdict::valid));
    }
    return tally;
}

TEST(SearchVerdict, OnlyAFewRunsMayStallOrBeVoid) {
    using enum RunVerdict;
    for (const Results& odd : {served_run(unknown, "progress", 1), of(void_run)}) {
        EXPECT_EQ(search_with(2, odd).verdict(), valid);
        EXPECT_EQ(search_with(3, odd).verdict(), unknown);
    }
    EXPECT_EQ(search_with(3, of(void_run)).add(of(void_run)), RunRank::void_run);
    EXPECT_EQ(search_with(20, of(void_run)).add(of(void_run)), RunRank::fatal);
    EXPECT_EQ(search_with(20, of(void_run)).verdict(), void_run);
}

TEST(SearchVerdict, ARepeatMayConvictButDoesNotExcuseAVoidRun) {
    using enum RunVerdict;
    EXPECT_TRUE(is_set_aside(served_run(unknown, "progress", 1)));
    EXPECT_FALSE(is_set_aside(served_run(unknown, "progress")));
    EXPECT_TRUE(repeat_counts(unknown, invalid));
    EXPECT_TRUE(repeat_counts(unknown, valid));
    EXPECT_FALSE(repeat_counts(unknown, void_run));
    EXPECT_FALSE(repeat_counts(void_run, valid));
}

TEST(SearchVerdict, AnUndecidedCheckIsNeverValid) {
    using enum RunVerdict;
    EXPECT_EQ(search_with(1, served_run(unknown, "linearizable", 1)).verdict(), unknown);
    EXPECT_EQ(search_with(1, served_run(unknown, "progress")).verdict(), unknown);
    EXPECT_EQ(search_with(9, served_run(unknown, "coverage")).verdict(), valid);
}

TEST(SearchVerdict, NeedsServiceAndTheRequestedFaults) {
    EXPECT_EQ(RunTally{.policy = policies::real_search}.verdict(), RunVerdict::unknown);
    EXPECT_EQ(search_with(11, of(RunVerdict::valid)).verdict(), RunVerdict::unknown);

    Results slow = served_run(RunVerdict::valid);
    slow.operations.ok = 1;
    EXPECT_EQ(search_with(20, slow).verdict(), RunVerdict::unknown);

    Results killed = served_run(RunVerdict::valid);
    killed.plan.faults.emplace_back().name = "kill";
    killed.faults = {{"packet", {.effect = {{"messages_delayed", 5}}}}};
    EXPECT_EQ(search_with(1, killed).verdict(), RunVerdict::unknown);
    killed.faults = {{"kill", {.effect = {{"down_ms", 5}}}}};
    RunTally tally = search_with(1, killed);
    EXPECT_EQ(tally.verdict(), RunVerdict::valid);
    tally.runs_wanted = 21;
    EXPECT_EQ(tally.gap(), "only 20 of 21 runs were completed");
    tally.required = {"kill", "pause"};
    EXPECT_EQ(tally.gap(), "coverage: no pause took effect in any run");
}

TEST(SearchVerdict, AServiceNeedsEachMainClassUnderLoadAndEachKindOfOperation) {
    RunTally tally{.policy = policies::real_search,
                   .goals = {{"kill", "power"}, {"register", "key-value"}}};
    Results run = served_run(RunVerdict::valid);
    run.plan.workload = "register";
    run.operations.ok = 100;
    run.by_function = {{"read", {.ok = 5}}, {"cas", {.fail = 51}}};
    run.faults = {{"kill", {.effect = {{"down_ms", 5}, {"while_serving", 1}}}},
                  {"power", {.effect = {{"down_ms", 5}}}}};
    tally.add(run);
    EXPECT_EQ(tally.verdict(), RunVerdict::unknown);
    EXPECT_EQ(tally.gap(),
              "coverage: no power took effect on a serving cluster; no cas of the workload "
              "register succeeded; "
              "the workload key-value never ran");
    EXPECT_EQ(tally.goals.budget_needed(std::chrono::seconds(50)), std::chrono::minutes(3));

    run.faults["power"].effect["while_serving"] = 1;
    RunTally failing = tally;
    failing.add(run);
    EXPECT_FALSE(failing.goals.tried_everything());
    Results other = run;
    other.plan.workload = "key-value";
    failing.add(other);
    EXPECT_TRUE(failing.goals.tried_everything());
    EXPECT_EQ(failing.verdict(), RunVerdict::unknown);

    run.by_function["cas"].ok = 1;
    tally.add(run);
    EXPECT_EQ(tally.gap(), "coverage: the workload key-value never ran");
    run.plan.workload = "key-value";
    tally.add(run);
    EXPECT_EQ(tally.verdict(), RunVerdict::valid);
}

TEST(SearchAfterFirstStart, AClusterThatHangsIsNotSetAside) {
    Results results;
    results.verdict = RunVerdict::void_run;
    RunTally search{.policy = policies::real_search, .runs = 100};
    EXPECT_EQ(search.add(results), RunRank::void_run);

    results.plan.faults = {
        {.name = "power",
         .when = nemesis::Trigger{.event = nemesis::TriggerEvent::start, .node = 1}}};
    EXPECT_EQ(search.add(results), RunRank::undecided);
    EXPECT_TRUE(search.gap().ends_with("first start"));
}

}  // namespace
}  // namespace squall::harness::cli
