#include "harness/search/families.hpp"

#include <map>
#include <set>

#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/short_plan.hpp"

namespace squall::harness::search {
namespace {

/// Returns each family's percentage of the cost, if only `fruitful` reaches new states.
std::map<Method, double> cost_shares(std::optional<Method> fruitful, double loaded_cost) {
    constexpr int runs = 20'000;
    Portfolio portfolio;
    Draws draws(1);
    std::map<Method, double> shares;
    double total = 0;
    for (int run = 0; run < runs; ++run) {
        const Method method = portfolio.choose(draws, true, true);
        const double cost = method == Method::loaded ? loaded_cost : 100;
        portfolio.add(method, cost, method == fruitful ? 3 : 0);
        shares[method] += cost;
        total += cost;
    }
    for (auto& [method, share] : shares) {
        share *= 100 / total;
    }
    return shares;
}

TEST(Portfolio, DividesTheCostAndNotTheRuns) {
    EXPECT_NEAR(cost_shares({}, 100).at(Method::loaded), 15, 3);
    EXPECT_NEAR(cost_shares({}, 2000).at(Method::loaded), 15, 3);
}

TEST(Portfolio, FavoursAFamilyThatReachesNewStatesAndKeepsTheOthers) {
    const auto even = cost_shares({}, 1000);
    const auto steered = cost_shares(Method::idle, 1000);

    EXPECT_GT(steered.at(Method::idle), 2 * even.at(Method::idle));
    for (const auto& [method, share] : even) {
        EXPECT_GT(steered.at(method), share / 2) << to_string(method);
    }
}

TEST(Portfolio, LeavesOutWhatTheSearchCannotRun) {
    Draws draws(1);
    for (int run = 0; run < 500; ++run) {
        const Method method = Portfolio().choose(draws, false, false);
        ASSERT_TRUE(method != Method::swarm && !is_branch(method));
    }
}

Plan stored_plan_of(Method family, std::uint64_t seed) {
    return plan_from_json(to_json(family_plan(family, swarm_plan(seed), {})), "plan.json");
}

TEST(Families, LoadedPlansServeUnderManyLeaders) {
    std::uint64_t changes = 0;
    std::uint64_t served = 0;
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        const RunRecord record = sim::simulate(stored_plan_of(Method::loaded, seed), {}).record;
        changes += record.leader_changes.value();
        served += static_cast<std::uint64_t>(
            std::ranges::count(record.events, history::EventType::ok, &history::Event::type));
    }
    EXPECT_GT(changes, 10 * 4U);
    EXPECT_GT(served, 10 * 200U);
}

TEST(Families, IdlePlansSendNothingAtTheirEnd) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        const Plan plan = stored_plan_of(Method::idle, seed);
        std::map<bool, int> requests;
        for (const history::Event& event : sim::simulate(plan, {}).record.events) {
            if (event.type == history::EventType::invoke && event.time < plan.time_limit) {
                ++requests[event.time >= plan.idle_from];
            }
        }
        EXPECT_GT(requests[false], 0) << seed;
        EXPECT_EQ(requests[true], 0) << seed;
    }
}

TEST(Families, BackgroundPlansHaveEachConditionThatAHostDeclares) {
    const HostOffer host{.workloads = {"register"},
                         .faults = {"clock", "disk", "stall", "stall:threads"}};
    std::set<std::string> lasting;
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        const Plan plan = family_plan(Method::background, swarm_plan(seed, {.host = &host}), {});
        for (const nemesis::PlannedFault& fault : plan.faults) {
            if (fault.duration == plan.time_limit) {
                lasting.insert(fault.name);
            }
        }
    }
    EXPECT_EQ(lasting, (std::set<std::string>{"clock", "disk", "stall"}));
}

TEST(Families, ShortPlansStressADeclaredLeaseWithinItsDriftAndWipeMembers) {
    const HostOffer host{.workloads = {"register"},
                         .faults = {"partition", "clock", "transfer", "restore", "restore:wipe"},
                         .features = {{"leases", {}}},
                         .lease = DeclaredLease{.drift_percent = 10}};
    std::set<double> rates;
    std::set<std::string> shapes;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const Plan plan = short_plan(swarm_plan(seed, {.host = &host}), {});
        for (const nemesis::PlannedFault& fault : plan.faults) {
            shapes.insert(fault.shape);
            if (fault.name == "clock") {
                const auto& rules = std::get<nemesis::ClockFault>(fault.action.value()).rules;
                rates.insert({rules.at(1).rate, rules.at(2).rate, rules.at(3).rate});
            }
        }
    }
    EXPECT_EQ(rates, (std::set{0.92, 1.08}));
    EXPECT_TRUE(shapes.contains("wipe"));
}

}  // namespace
}  // namespace squall::harness::search
