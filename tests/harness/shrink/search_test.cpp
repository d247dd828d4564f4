// Whole searches in virtual time. Which plans can fail is a rule of the test's, and how often they
// do is drawn from a seed. Properties hold for every seed; likely outcomes are counted over fixed
// seeds.
#include "harness/search/shrink/search.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "harness/search/shrink/last_burst.hpp"
#include "harness/search/shrink/sketches.hpp"
#include "history/random.hpp"
#include "tests/harness/shrink/planned.hpp"

namespace squall::harness::shrink {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

/// Twenty kills and twenty cuts in 30 s, and a violation of two writes and a read at 12 s.
ObservedRun long_run() {
    ObservedRun run;
    run.plan.system = "maelstrom";
    run.plan.workload = "lin-kv";
    run.plan.program = {"./my-raft"};
    run.plan.fault_classes = {"kill", "partition"};
    for (nemesis::FaultId id = 1; id <= 40; ++id) {
        const auto node = static_cast<NodeId>(id % 5 + 1);
        nemesis::LinkFault cut;
        cut.rules[{.from = node, .to = node % 5 + 1}].cut = true;
        run.plan.faults.push_back(fault(
            id,
            milliseconds(700 * id),
            milliseconds(600),
            id % 2 == 0 ? nemesis::Action(nemesis::KillFault{{node}}) : nemesis::Action(cut)));
        run.plan.faults.back().name = id % 2 == 0 ? "kill" : "partition";
    }
    run.faults = run.plan.faults;
    for (std::uint32_t i = 0; i < 200; ++i) {
        PlannedOperation operation{.slot = i % 10, .node = i % 5 + 1, .at = milliseconds(60 * i)};
        operation.request = {"read", fmt::format("{}", i % 7), {}};
        if (i % 3 != 0) {
            operation.request.function = "write";
            operation.request.value = static_cast<std::int64_t>(i);
        }
        run.operations.push_back(operation);
    }
    run.involved = {run.operations[190], run.operations[197], run.operations[198]};
    run.violation = seconds(12);
    return run;
}

struct Course {
    std::function<bool(const Plan&)> can_fail;
    std::uint64_t percent = 100;  ///< Of the runs of a plan that can fail.
    std::uint64_t seed = 0;
    Duration longest{};  ///< Of all runs.
    Duration end{};
    std::uint64_t most_at_once = 0;
};

/// Runs take as long as their plans, or up to the violation in the middle of them.
void carry_out(Search& search, Course& course) {
    const history::Stream chance(course.seed, "course");
    std::multimap<Duration, std::pair<NextRun, bool>> under_way;
    Duration now{};
    while (!search.over()) {
        if (auto trial = search.next(now)) {
            const bool fails = course.can_fail(trial->plan) &&
                               chance.below(100, 0, trial->number) < course.percent;
            const Duration took =
                seconds(2) + (fails ? trial->plan.time_limit / 2 : trial->plan.time_limit);
            course.longest = std::max(course.longest, took);
            under_way.emplace(now + took, std::pair(std::move(*trial), fails));
            course.most_at_once = std::max<std::uint64_t>(course.most_at_once, under_way.size());
            continue;
        }
        if (search.over()) {
            break;
        }
        RC_ASSERT(!under_way.empty());
        now = under_way.begin()->first;
        const auto [trial, failed] = under_way.begin()->second;
        under_way.erase(under_way.begin());
        RunResult result{.failed = failed, .took = seconds(2) + trial.plan.time_limit};
        if (failed) {
            result.seen = long_run();
            result.seen->plan = trial.plan;
            result.seen->faults = trial.plan.faults;
            result.seen->violation = trial.plan.time_limit / 2;
        }
        search.ended(trial.number, result);
    }
    course.end = now;
}

/// A cluster that loses what it acknowledged while nobody heard its leader.
bool loses_writes(const Plan& plan) {
    const bool all_apart = std::ranges::any_of(plan.faults, [&](const auto& fault) {
        const auto* cut = fault.action ? std::get_if<nemesis::LinkFault>(&*fault.action) : nullptr;
        return cut != nullptr && cut->rules.size() == plan.nodes * (plan.nodes - 1);
    });
    return !plan.operations ||
           (all_apart && std::ranges::any_of(*plan.operations, [](const auto& operation) {
                return operation.request.function == "write";
            }));
}

/// Asserts what holds with any luck, and returns whether the search found a small plan.
bool finds_small_plan(std::uint64_t seed, std::uint64_t percent, Duration budget) {
    Course course{.can_fail = loses_writes, .percent = percent, .seed = seed};
    Search search(long_run(), {.budget = budget, .cores = 2});

    carry_out(search, course);

    const Plan& best = search.best();
    RC_ASSERT(loses_writes(best));
    RC_ASSERT(percent < 100U || 2 * search.rate().failed > search.rate().runs);
    RC_ASSERT(course.end <= budget + course.longest);
    RC_ASSERT(course.most_at_once <= 4U);
    expect_readable(best);
    return best.operations && best.operations->size() <= sketch_operations_max &&
           best.faults.size() <= sketch_faults_max && search.rate().failed > 0;
}

RC_GTEST_PROP(Search, ASmallPlanIsFoundWithinTheBudget, (std::uint64_t seed)) {
    const auto percent = *rc::gen::element(80U, 95U, 100U);

    const bool found = finds_small_plan(seed, percent, seconds(*rc::gen::inRange(90, 300)));

    RC_ASSERT(found || percent < 100U);
}

/// Three bursts of two faults, and a violation after the second burst.
ObservedRun searched_run() {
    ObservedRun run = long_run();
    run.plan.swarm = true;
    run.plan.fault_classes.clear();
    run.plan.time_limit = seconds(8);
    run.plan.faults.resize(6);
    for (nemesis::PlannedFault& each : run.plan.faults) {
        each.at = seconds((each.id + 1) / 2 * 2);
    }
    run.faults = run.plan.faults;
    run.violation = seconds(5);
    return run;
}

TEST(LastBurst, IsRepeatedWithItsTriggersUnlessItsEffectsLast) {
    ObservedRun run = searched_run();
    run.plan.faults[2].when = nemesis::Trigger{.within = milliseconds(100)};

    const Plan plan = last_burst_repeated(run).value();

    ASSERT_EQ(plan.faults.size(), 10U);
    EXPECT_EQ(plan.faults[0].id, 3U);
    EXPECT_EQ(plan.faults[8].when, run.plan.faults[2].when);
    EXPECT_LT(plan.faults[9].at + plan.faults[9].duration, plan.time_limit);
    run.plan.faults[3].name = "corrupt";
    EXPECT_FALSE(last_burst_repeated(run));
}

TEST(LastBurst, IsFoundUnderBackgroundLatency) {
    ObservedRun run = searched_run();
    const nemesis::PlannedFault latency{
        .id = 8, .name = "packet", .shape = "delay", .duration = run.plan.time_limit};
    run.plan.faults.insert(run.plan.faults.begin(), latency);

    const Plan plan = last_burst_repeated(run).value();

    ASSERT_EQ(plan.faults.size(), 11U);
    EXPECT_EQ(plan.faults[0].duration, plan.time_limit);
    EXPECT_EQ(std::ranges::count(plan.faults, latency.id, &nemesis::PlannedFault::id), 1);
    EXPECT_EQ(last_burst(run).value().faults.size(), 3U);
}

RC_GTEST_PROP(Search, ASearchedPlanYieldsToTheVariantThatFails, ()) {
    const std::size_t needed = *rc::gen::element(2U, 6U, 10U);
    Course course{.can_fail = [needed](const Plan& plan) {
        return !plan.operations && plan.faults.size() == needed;
    }};
    Search search(searched_run(), {.budget = seconds(90), .cores = 16});

    carry_out(search, course);

    RC_ASSERT(course.can_fail(search.best()));
    RC_ASSERT(search.rate().failed >= 10U);
    RC_ASSERT(course.end <= seconds(90) + course.longest);
}

/// The failure needs one fault and the whole workload. Returns whether half of the faults went.
bool cuts_faults(std::uint64_t seed, std::uint64_t percent, nemesis::FaultId needed) {
    const auto can_fail = [needed](const Plan& plan) {
        return !plan.operations &&
               std::ranges::count(plan.faults, needed, &nemesis::PlannedFault::id) > 0;
    };
    Course course{.can_fail = can_fail, .percent = percent, .seed = seed};
    Search search(long_run(), {.budget = std::chrono::minutes(10), .cores = 2});

    carry_out(search, course);

    RC_ASSERT(can_fail(search.best()));
    RC_ASSERT(course.end <= std::chrono::minutes(10) + course.longest);
    return 2 * search.best().faults.size() < long_run().faults.size() && search.rate().failed > 0;
}

RC_GTEST_PROP(Search, WhatNoSketchShowsIsCutOutOfTheRun, (std::uint64_t seed)) {
    const auto percent = *rc::gen::element(80U, 95U, 100U);

    const bool cut = cuts_faults(seed, percent, *rc::gen::inRange<nemesis::FaultId>(5, 16));

    RC_ASSERT(cut || percent < 100U);
}

TEST(Search, NearlyAlwaysShrinksAFailureThatNearlyAlwaysRepeats) {
    int found = 0;
    int cut = 0;

    for (std::uint64_t seed = 0; seed < 100; ++seed) {
        found += finds_small_plan(seed, 95, seconds(90 + 2 * seed)) ? 1 : 0;
        cut += cuts_faults(seed, 95, 5 + seed % 11) ? 1 : 0;
    }

    EXPECT_GE(found, 99);
    EXPECT_GE(cut, 99);
}

TEST(Search, AFailureThatNeverComesAgainTakesTheBudgetAndNoMore) {
    Course course{.can_fail = [](const Plan&) { return false; }};
    Search search(long_run(), {.budget = seconds(120), .cores = 2});

    carry_out(search, course);

    EXPECT_EQ(search.original().failed, 0U);
    EXPECT_GT(search.original().runs, 2U);
    EXPECT_LE(course.end, seconds(120) + course.longest);
}

TEST(Search, ABudgetOfNothingRunsNothing) {
    Search search(long_run(), {.budget = Duration{}, .cores = 2});

    EXPECT_EQ(search.next(Duration{}), std::nullopt);
    EXPECT_TRUE(search.over());
    EXPECT_EQ(search.runs(), 0U);
}

TEST(Search, TheFirstRunSaysWhetherTheBudgetIsLongEnough) {
    EXPECT_EQ(doubt(long_run(), seconds(120), 2), "");
    EXPECT_EQ(doubt(long_run(), seconds(20), 2),
              "the failure came after 12 s, so the budget allows only 2 more runs like it");
}

TEST(Search, AMachineThatCarriesOutNothingEndsIt) {
    Search search(long_run(), {.budget = seconds(120), .cores = 2});
    std::uint64_t runs = 0;

    while (const auto trial = search.next(seconds(runs))) {
        search.ended(trial->number, {.is_void = true});
        ASSERT_LT(++runs, 50U);
    }

    EXPECT_TRUE(search.over());
}

TEST(Sketches, AreSmallAndReadable) {
    for (const Plan& plan : sketches(long_run())) {
        EXPECT_LE(plan.operations->size(), sketch_operations_max);
        EXPECT_LE(plan.faults.size(), sketch_faults_max);
        EXPECT_FALSE(plan.operations->empty());
        expect_readable(plan);
        for (const auto& operation : *plan.operations) {
            EXPECT_LT(operation.at, plan.time_limit);
        }
    }
    for (const Plan& plan : last_moments(long_run())) {
        EXPECT_LE(plan.operations->size(), sketch_operations_max);
        EXPECT_LT(plan.faults.size(), long_run().faults.size());
        expect_readable(plan);
    }
}

TEST(Sketches, HaveOnlyFaultsOfKindsThatTheRunHad) {
    ObservedRun run = long_run();
    run.faults.clear();

    const std::vector<Plan> plans = sketches(run);

    ASSERT_EQ(plans.size(), 1U);
    EXPECT_TRUE(plans.front().faults.empty());
}

TEST(Sketches, ARunWithoutOperationsHasNone) {
    EXPECT_TRUE(sketches(ObservedRun{}).empty());
}

TEST(Sketches, RepeatingGivesEachRoundAKeyOfItsOwn) {
    const Plan once = sketches(long_run())[2];

    const auto thrice = repeated(once, 3);

    ASSERT_TRUE(thrice);
    EXPECT_EQ(thrice->faults.size(), 3 * once.faults.size());
    EXPECT_EQ(thrice->operations->back().request.key, once.operations->back().request.key + "3");
    EXPECT_EQ(repeated(once, 5), std::nullopt);  // Too many faults for a sketch.
    expect_readable(*thrice);
}

}  // namespace
}  // namespace squall::harness::shrink
