// A requested fault class without effect is injected again after the time limit.
#include "harness/run/fault_retries.hpp"

#include <gtest/gtest.h>

#include "checker/coverage.hpp"
#include "fake_cluster.hpp"

namespace squall::harness {
namespace {

/// One pause in two seconds.
Plan plan_with_retries() {
    Plan plan;
    plan.seed = 7;
    plan.nodes = 3;
    plan.rate = 100;
    plan.time_limit = std::chrono::seconds(2);
    plan.fault_classes = {"pause"};
    plan.retry_faults = true;
    plan.faults = {{.id = 1,
                    .name = "pause",
                    .shape = "one",
                    .at = std::chrono::milliseconds(500),
                    .duration = std::chrono::milliseconds(500)}};
    return plan;
}

bool pause_took_effect(const FakeRun& run) {
    return checker::coverage_check(run.events, {.fault_classes = {"pause"}}).verdict ==
           checker::Verdict::valid;
}

TEST(FaultRetries, LeaveARunWithCoverageUnchanged) {
    Plan without = plan_with_retries();
    without.retry_faults = false;

    const FakeRun run = fake_run(plan_with_retries());

    EXPECT_EQ(run.events, fake_run(without).events);
    EXPECT_EQ(run.realised.time_limit, without.time_limit);
}

TEST(FaultRetries, RepeatAClassUntilItTakesEffect) {
    const Plan plan = plan_with_retries();

    const FakeRun run = fake_run(plan, {.ineffective_faults = 2});

    EXPECT_EQ(run.problem, "");
    EXPECT_TRUE(pause_took_effect(run));
    ASSERT_EQ(run.injected.size(), 3U);
    EXPECT_GT(run.injected.at(2), plan.time_limit);
    EXPECT_GT(run.injected.at(3), run.healed.at(2));
}

TEST(FaultRetries, BecomeOrdinaryFaultsOfTheRealisedPlan) {
    const FakeRun run = fake_run(plan_with_retries(), {.ineffective_faults = 1});

    const Plan stored = plan_from_json(to_json(run.realised), "realised.json");

    EXPECT_FALSE(stored.retry_faults);
    EXPECT_EQ(fake_run(stored).injected.size(), 2U);
}

TEST(MinOk, ExtendsOnlyARunWithTooFewSuccesses) {
    Plan plan = plan_with_retries();
    plan.retry_faults = false;
    const FakeRun usual = fake_run(plan);

    plan.min_ok = 50;
    EXPECT_EQ(fake_run(plan).events, usual.events);

    plan.min_ok = 500;
    const FakeRun extended = fake_run(plan_from_json(to_json(plan), "plan.json"));
    EXPECT_EQ(extended.problem, "");
    EXPECT_GE(extended.progress.ok, 500U);
    EXPECT_LT(extended.realised.time_limit, std::chrono::seconds(6));
    EXPECT_EQ(extended.injected.size(), 1U);
}

TEST(MinOk, PrecedesRetries) {
    Plan plan = plan_with_retries();
    plan.min_ok = 500;

    const FakeRun run = fake_run(plan, {.ineffective_faults = 1});

    EXPECT_TRUE(pause_took_effect(run));
    EXPECT_GT(run.injected.at(2), std::chrono::seconds(4));
}

TEST(MinOk, AllowsEightRetries) {
    Plan plan = plan_with_retries();
    plan.min_ok = 1;

    EXPECT_TRUE(pause_took_effect(fake_run(plan, {.ineffective_faults = 8})));
    EXPECT_FALSE(pause_took_effect(fake_run(plan, {.ineffective_faults = 9})));
}

TEST(MinOk, StopsWaitingForAClusterThatNeverServes) {
    Plan plan = plan_with_retries();
    plan.min_ok = 1;

    const FakeRun run = fake_run(plan, {.never_answers = 100});

    EXPECT_TRUE(run.finished);
    EXPECT_EQ(run.realised.time_limit, plan.time_limit + std::chrono::seconds(30));
}

TEST(FaultRetries, EndAfterThreeRounds) {
    const Plan plan = plan_with_retries();

    const FakeRun run = fake_run(plan, {.ineffective_faults = 100});

    EXPECT_EQ(run.problem, "");
    EXPECT_FALSE(pause_took_effect(run));
    EXPECT_EQ(run.injected.size(), 4U);
    EXPECT_LE(run.realised.time_limit, plan.time_limit + retry_time_max(plan));
}

TEST(FaultRetries, WaitOnlyBrieflyForAClusterThatServesNothing) {
    const Plan plan = plan_with_retries();

    const FakeRun run = fake_run(plan, {.fails = 100, .ineffective_faults = 1});

    EXPECT_EQ(run.problem, "");
    EXPECT_EQ(run.injected.size(), 1U);
    EXPECT_EQ(run.realised.time_limit, plan.time_limit + 6 * plan.timing.election_max);
}

TEST(FaultRetries, NeedThePlanField) {
    Plan old = plan_with_retries();
    old.retry_faults = false;
    ASSERT_EQ(to_json(old).find("retry_faults"), std::string::npos);
    const auto injections = [](const Plan& plan) {
        const Plan stored = plan_from_json(to_json(plan), "plan.json");
        return fake_run(stored, {.ineffective_faults = 1}).injected.size();
    };

    EXPECT_EQ(injections(old), 1U);
    EXPECT_EQ(injections(plan_with_retries()), 2U);
}

}  // namespace
}  // namespace squall::harness
