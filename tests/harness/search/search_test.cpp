#include "harness/search/search.hpp"

#include <deque>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/short_plan.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::search {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

struct Tried {
    sim::Simulation simulation;
    Results results;
    Observation seen;
};

Tried try_plan(const Proposal& next) {
    Tried run;
    run.simulation = sim::simulate(next.plan, {.keep_traces = true, .keep_messages = false});
    run.results = judge(run.simulation.record, {.command = "sim"});
    run.seen = observe(next.method, run.simulation.record, run.results, run.simulation.traces);
    return run;
}

Search search_for(const std::string& bug, std::uint64_t seed = 1) {
    return Search({.seed = seed, .swarm = [bug](std::uint64_t of) {
                       Plan plan = swarm_plan(of);
                       plan.bug = bug;
                       return plan;
                   }});
}

TEST(Search, PassesTheCorrectRaftAndCoversAllPairs) {
    Search search = search_for("");
    std::map<Method, int> methods;
    for (std::uint64_t number = 0; number < 2000; ++number) {
        const Proposal next = search.propose(number);
        const Tried run = try_plan(next);
        ASSERT_EQ(run.results.verdict, RunVerdict::valid) << to_json(next.plan);
        search.tell(run.seen);
        ++methods[next.method];
    }

    EXPECT_THAT(search.pairs().missing(search.possible()), IsEmpty());
    EXPECT_GT(methods[Method::swarm], 50);
    EXPECT_GT(methods[Method::branch], 300);
    EXPECT_EQ(methods[Method::change], 0);
}

class SearchFor : public ::testing::TestWithParam<const char*> {};

TEST_P(SearchFor, FindsAStoredPlanThatOnlyTheBugFails) {
    Search search = search_for(GetParam());
    for (std::uint64_t number = 0; number < 5000; ++number) {
        const Proposal next = search.propose(number);
        const Tried run = try_plan(next);
        if (run.results.verdict == RunVerdict::invalid) {
            Plan stored = plan_from_json(to_json(next.plan), "plan.json");
            EXPECT_EQ(try_plan({.plan = stored}).results.verdict, RunVerdict::invalid);
            stored.bug.clear();
            EXPECT_EQ(try_plan({.plan = stored}).results.verdict, RunVerdict::valid);
            return;
        }
        search.tell(run.seen);
    }
    FAIL() << "not detected";
}

INSTANTIATE_TEST_SUITE_P(TwoFeatures,
                         SearchFor,
                         ::testing::Values("no-rollback", "snapshot-no-config", "lease-transfer"));

TEST(Search, DoesNotDependOnHowManyRunsAreInProgress) {
    const auto plans_with = [](std::size_t in_progress) {
        Search search = search_for("", 7);
        std::deque<Observation> pending;
        std::vector<std::string> plans;
        for (std::uint64_t number = 0; number < 3 * Search::lag; ++number) {
            const Proposal next = search.propose(number);
            plans.push_back(to_json(next.plan));
            pending.push_back(try_plan(next).seen);
            if (pending.size() == in_progress) {
                search.tell(pending.front());
                pending.pop_front();
            }
        }
        return plans;
    };
    EXPECT_TRUE(plans_with(1) == plans_with(Search::lag));
}

TEST(Branch, ReachesTheStateOfItsParentAfterStorage) {
    int reached = 0;
    int branches = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const Plan parent = short_plan(swarm_plan(seed), {});
        const std::vector<Moment> moments = try_plan({Method::short_plan, parent}).seen.moments;
        if (moments.empty()) {
            continue;
        }
        const Moment& moment = moments[moments.size() / 2];
        Draws draws(seed);
        const Plan child = plan_from_json(to_json(branch(parent, moment, {}, draws)), "plan.json");
        ++branches;
        reached +=
            std::ranges::any_of(try_plan({Method::branch, child}).seen.moments,
                                [&](const Moment& again) {
                                    return again.state == moment.state && again.at == moment.at;
                                })
                ? 1
                : 0;
    }
    EXPECT_GT(branches, 80);
    EXPECT_GE(reached, branches - 2);
}

TEST(Search, BranchesWhereAPatchHadAnEffect) {
    Search search = search_for("");
    constexpr std::uint64_t marked = 3;
    int changes = 0;
    for (std::uint64_t number = 0; number < 2 * Search::lag; ++number) {
        const Proposal next = search.propose(number);
        Tried run = try_plan(next);
        if (number == marked) {
            mark_change(run.simulation.record, nullptr, run.seen);
        }
        search.tell(run.seen);
        if (next.method == Method::change) {
            ++changes;
            EXPECT_EQ(next.plan.seed, 1 + marked);
        }
    }
    EXPECT_GT(changes, 5);
}

TEST(ShortPlan, KeepsToItsScope) {
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        const Plan old = short_plan(swarm_plan(seed, {.newest = false}), {.newest = false});
        for (const nemesis::PlannedFault& fault : old.faults) {
            EXPECT_TRUE(fault.name != "message" && fault.name != "operator") << seed;
        }
    }
}

TEST(ShortPlan, KeepsToTheOfferOfAHost) {
    const HostOffer host{.workloads = {"register"}, .faults = {"kill"}};
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const Plan parent = short_plan(swarm_plan(seed, {.host = &host}), {});
        Draws draws(seed);
        const Plan plan = branch(parent, {.at = parent.time_limit / 2, .node = 1}, {}, draws);
        EXPECT_FALSE(needs_members(plan) || plan.heal_quorum_only || plan.limits) << seed;
        EXPECT_THAT(plan.faults,
                    ::testing::Each(::testing::Field(&nemesis::PlannedFault::name, "kill")));
    }
}

TEST(PairCoverage, NamesThePairsThatNoRunHad) {
    using enum Feature;
    const FeatureSet possible{leases, joint, disk};
    PairCoverage pairs;
    pairs.add({leases, joint});
    pairs.add({disk});
    EXPECT_THAT(pairs.missing(possible), ElementsAre("leases+disk", "joint+disk"));
    EXPECT_THAT(pairs.summary(possible),
                HasSubstr("2 of 3 pairs of features did not occur: leases+disk"));

    pairs.add({leases, joint, disk});
    EXPECT_EQ(pairs.summary(possible), "all 3 pairs of 3 features occurred");
}

TEST(ExercisedFeatures, NeedEvidence) {
    Plan plan;
    plan.time_limit = std::chrono::seconds(3);
    plan.rate = 20;
    plan.faults = {{.id = 1,
                    .name = "member",
                    .shape = "demote",
                    .at = std::chrono::seconds(1),
                    .duration = std::chrono::seconds(1)}};
    EXPECT_THAT(try_plan({.plan = plan}).seen.features.all(), Contains(Feature::learners));

    plan.faults.front().shape = "no such shape";
    EXPECT_THAT(try_plan({.plan = plan}).seen.features.all(), Not(Contains(Feature::learners)));
}

}  // namespace
}  // namespace squall::harness::search
