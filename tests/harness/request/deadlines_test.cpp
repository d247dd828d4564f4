// The deadlines that a time budget gives a campaign, for plans from the real planner.
#include <gtest/gtest.h>

#include "harness/jobs/campaign/work/campaign.hpp"
#include "plans.hpp"

namespace squall::harness::campaign {
namespace {

class BudgetedCampaign : public ::testing::Test {
  protected:
    static constexpr Deadlines::Moment start{};

    static Deadlines deadlines(const request::Planner& planner,
                               Executor& executor,
                               std::optional<Duration> budget) {
        const Campaign campaign{.options = {.begun = start, .time = budget, .search = true},
                                .planner = planner,
                                .first_seed = 1,
                                .executor = executor,
                                .execute = {},
                                .interruptions = {}};
        return campaign_deadlines(campaign, start);
    }

    /// Returns the time that a run which starts at the last moment has for its recovery.
    static Duration last_recovery(const Deadlines& campaign, Duration budget, const Plan& plan) {
        const Deadlines run = deadlines_of(campaign.last_start, start + budget, plan);
        return run.end - run.heal;
    }

    request::Plans fixtures_;
    Processes processes_;
};

TEST_F(BudgetedCampaign, ASimulationIsNeverEndedEarly) {
    request::Request asked{.tier = Tier::simulation};
    const request::Planner planner(asked.add("swarm", ""), fixtures_.machine);
    Simulator simulator;

    const Deadlines bounded = deadlines(planner, simulator, std::chrono::seconds(10));
    EXPECT_EQ(bounded.last_start, start + std::chrono::seconds(10));
    EXPECT_EQ(bounded.heal, Deadlines::Moment::max());
    EXPECT_EQ(bounded.end, Deadlines::Moment::max());
    EXPECT_EQ(deadlines(planner, simulator, std::nullopt).last_start, Deadlines::Moment::max());
}

TEST_F(BudgetedCampaign, TheLastRunHasTimeForTheSlowestSampledTimeout) {
    const request::Planner planner(
        request::Request().add("system", fixtures_.folder + "/sampled_timeout.toml"),
        fixtures_.machine);
    const Duration budget = std::chrono::hours(1);
    const Deadlines campaign = deadlines(planner, processes_, budget);

    int slow_plans = 0;
    for (std::uint64_t seed = 100; seed < 150; ++seed) {
        const Plan plan = planner.searched(seed);
        slow_plans += plan.timing.election_max > planner.common().timing.election_max ? 1 : 0;
        EXPECT_GE(last_recovery(campaign, budget, plan), 2 * plan.recovery_bound) << seed;
    }
    EXPECT_GT(slow_plans, 0);
}

// docs/reference/many-runs.md gives this advice.
TEST_F(BudgetedCampaign, ThirteenRecoveryBoundsGiveTheLastRunItsFullTime) {
    for (const int election_ms : {100, 600, 2000, 10000}) {
        Plan plan;
        plan.timing.election_max = std::chrono::milliseconds(election_ms);
        plan.recovery_bound = std::max(plan.recovery_bound, 16 * plan.timing.election_max);
        const auto recovery_with = [&](int bounds) {
            const Duration budget = bounds * plan.recovery_bound;
            return last_recovery(deadlines_of(start, start + budget, plan), budget, plan);
        };
        EXPECT_GE(recovery_with(13), 2 * plan.recovery_bound) << election_ms;
        EXPECT_LT(recovery_with(6), 2 * plan.recovery_bound) << election_ms;
    }
}

}  // namespace
}  // namespace squall::harness::campaign
