#include "harness/cli/seed_tally.hpp"

#include <gtest/gtest.h>

#include "harness/cli/search_tally.hpp"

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

class Tally : public ::testing::Test {
  protected:
    SeedTally::Next add(RunVerdict verdict, bool stopped = false) {
        ++tally_.begun;
        return tally_.count(of(verdict), exit_code(verdict), stopped);
    }

    SeedTally tally_{.first = 7, .wanted = 5};
};

TEST_F(Tally, GoesOnUntilSomethingIsBad) {
    EXPECT_EQ(add(RunVerdict::valid), SeedTally::Next::go_on);
    EXPECT_EQ(tally_.exit_code(), 0);
    EXPECT_EQ(add(RunVerdict::unknown), SeedTally::Next::go_on);
    EXPECT_EQ(tally_.exit_code(), 2);
    EXPECT_EQ(add(RunVerdict::invalid), SeedTally::Next::end);
    EXPECT_EQ(add(RunVerdict::void_run), SeedTally::Next::end);
}

TEST_F(Tally, ARunThatWasCutShortTellsNothingUnlessItFailed) {
    EXPECT_EQ(add(RunVerdict::valid), SeedTally::Next::go_on);
    EXPECT_EQ(add(RunVerdict::void_run, true), SeedTally::Next::go_on);
    EXPECT_EQ(tally_.exit_code(), 0);
    EXPECT_EQ(
        tally_.summary(),
        "VALID: 1 seeds from 7, 0 s, 20 ok operations; 0 unknown (interrupted in run 2 of 5)");
    EXPECT_EQ(add(RunVerdict::invalid, true), SeedTally::Next::end);
}

TEST_F(Tally, CoverageCountsOverAllRuns) {
    Results run = of(RunVerdict::unknown);
    run.checks.front().name = "coverage";
    run.operations.ok = 100;
    run.plan.fault_classes = {"kill", "pause"};

    run.faults = {{"kill", {.effect = {{"down_ms", 5}}}}};
    tally_.count(run, 2, false);
    EXPECT_EQ(tally_.exit_code(), 2);
    EXPECT_TRUE(tally_.summary().ends_with("no pause took effect in any seed"));

    run.faults = {{"pause", {.effect = {{"paused_ms", 5}}}}};
    tally_.count(run, 2, false);
    EXPECT_EQ(tally_.exit_code(), 0);
}

TEST_F(Tally, NothingJudgedIsUnknown) {
    EXPECT_EQ(add(RunVerdict::unknown, true), SeedTally::Next::go_on);
    EXPECT_EQ(tally_.exit_code(), 2);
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
SearchTally search_with(int times, const Results& odd) {
    SearchTally tally;
    for (int run = 0; run < 20; ++run) {
        tally.count(run < times ? odd : served_run(RunVerdict::valid));
    }
    return tally;
}

TEST(SearchVerdict, OnlyAFewRunsMayStallOrBeVoid) {
    using enum RunVerdict;
    for (const Results& odd : {served_run(unknown, "progress", 1), of(void_run)}) {
        EXPECT_EQ(search_with(2, odd).verdict(), valid);
        EXPECT_EQ(search_with(3, odd).verdict(), unknown);
    }
    EXPECT_FALSE(search_with(3, of(void_run)).hopeless());
    EXPECT_TRUE(search_with(20, of(void_run)).hopeless());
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
    EXPECT_EQ(SearchTally().verdict(), RunVerdict::unknown);
    EXPECT_EQ(search_with(11, of(RunVerdict::valid)).verdict(), RunVerdict::unknown);

    Results slow = served_run(RunVerdict::valid);
    slow.operations.ok = 1;
    EXPECT_EQ(search_with(20, slow).verdict(), RunVerdict::unknown);

    Results killed = served_run(RunVerdict::valid);
    killed.plan.faults.emplace_back().name = "kill";
    killed.faults = {{"packet", {.effect = {{"messages_delayed", 5}}}}};
    EXPECT_EQ(search_with(1, killed).verdict(), RunVerdict::unknown);
    killed.faults = {{"kill", {.effect = {{"down_ms", 5}}}}};
    SearchTally tally = search_with(1, killed);
    EXPECT_EQ(tally.verdict(), RunVerdict::valid);
    tally.runs_wanted = 21;
    EXPECT_EQ(tally.gap(), "only 20 of 21 runs were completed");
    tally.required = {"kill", "pause"};
    EXPECT_EQ(tally.gap(), "coverage: no pause took effect in any run");
}

TEST(SearchAfterFirstStart, AClusterThatHangsIsNotSetAside) {
    Results results;
    results.verdict = RunVerdict::void_run;
    SearchTally search{.total = {.runs = 100}};
    EXPECT_EQ(search.count(results), SearchTally::Kind::void_run);

    results.plan.faults = {
        {.name = "power",
         .when = nemesis::Trigger{.event = nemesis::TriggerEvent::start, .node = 1}}};
    EXPECT_EQ(search.count(results), SearchTally::Kind::undecided);
    EXPECT_TRUE(search.gap().ends_with("first start"));
}

}  // namespace
}  // namespace squall::harness::cli
