// Plans with upgrades and user-defined faults, and the varied plans of a comparison.
#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::experiment {
namespace {

Plan upgrading(nemesis::Rollback rollback) {
    Plan plan;
    plan.upgrade_from = {"/bin/true"};
    plan.rollback = rollback;
    plan.user_faults = {{.name = "user:compact", .shapes = {"leader", "all"}}};
    plan.fault_classes = {"upgrade", "kill", "user:compact"};
    materialise_faults(plan, Tier::processes);
    return plan;
}

std::multiset<NodeId> moved(const Plan& plan, const std::string& shape) {
    std::multiset<NodeId> nodes;
    for (const nemesis::PlannedFault& fault : plan.faults) {
        if (fault.name == "upgrade" && fault.shape == shape) {
            nodes.insert(fault.nodes.begin(), fault.nodes.end());
        }
    }
    return nodes;
}

TEST(UpgradePlan, MovesEveryNodeOnceAndBackAsAsked) {
    const std::multiset<NodeId> all{1, 2, 3, 4, 5};
    const Plan partial = upgrading(nemesis::Rollback::partial);

    EXPECT_EQ(moved(upgrading(nemesis::Rollback::none), "forward"), all);
    EXPECT_TRUE(moved(upgrading(nemesis::Rollback::none), "back").empty());
    EXPECT_EQ(moved(upgrading(nemesis::Rollback::full), "back"), all);
    EXPECT_EQ(moved(partial, "forward").size(), 2U);
    EXPECT_EQ(moved(partial, "back"), moved(partial, "forward"));
}

TEST(UpgradePlan, SurvivesItsFile) {
    Plan plan = upgrading(nemesis::Rollback::full);
    plan.faults.front().action = nemesis::RestartFault{{2}, nemesis::NodeVersion::previous};
    plan.faults.back().action = nemesis::HookFault{{1, 3}, "compact"};

    const Plan read = plan_from_json(to_json(plan), "plan.json");

    EXPECT_EQ(to_json(read), to_json(plan));
    EXPECT_EQ(read.faults.front().action, plan.faults.front().action);
    EXPECT_EQ(read.faults.back().action, plan.faults.back().action);
    EXPECT_EQ(read.user_faults.at(0).shapes, plan.user_faults.at(0).shapes);
    EXPECT_EQ(read.rollback, nemesis::Rollback::full);
}

TEST(UpgradePlan, IsRefusedWithoutAPreviousVersionAndInTheSimulator) {
    Plan plan = upgrading(nemesis::Rollback::none);
    plan.fault_classes.clear();

    EXPECT_NO_THROW(request::check_plan("p", plan, Tier::processes, this_machine()));
    EXPECT_THROW(request::check_plan("p", plan, Tier::simulation, this_machine()), UsageError);
    plan.upgrade_from.clear();
    EXPECT_THROW(request::check_plan("p", plan, Tier::processes, this_machine()), UsageError);
}

TEST(VariedPlan, VariesAllButTheGivenFlags) {
    const request::Planner planner(
        request::Request().add("swarm", "").add("keys", "7").add("bin", "/bin/true"),
        this_machine());
    const Plan& like = planner.common();
    std::set<std::uint32_t> sizes;
    std::set<std::string> classes;

    for (std::uint64_t seed = 0; seed < 60; ++seed) {
        const Plan plan = planner.plan(seed);
        EXPECT_EQ(plan.keys, 7U);
        EXPECT_LE(plan.fault_classes.size(), 2U);
        EXPECT_EQ(to_json(plan), to_json(planner.plan(seed)));
        sizes.insert(plan.nodes);
        classes.insert(plan.fault_classes.begin(), plan.fault_classes.end());
    }

    EXPECT_EQ(sizes, (std::set<std::uint32_t>{3, 5}));
    EXPECT_EQ(classes, std::set(like.fault_classes.begin(), like.fault_classes.end()));
}

}  // namespace
}  // namespace squall::harness::experiment
