// The simulator of another build as an executor.
#include <gtest/gtest.h>

#include "harness/jobs/compare/work/simulated.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::compare::work {
namespace {

class Runner : public ::testing::Test {
  protected:
    os::ScratchDirectory out{""};
    std::atomic<int> stop = 0;
    CompareSession session{
        .found = compare::Comparison(), .directory = out.path(), .stop_requests = stop};
};

TEST_F(Runner, RunsAPlanLikeTheSimulatorInThisProcess) {
    RunnerExecutor runner(SQUALL_RUNNER, out.path() + "/log", stop);
    const Plan plan = swarm_plan(100, {.newest = false});

    const campaign::Trial there = runner.run(plan, {});
    const campaign::Trial here = campaign::Simulator().run(plan, {});

    EXPECT_EQ(there.verdict(), TrialVerdict::passed);
    EXPECT_EQ(there.record().events.size(), here.record().events.size());
}

TEST_F(Runner, GivesIdenticalPairsOnEveryLane) {
    // A stop request would interrupt running pairs, so the source of plans ends the sweep.
    const ComparedSides sides{.base = {.simulator = SQUALL_RUNNER},
                              .patch = {.simulator = SQUALL_RUNNER}};
    SimulatedPairs pairs(session, sides, 3, [](std::uint64_t seed) {
        return seed < 10 ? swarm_plan(seed, {.newest = false}) : throw Failure("enough");
    });

    EXPECT_THROW(pairs.go(CompareSession::Clock::time_point::max()), Failure);

    EXPECT_EQ(session.found.decider.total().identical, 10U);
}

TEST_F(Runner, AcceptsThePlansOfASearch) {
    const ComparedSides sides{.base = {.simulator = SQUALL_RUNNER},
                              .patch = {.simulator = SQUALL_RUNNER},
                              .planner = request::Planner(request::Request().add("swarm", ""),
                                                          experiment::this_machine())};
    SimulatedPairs pairs(session, sides, 1, [drawn = 0](std::uint64_t seed) mutable {
        return ++drawn < 200 ? swarm_plan(seed) : throw Failure("enough");
    });

    EXPECT_THROW(pairs.go(CompareSession::Clock::time_point::max()), Failure);

    EXPECT_TRUE(pairs.scope().newest);
    const Tally all = session.found.decider.total();
    const Tally branches = session.found.decider.tallies().at({Tier::simulation, "branch"});
    EXPECT_GE(all.identical, 190U);
    EXPECT_GT(branches.pairs, 20U);
    EXPECT_EQ(branches.sampled, 0U);
    EXPECT_GT(all.sampled, 100U);
}

TEST_F(Runner, RefusesAProgramThatIsNoSimulator) {
    const ComparedSides sides{.base = {.simulator = "/bin/echo"},
                              .patch = {.simulator = "/bin/echo"}};
    SimulatedPairs pairs(session, sides, 2, nullptr);

    EXPECT_THROW(pairs.go(CompareSession::Clock::time_point::max()), Failure);
}

}  // namespace
}  // namespace squall::harness::compare::work
