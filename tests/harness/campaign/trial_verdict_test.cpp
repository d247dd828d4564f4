#include "harness/verdict/judge/trial_verdict.hpp"

#include <gtest/gtest.h>

#include "tests/harness/campaign/scripted.hpp"

namespace squall::harness::campaign {
namespace {

TEST(TrialVerdict, FollowsTheRunWithoutACheck) {
    Results unknown = results_of(Behaviour::correct);
    unknown.verdict = RunVerdict::unknown;

    EXPECT_EQ(trial_verdict(results_of(Behaviour::correct)), TrialVerdict::passed);
    EXPECT_EQ(trial_verdict(results_of(Behaviour::refuses_requests)), TrialVerdict::failed);
    EXPECT_EQ(trial_verdict(results_of(Behaviour::does_not_start)), TrialVerdict::inconclusive);
    EXPECT_EQ(trial_verdict(unknown), TrialVerdict::inconclusive);
}

TEST(TrialVerdict, FailsOnAViolationOfTheCheckEvenInAnIncompleteRun) {
    Results results = results_of(Behaviour::loses_writes);
    results.checks.resize(1);

    EXPECT_EQ(trial_verdict(results, "linearizable"), TrialVerdict::failed);
}

TEST(TrialVerdict, ARunWithWeakenedFaultsCanFailButNotPass) {
    Results results = results_of(Behaviour::loses_writes);
    results.checks.push_back({.name = "capabilities", .verdict = checker::Verdict::unknown});

    EXPECT_EQ(trial_verdict(results, "linearizable"), TrialVerdict::failed);
    EXPECT_EQ(trial_verdict(results, "no-crash"), TrialVerdict::inconclusive);
}

TEST(TrialVerdict, PassesBesideAnUnrelatedViolation) {
    EXPECT_EQ(trial_verdict(results_of(Behaviour::loses_writes), "no-crash"), TrialVerdict::passed);
}

TEST(TrialVerdict, AReplayNeedsOnlyTheClassesOfTheFailingRunAndEnoughAnswers) {
    Results results = results_of(Behaviour::correct);
    results.checks[3].verdict = checker::Verdict::unknown;
    results.faults = {{"kill", {.effect = {{"down_ms", 5}}}}, {"transfer", {}}};
    results.operations.ok = 100;
    const auto verdict = [&](const FaultClassSet& needed) {
        return trial_verdict(results, "linearizable", needed);
    };

    EXPECT_EQ(verdict({"kill"}), TrialVerdict::passed);
    EXPECT_EQ(verdict({"kill", "transfer"}), TrialVerdict::inconclusive);
    results.operations.ok = 0;
    results.final_reads.ok = 1;
    EXPECT_EQ(verdict({"kill"}), TrialVerdict::inconclusive);
    results.plan.operations.emplace(1);
    EXPECT_EQ(verdict({"kill"}), TrialVerdict::passed);
    results.final_reads.ok = 0;
    EXPECT_EQ(verdict({"kill"}), TrialVerdict::inconclusive);
}

TEST(TrialVerdict, IsInconclusiveIfTheRunCouldNotHaveShownTheViolation) {
    using checker::Verdict;
    const std::vector<std::function<void(Results&)>> gaps{
        [](Results& r) { r.checks[0].verdict = Verdict::unknown; },
        [](Results& r) { r.checks[0].idle = true; },
        [](Results& r) { r.checks[0].name = "bank"; },
        [](Results& r) { r.checks[1].verdict = Verdict::invalid; },
        [](Results& r) { r.checks[2].verdict = Verdict::invalid; },
        [](Results& r) { r.checks[3].verdict = Verdict::unknown; },
        [](Results& r) { r.checks[3].idle = true; },
        [](Results& r) { r.checks.pop_back(); },
        [](Results& r) { r.interrupted_after = std::chrono::seconds(1); }};

    for (std::size_t i = 0; i < gaps.size(); ++i) {
        Results results = results_of(Behaviour::correct);
        ASSERT_EQ(trial_verdict(results, "linearizable"), TrialVerdict::passed);
        gaps[i](results);
        EXPECT_EQ(trial_verdict(results, "linearizable"), TrialVerdict::inconclusive) << i;
    }
}

}  // namespace
}  // namespace squall::harness::campaign
