#include <algorithm>

#include <gtest/gtest.h>

#include "harness/jobs/compare/work/faults.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::cli {
namespace {

compare::work::CompareOptions with(const std::string& faults) {
    compare::work::CompareOptions options;
    options.base = "main";
    options.faults = faults;
    return options;
}

TEST(CompareFaults, WithoutTheFlagPlansStayAsTheyAreDrawn) {
    const Plan drawn = swarm_plan(7, {});
    Plan plan = drawn;
    compare::work::keep_to_faults(compare::work::chosen_faults(with("")), false, plan);
    EXPECT_EQ(to_json(plan), to_json(drawn));
}

TEST(CompareFaults, EveryPlanHasTheChosenClassesOnly) {
    const auto chosen = compare::work::chosen_faults(with("kill, pause"));
    std::size_t faults = 0;
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        Plan plan = swarm_plan(seed, {});
        compare::work::keep_to_faults(chosen, false, plan);
        faults += plan.faults.size();
        EXPECT_TRUE(std::ranges::all_of(plan.faults, [](const nemesis::PlannedFault& fault) {
            return fault.name == "kill" || fault.name == "pause";
        })) << seed;
    }
    EXPECT_GT(faults, 50U);
}

TEST(CompareFaults, WhatASideCannotSufferIsLeftOutOrRefused) {
    Plan plan = swarm_plan(7, {});
    plan.nodes = 1;
    compare::work::keep_to_faults(compare::work::chosen_faults(with("partition")), true, plan);
    EXPECT_TRUE(plan.faults.empty()) << "one node has no links";
    EXPECT_THROW(static_cast<void>(compare::work::chosen_faults(with("earthquake"))), UsageError);
}

}  // namespace
}  // namespace squall::harness::cli
