// Runs of a sweep supply each other's coverage, and nothing else.
#include <gtest/gtest.h>

#include "harness/verdict/judge/run_tally.hpp"

namespace squall::harness {
namespace {

/// A run in which only `effective` took effect, and the check `undecided` is unknown.
Results swept_run(const std::string& effective,
                  std::uint64_t ok,
                  const std::string& undecided = "coverage") {
    Results results;
    results.verdict = RunVerdict::unknown;
    results.checks = {{.name = undecided, .verdict = checker::Verdict::unknown}};
    results.operations.ok = ok;
    results.faults["kill"].effect["down_ms"] = 0;
    results.faults["transfer"].effect["active_ms"] = 900;  // Elapsed time is no effect.
    results.faults[effective].effect["count"] = 1;
    return results;
}

std::string gap_of(const std::vector<Results>& runs) {
    Plan plan;
    plan.fault_classes = {"kill", "transfer"};
    RunTally total;
    total.require_coverage_of(plan);
    for (const Results& run : runs) {
        total.add(run);
    }
    return total.gap();
}

TEST(SweepCoverage, EachClassMayTakeEffectInADifferentRun) {
    EXPECT_EQ(gap_of({swept_run("kill", 100), swept_run("transfer", 100)}), "");
}

TEST(SweepCoverage, AClassWithoutEffectInEveryRunIsNamed) {
    EXPECT_EQ(gap_of({swept_run("kill", 100), swept_run("kill", 100)}),
              "coverage: no transfer took effect in any seed");
}

TEST(SweepCoverage, ValidRunsOfASlowHostDoNotReplaceAMainClass) {
    RunTally total{.main_classes = {"kill", "pause"}};
    total.require_coverage_of(Plan{});
    for (const char* effective : {"kill", "pause"}) {
        EXPECT_EQ(total.verdict(), RunVerdict::unknown);
        Results run = swept_run(effective, 500);
        run.verdict = RunVerdict::valid;
        run.checks.clear();
        total.add(run);
        EXPECT_EQ(total.gap().contains("before any pause took effect"), total.runs == 1);
    }

    EXPECT_EQ(total.verdict(), RunVerdict::valid);
}

TEST(SweepCoverage, NodesThatNeedNoLinksNeedNoPartition) {
    RunTally total{.main_classes = {"partition", "pause"}};
    Results run = swept_run("kill", 500);
    total.add(run);
    EXPECT_EQ(total.untried(), (std::vector<std::string>{"partition", "pause"}));

    run.checks.push_back({.name = std::string(unused_links_check), .detector = "coverage"});
    total.add(run);
    EXPECT_EQ(total.untried(), std::vector<std::string>{"pause"});
}

TEST(SweepCoverage, RunsMustAverageEnoughOperations) {
    EXPECT_EQ(gap_of({swept_run("kill", 10), swept_run("transfer", 190)}), "");
    EXPECT_EQ(gap_of({swept_run("kill", 10), swept_run("transfer", 189)}),
              "coverage: only 199 operations succeeded of 200 wanted");
}

TEST(SweepCoverage, AnotherRunOfAHostMaySupplyTraceEvents) {
    Results silent = swept_run("kill", 500, "applied-hash");
    silent.plan.system = host_system;
    silent.checks.front().detector = "trace";
    Results other = swept_run("transfer", 500);
    other.plan = silent.plan;
    EXPECT_EQ(gap_of({silent, other}), "1 of 2 seeds were undecided");

    other.checks.push_back({.name = "applied-hash", .detector = "trace"});
    EXPECT_EQ(gap_of({silent, other}), "");

    // The short plans of a search each have coverage with few operations.
    other.verdict = RunVerdict::valid;
    other.checks.front().verdict = checker::Verdict::valid;
    other.operations.ok = silent.operations.ok = 1;
    EXPECT_EQ(gap_of({silent, other}), "");
}

TEST(SweepCoverage, IfNoRunCheckedARuleTheBusiestOneSaysWhy) {
    RunTally total;
    Results results;
    for (const auto& [ok, missing] : {std::pair(0U, "appends"), {9U, "a mapping"}, {1U, "votes"}}) {
        results.operations.ok = ok;
        results.basis.emplace().rules = {{"a", missing}};
        total.add(results);
    }

    EXPECT_EQ(total.rules.at(0).missing, "a mapping");
}

TEST(SweepCoverage, ARuleCountsIfAnyRunCheckedIt) {
    RunTally total;
    Results results;
    for (const char* missing : {"known voters", "", "known voters"}) {
        results.basis.emplace().rules = {{"a", missing}, {"b", "reads"}};
        total.add(results);
    }

    EXPECT_EQ(total.explanation(),
              "\n  rules: 1 of 2 rules for Raft's messages checked; 1 needs reads");
}

TEST(SweepCoverage, AnotherUndecidedCheckStaysUnknown) {
    EXPECT_EQ(gap_of({swept_run("kill", 500), swept_run("transfer", 500, "linearizable")}),
              "1 of 2 seeds were undecided");
}

}  // namespace
}  // namespace squall::harness
