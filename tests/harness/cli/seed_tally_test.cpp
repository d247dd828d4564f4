#include "harness/cli/seed_tally.hpp"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace squall::harness::cli
