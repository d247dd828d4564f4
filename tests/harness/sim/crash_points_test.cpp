#include "harness/run/plan/crash_points.hpp"

#include <set>

#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "tests/harness/sim/plans.hpp"

namespace squall::harness::sim {
namespace {

TEST(CrashPoints, EveryKindFiresAndTheCorrectRaftSurvives) {
    std::set<std::pair<nemesis::TriggerEvent, bool>> fired;
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
        Plan plan = plan_with("power", nemesis::PowerFault{{1}}, seed);
        plan.snapshot_interval = 10;
        add_crash_points(plan, Tier::simulation);

        const RunRecord record = simulate(plan).record;

        EXPECT_EQ(problems(record), std::vector<std::string>{}) << seed;
        for (const nemesis::PlannedFault& fault : record.realised.faults) {
            if (fault.when) {
                fired.emplace(fault.when->event, interrupts_first_start(fault));
            }
        }
    }
    EXPECT_EQ(fired.size(), 5U);
}

TEST(CrashPoints, KillsAloneDoNotMountAProgramsDirectory) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        Plan plan = plan_with("kill", nemesis::KillFault{{1}}, seed);
        add_crash_points(plan, Tier::processes);
        EXPECT_EQ(plan.faults.size(), 1U);
    }
}

TEST(CorruptSchedule, MakesTheDamagedNodeLead) {
    for (const std::uint32_t nodes : {3U, 5U}) {
        Plan plan = calm_plan(1);
        plan.nodes = nodes;
        plan.time_limit = seconds(8);
        plan.faults = nemesis::find_fault_class("corrupt")->schedule(
            {.seed = 1,
             .nodes = nodes,
             .length = plan.time_limit,
             .interval = seconds(3),
             .election_timeout = plan.timing.election_max,
             .wide = true});
        plan.faults.resize(3);
        // An undamaged node stands for one that overlooks its damage.
        plan.faults[0].action = nemesis::PowerFault{{nodes}};
        plan.faults[0].nodes = {nodes};
        const nemesis::PlannedFault& last = plan.faults.back();

        std::set<NodeId> serving;
        for (const history::Event& event : simulate(plan).record.events) {
            if (event.type == history::EventType::ok && event.time > last.at + last.duration / 2 &&
                event.time < last.at + last.duration) {
                serving.insert(event.node);
            }
        }

        EXPECT_EQ(serving, std::set{nodes});
    }
}

}  // namespace
}  // namespace squall::harness::sim
