// The plans of a search on real processes, for each kind of system.
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/run/plan/permanent_fault.hpp"
#include "harness/search/search.hpp"
#include "plans.hpp"

namespace squall::harness::request {
namespace {

/// Returns the plans of many seeds as `run --plan` would read them. Throws if it would refuse one.
std::vector<Plan> searched_plans(const Request& request) {
    Plans fixtures;  // NOLINT(misc-const-correctness): its machine appends warnings to it.
    const Planner planner(request, fixtures.machine);
    std::vector<Plan> plans;
    for (std::uint64_t seed = 1; seed <= 150; ++seed) {
        plans.push_back(plan_from_json(to_json(planner.searched(seed)), "plan.json"));
        check_plan("plan.json", plans.back(), Tier::processes, fixtures.machine);
    }
    return plans;
}

std::set<std::string> classes_in(const std::vector<Plan>& plans) {
    std::set<std::string> classes;
    for (const Plan& plan : plans) {
        for (const nemesis::PlannedFault& fault : plan.faults) {
            classes.insert(fault.name);
        }
    }
    return classes;
}

TEST(SimulatedSearch, EveryPlanHasTheGivenClusterSize) {
    Plans fixtures;  // NOLINT(misc-const-correctness): its machine appends warnings to it.
    for (std::uint32_t nodes = 1; nodes <= 9; ++nodes) {
        Request asked{.tier = Tier::simulation};
        asked.add("swarm", "").add(nodes % 2 == 0 ? "node-count" : "nodes", std::to_string(nodes));
        const Planner planner(asked, fixtures.machine);
        const search::Search search(
            {.swarm = [&](std::uint64_t seed) { return planner.plan(seed); },
             .scope = planner.simulated_scope()});
        for (std::uint64_t number = 0; number < search::Search::lag; ++number) {
            for (const Plan& plan : {planner.plan(number), search.propose(number).plan}) {
                EXPECT_EQ(plan_from_json(to_json(plan), "plan.json").nodes, nodes);
                EXPECT_NO_THROW(check_plan("plan.json", plan, Tier::simulation, fixtures.machine));
            }
        }
    }
}

TEST(RealPace, ACellGetsShortRestsOrAStorm) {
    Plans fixtures;
    Plan cell = Planner(Request(), fixtures.machine).common();
    const Duration rest = cell.fault_interval;
    fixtures.machine.read_plan = [&cell](const std::string&) { return cell; };
    const auto drawn = [&](const char* option, const char* value) {
        return Planner(Request().add(option, value), fixtures.machine).plan(1);
    };

    cell.fault_interval = Plan().fault_interval;
    EXPECT_EQ(drawn("like", "cell.json").fault_interval, rest);
    EXPECT_GT(drawn("like", "cell.json").episode_gap, Duration{});
    cell.fault_interval /= 2;
    EXPECT_EQ(drawn("like", "cell.json").episode_gap, Duration{});
    EXPECT_EQ(drawn("interval", "1.5").episode_gap, Duration{});
}

TEST(SearchedPlans, OurRaftGetsItsProceduresAndSettings) {
    const std::vector<Plan> plans = searched_plans({});

    EXPECT_THAT(
        classes_in(plans),
        ::testing::IsSupersetOf({"operator", "member", "transfer", "disk", "power", "message"}));
    EXPECT_TRUE(
        std::ranges::any_of(plans, [](const Plan& plan) { return plan.lease > Duration{}; }));
    EXPECT_TRUE(std::ranges::any_of(plans, [](const Plan& plan) { return plan.value_bytes > 0; }));
}

TEST(SearchedPlans, AProgramGetsNothingThatItHasNotPromised) {
    const std::vector<Plan> plans =
        searched_plans(Request().add("bin", "/bin/true").add("election-timeout", "0.6"));

    EXPECT_THAT(classes_in(plans),
                ::testing::ElementsAre("bandwidth",
                                       "clock",
                                       "kill",
                                       "message",
                                       "packet",
                                       "partition",
                                       "pause",
                                       "power",
                                       "ramp"));
    for (const Plan& plan : plans) {
        EXPECT_EQ(plan.timing, timing_for(std::chrono::milliseconds(600)));
        EXPECT_FALSE(needs_members(plan));
        EXPECT_EQ(plan.value_bytes, 0U);
        EXPECT_THAT(to_json(plan), ::testing::Not(::testing::HasSubstr(R"("shape": "duplicate)")));
    }
}

TEST(SearchedPlans, OnlyOurRaftMustSurviveAPermanentlyDeafNode) {
    const auto faults = [](const Request& request) {
        std::set<PermanentFault> seen;
        for (const Plan& plan : searched_plans(request)) {
            for (NodeId node = 1; plan.heal_quorum_only && node <= plan.nodes; ++node) {
                seen.insert(permanent_fault(plan.seed, node));
            }
        }
        return seen;
    };
    const Request program = Request().add("bin", "/bin/true").add("election-timeout", "0.6");
    using enum PermanentFault;

    EXPECT_THAT(faults(program), ::testing::ElementsAre(down, unheard, cut_off));
    EXPECT_THAT(faults(Request(program).add("heal", "quorum")), ::testing::Contains(deaf));
    EXPECT_THAT(faults({}), ::testing::Contains(deaf));
}

TEST(SearchedPlans, AServiceOnLoopbackKeepsItsLinks) {
    const Request request = Request().add("system", Plans().folder + "/service.toml");

    EXPECT_TRUE(std::ranges::any_of(searched_plans(request), has_link_faults));
    EXPECT_TRUE(std::ranges::none_of(searched_plans(Request(request).add("network", "loopback")),
                                     has_link_faults));
}

TEST(SearchedPlans, TheAuditComparesTheWorkloadsKeysThroughAClientProgramToo) {
    Plans fixtures;  // NOLINT(misc-const-correctness): its machine appends warnings to it.
    const auto compares = [&](const std::string& system) {
        return Planner(Request().add("system", system), fixtures.machine)
            .plan(1)
            .audit_workload_keys;
    };

    EXPECT_TRUE(compares(fixtures.folder + "/client_program.toml"));
    EXPECT_FALSE(compares(fixtures.folder + "/service.toml"));  // It has no local reads.
}

TEST(SearchedPlans, ASearchOfAnUpgradeNeedsTheMainClassesToo) {
    Plans fixtures;  // NOLINT(misc-const-correctness): its machine appends warnings to it.
    const Request request =
        Request().add("system", fixtures.folder + "/service.toml").add("upgrade-from", "/bin/true");

    EXPECT_THAT(Planner(request, fixtures.machine).search_goals().missing_classes(),
                ::testing::IsSupersetOf({"partition", "kill", "pause"}));
    for (const Plan& plan : searched_plans(request)) {
        EXPECT_THAT(plan.fault_classes,
                    ::testing::Contains(::testing::AnyOf("partition", "kill", "pause", "power")));
    }
}

TEST(SearchedPlans, GivenOptionsStayFixed) {
    const std::vector<Plan> plans = searched_plans(Request()
                                                       .add("faults", "pause,restart")
                                                       .add("rate", "77")
                                                       .add("concurrency", "2n")
                                                       .add("workload", "append")
                                                       .add("time-limit", "9"));

    EXPECT_THAT(classes_in(plans), ::testing::ElementsAre("pause", "restart"));
    for (const Plan& plan : plans) {
        EXPECT_EQ(plan.rate, 77);
        EXPECT_EQ(plan.concurrency, 2 * plan.nodes);
        EXPECT_EQ(plan.workload, "append");
        EXPECT_EQ(plan.time_limit, std::chrono::seconds(9));
    }
}

TEST(SearchedPlans, DamageComesWithoutOtherClasses) {
    const std::vector<Plan> plans = searched_plans(Request().add("faults", "corrupt,pause"));

    EXPECT_THAT(classes_in(plans), ::testing::ElementsAre("corrupt", "pause"));
    for (const Plan& plan : plans) {
        EXPECT_EQ(classes_in({plan}).size(), 1U);
    }
}

TEST(SearchedPlans, SuitASingleNodeAndNoFaults) {
    EXPECT_THAT(classes_in(searched_plans(Request().add("faults", "none"))), ::testing::IsEmpty());
    EXPECT_TRUE(classes_in(searched_plans(Request().add("nodes", "1"))).contains("kill"));
}

}  // namespace
}  // namespace squall::harness::request
