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
    for (const Method family : {Method::swarm, Method::loaded, Method::idle, Method::background}) {
        EXPECT_GT(methods[family], 10) << to_string(family);
    }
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
    std::optional<std::uint64_t> marked;
    int changes = 0;
    for (std::uint64_t number = 0; number < 2 * Search::lag; ++number) {
        const Proposal next = search.propose(number);
        Tried run = try_plan(next);
        if (!marked && !run.seen.moments.empty()) {
            marked = next.plan.seed;
            mark_change(run.simulation.record, nullptr, run.seen);
        }
        search.tell(run.seen);
        if (next.method == Method::change) {
            ++changes;
            EXPECT_EQ(next.plan.seed, marked);
        }
    }
    EXPECT_GT(changes, 5);
}

TEST(Search, SharesNoPlanWithANearbySeed) {
    std::set<std::uint64_t> seeds;
    for (const std::uint64_t seed : {1U, 2U, 3U}) {
        const Search search = search_for("", seed);
        for (std::uint64_t number = 0; number < Search::lag; ++number) {
            seeds.insert(search.propose(number).plan.seed);
        }
    }
    EXPECT_EQ(seeds.size(), 3 * Search::lag);
}

TEST(Search, KeepsToTheClassesOfItsScope) {
    Search search({.seed = 1,
                   .swarm = [](std::uint64_t seed) { return swarm_plan(seed); },
                   .scope = {.classes = {{"kill", "member"}}, .narrow_links = false}});
    std::set<std::string> names;
    for (std::uint64_t number = 0; number < 3 * Search::lag; ++number) {
        const Proposal next = search.propose(number);
        EXPECT_FALSE(next.plan.heal_quorum_only);
        for (const nemesis::PlannedFault& fault : next.plan.faults) {
            names.insert(fault.name);
        }
        search.tell(try_plan(next).seen);
    }
    EXPECT_THAT(names, ElementsAre("kill", "member"));
}

TEST(Search, FavoursTheSettingThatReachesAPatch) {
    const HostOffer host{.workloads = {"register"},
                         .faults = {"kill"},
                         .settings = {{"mode", {"1", "2", "3", "4"}}}};
    const auto share_with = [&](bool measured) {
        Search search({.seed = 1, .swarm = [&](std::uint64_t seed) {
                           return swarm_plan(seed, {.host = &host});
                       }});
        int reaching = 0;
        for (std::uint64_t number = 0; number < 500; ++number) {
            const Plan plan = search.propose(number).plan;
            const bool reaches = plan.host_settings.at("mode") == "4";
            Observation seen{.ingredients = ingredients_of(plan)};
            seen.reached_change = measured ? std::optional(reaches) : std::nullopt;
            search.tell(seen);
            reaching += reaches && number >= 300 ? 1 : 0;
        }
        return reaching / 2;
    };
    EXPECT_LT(share_with(false), 35);
    EXPECT_GT(share_with(true), 50);
}

TEST(Search, BranchesFromARunThatReachedRareCode) {
    const auto branches_from_it = [](bool rare) {
        Search search = search_for("");
        constexpr std::uint64_t special = 2 * Search::lag;
        int branches = 0;
        for (std::uint64_t number = 0; number < 4 * Search::lag; ++number) {
            const Proposal next = search.propose(number);
            branches += is_branch(next.method) && next.plan.seed == special ? 1 : 0;
            // All runs have the same state, and the special one reaches it latest.
            const Time at = std::chrono::seconds(number == special ? 2 : 1);
            search.tell({.code = {rare && number == special ? 8U : 7U},
                         .plan = std::make_shared<Plan>(short_plan(swarm_plan(number), {})),
                         .moments = {{1, at, 1}}});
        }
        return branches;
    };
    EXPECT_GT(branches_from_it(true), branches_from_it(false) + 5);
}

TEST(Search, EscalationsRepeatTheBrokenRule) {
    Search search = search_for("term-not-persisted");
    std::uint64_t escalations = 0;
    std::uint64_t repeated = 0;
    for (std::uint64_t number = 0; number < 600; ++number) {
        const Proposal next = search.propose(number);
        Tried run = try_plan({next.method, plan_from_json(to_json(next.plan), "plan.json")});
        run.seen.failed = run.results.verdict == RunVerdict::invalid;
        escalations += next.method == Method::escalation ? 1U : 0U;
        repeated += next.method == Method::escalation && run.seen.precursor ? 1U : 0U;
        search.tell(run.seen);
    }
    EXPECT_GT(escalations, 5U);
    EXPECT_GT(2 * repeated, escalations);
}

TEST(Escalations, PutTheNodeAmongOtherPeersAfterItsViolation) {
    using namespace std::chrono_literals;
    Plan parent = swarm_plan(1);
    parent.nodes = 5;
    parent.faults.clear();
    const Escalations::Start start{std::make_shared<const Plan>(parent),
                                   {.moment = {.at = 900ms, .node = 2}, .steps = {700ms}}};
    int plans = 0;
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
        Draws draws(seed, "test");
        std::set<NodeId> before;
        std::set<NodeId> after;
        for (const auto& fault : escalate(start, {}, draws).faults) {
            if (fault.name == "partition" && fault.at == 700ms - 1ns) {
                EXPECT_EQ(fault.at + fault.duration, 900ms);
                before.insert(fault.nodes.at(0));
            } else if (fault.name == "partition" && fault.at == 900ms && !before.empty()) {
                after.insert(fault.nodes.at(0));
            }
        }
        if (!before.empty()) {
            ++plans;
            EXPECT_EQ(before.size(), 2U);
            before.merge(after);
            EXPECT_THAT(before, ElementsAre(1, 3, 4, 5));
        }
    }
    EXPECT_GT(plans, 5);
}

TEST(Escalations, EndOnceARunShowsTheHarm) {
    const auto plan = std::make_shared<const Plan>();
    Precursor precursor{.first = "vote-once", .checks = {"vote-once"}};
    Escalations escalations;
    EXPECT_FALSE(escalations.choose());
    escalations.add(plan, precursor);
    EXPECT_TRUE(escalations.choose());

    precursor.harmful = true;
    escalations.add(plan, precursor);

    EXPECT_FALSE(escalations.choose());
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
