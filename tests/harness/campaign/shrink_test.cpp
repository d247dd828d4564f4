// Shrinking of a stored run, with both kinds of executor.
#include <filesystem>

#include <gtest/gtest.h>

#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "tests/harness/campaign/scripted.hpp"

namespace squall::harness::campaign {
namespace {

class ScriptedShrink : public ::testing::TestWithParam<bool> {
  protected:
    ScriptedShrink() { broken.run(plan_with_kills(), {}).keep(out.path()); }

    shrink::Shrunk shrink_with(Executor& executor) {
        return shrink_run(executor,
                          read_failed_run(out.path(), "").value(),
                          {.budget = std::chrono::hours(1), .confirm_runs = 3, .quiet = true});
    }

    os::ScratchDirectory out{""};
    Scripted broken{fails_by_fourth_kill, GetParam()};
};

TEST_P(ScriptedShrink, StoresAFailingRunWithOnlyTheNecessaryFault) {
    const shrink::Shrunk shrunk = shrink_with(broken);

    const Plan plan = experiment::read_plan(out.path() + "/shrunk/plan.json");
    ASSERT_EQ(plan.faults.size(), 1U);
    EXPECT_EQ(plan.faults.front().id, 4U);
    EXPECT_EQ(shrunk.confirmed.failed, GetParam() ? 1U : 3U);
    const Results results = experiment::read_results(out.path() + "/shrunk/results.json", plan);
    EXPECT_EQ(trial_verdict(results, "linearizable"), TrialVerdict::failed);
    EXPECT_EQ(results.shrunk_from.value().before.faults, 8U);
    EXPECT_TRUE(results.cause.value().sentence.ends_with(" (shrinking could not remove: kill)"))
        << results.cause->sentence;
}

TEST_P(ScriptedShrink, AcceptsNoPlanThatFailsInAnotherWay) {
    Scripted other(
        [](const Plan& plan, int) {
            return plan.faults.size() < 8 ? Behaviour::refuses_requests
                                          : fails_by_fourth_kill(plan, 0);
        },
        GetParam());

    EXPECT_EQ(shrink_with(other).plan.faults.size(), 8U);
}

TEST_P(ScriptedShrink, KeepsTheEarlierResultIfNothingRuns) {
    shrink_with(broken);
    Scripted absent([](const Plan&, int) { return Behaviour::does_not_start; }, GetParam());
    std::filesystem::remove(out.path() + "/shrunk/" + attempts_file);

    EXPECT_FALSE(shrink_with(absent).reproduced());
    EXPECT_EQ(experiment::read_plan(out.path() + "/shrunk/plan.json").faults.size(), 1U);
}

TEST(ExactShrink, DiscardsACancelledCandidateButConfirmsTheResult) {
    const os::ScratchDirectory out("");
    Scripted(Behaviour::loses_writes).run(plan_with_kills(), {}).keep(out.path());
    std::atomic<int> stop = 0;
    Scripted slow(
        [&stop](const Plan& plan, int) {
            stop += plan.faults.size() < 8 ? 1 : 0;
            return Behaviour::loses_writes;
        },
        true);

    const shrink::Shrunk shrunk = shrink_run(
        slow, read_failed_run(out.path(), "").value(), {.stop_requests = &stop, .quiet = true});

    EXPECT_EQ(slow.cancellations, 1);
    EXPECT_EQ(shrunk.plan.faults.size(), 8U);
    EXPECT_EQ(shrunk.confirmed.failed, 1U);
    EXPECT_FALSE(shrunk.complete);
}

INSTANTIATE_TEST_SUITE_P(Deterministic, ScriptedShrink, ::testing::Bool());

}  // namespace
}  // namespace squall::harness::campaign
