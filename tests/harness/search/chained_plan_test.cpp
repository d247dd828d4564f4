#include "harness/search/chained_plan.hpp"

#include <set>

#include <gtest/gtest.h>

#include "harness/run/plan/crash_points.hpp"
#include "harness/search/short_plan.hpp"

namespace squall::harness::search {
namespace {

using namespace std::chrono_literals;

Scope service_scope() {
    return {.real_time = true, .classes = {{"partition", "kill", "pause", "power"}}};
}

Plan slow_service_plan(std::uint64_t seed) {
    Plan plan;
    plan.seed = seed;
    plan.system = "service";
    plan.timing = timing_for(3s);
    return short_plan(plan, service_scope());
}

TEST(ChainedPlan, BeginsWithEachMissingClassAloneAndFillsItsTime) {
    const Chain chain{
        .opening = {"kill", "power"}, .capacity = {.start = 20s}, .length_max = 1000s};
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        const Plan first = slow_service_plan(seed);
        const Plan plan = chain_plans(first, chain, service_scope());
        EXPECT_EQ(plan.time_limit, 260s);
        EXPECT_TRUE(std::ranges::any_of(
            plan.faults, [](const auto& fault) { return fault.at + fault.duration > 200s; }));
        EXPECT_EQ(to_json(plan_from_json(to_json(plan), "plan.json")), to_json(plan));
        std::set<FaultId> ids;
        for (const nemesis::PlannedFault& fault : plan.faults) {
            EXPECT_TRUE(ids.insert(fault.id).second);
            EXPECT_TRUE(fault.nodes.empty() || fault.nodes.back() <= first.nodes);
        }
        const auto crashes = std::ranges::count_if(first.faults, interrupts_first_start);
        EXPECT_EQ(std::ranges::count_if(plan.faults, interrupts_first_start), crashes);
        if (crashes == 0) {
            EXPECT_EQ((std::vector{plan.faults[0].name, plan.faults[1].name}), chain.opening);
            EXPECT_GT(plan.faults[1].at,
                      plan.faults[0].at + plan.faults[0].duration + plan.episode_gap);
        }
    }
}

TEST(ChainedPlan, FastElectionsGetRampsWithAClientAtEveryNode) {
    const Scope scope{.real_time = true, .classes = {{"partition", "kill", "ramp"}}};
    int ramped = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        Plan first;
        first.seed = seed;
        first.system = "service";
        first.timing = timing_for(1s);
        const Plan plan = chain_plans(
            short_plan(first, scope), {.capacity = {.start = 5s}, .length_max = 1000s}, scope);
        if (std::ranges::count(plan.faults, "ramp", &nemesis::PlannedFault::name) > 0) {
            ++ramped;
            EXPECT_GE(plan.pinned_clients, plan.nodes);
        }
    }
    EXPECT_GE(ramped, 30);
}

TEST(ChainedPlan, RestartsAllNodesAfterEarlierRoundsAndKeepsNothingUnsynced) {
    const Chain chain{.capacity = {.start = 20s}, .length_max = 1000s};
    Scope without_power = service_scope();
    without_power.classes = {"partition", "kill"};
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        const Plan first = slow_service_plan(seed);
        const auto restarts_all = [&first](const auto& fault) {
            return fault.shape == "all" && kills_nodes(fault.name) && fault.at > first.time_limit;
        };
        const Plan plan = chain_plans(first, chain, service_scope());
        EXPECT_TRUE(std::ranges::any_of(plan.faults, restarts_all));
        EXPECT_EQ(plan.total_power_loss, has_disk_faults(plan));
        const Plan killed = chain_plans(short_plan(first, without_power), chain, without_power);
        EXPECT_TRUE(std::ranges::any_of(killed.faults, restarts_all));
        EXPECT_FALSE(has_disk_faults(killed));
    }
}

TEST(ChainedPlan, DevotesAClusterToRampsOnlyIfElectionsAreFast) {
    const Chain chain{
        .capacity = {.start = 1s, .rate = 3000}, .heavy = true, .ramps = true, .length_max = 100s};
    Scope scope = service_scope();
    scope.classes = {"partition", "kill", "ramp"};
    scope.narrow_links = false;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Plan first = slow_service_plan(seed);
        Chain plain = chain;
        plain.ramps = false;
        EXPECT_EQ(to_json(chain_plans(first, chain, scope)),
                  to_json(chain_plans(first, plain, scope)));

        first.faults.clear();
        first.timing.election_min = 500ms;
        first.timing.election_max = 1s;
        const Plan plan = chain_plans(first, chain, scope);
        EXPECT_FALSE(plan.faults.empty());
        for (const nemesis::PlannedFault& fault : plan.faults) {
            EXPECT_EQ(fault.name, "ramp") << seed << ": " << fault.shape;
        }
        EXPECT_LE(plan.rate, 60);
        EXPECT_GE(plan.pinned_clients, plan.nodes);
    }
}

TEST(ChainedPlan, EndsWithinTheBudgetAndStaysBelowTheCapacity) {
    for (const double capacity : {8.0, 90.0, 3000.0}) {
        for (std::uint64_t seed = 1; seed <= 20; ++seed) {
            const Plan plan = chain_plans(slow_service_plan(seed),
                                          {.capacity = {.start = 20s, .rate = capacity},
                                           .heavy = seed % 2 == 0,
                                           .length_max = 30s},
                                          service_scope());
            EXPECT_EQ(plan.time_limit, 30s);
            EXPECT_LE(plan.rate, capacity / 2);
            EXPECT_GE(plan.rate, std::min(20.0, capacity / 2));
            EXPECT_EQ(plan.rate > 60, capacity == 3000 && seed % 2 == 0);
        }
    }
}

}  // namespace
}  // namespace squall::harness::search
