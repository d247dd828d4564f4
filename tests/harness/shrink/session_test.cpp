// Whole courses of shrinking, with a scripted executor in place of a cluster: which plans fail is a
// rule of the test's.
#include "harness/search/shrink/session.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "history/random.hpp"

namespace squall::harness::shrink {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t operations_recorded = 120;

/// Twenty kills, 120 operations on seven keys.
ObservedRun recorded_run() {
    ObservedRun run;
    run.plan.time_limit = seconds(30);
    run.plan.fault_classes = {"kill"};
    for (nemesis::FaultId id = 1; id <= 20; ++id) {
        nemesis::PlannedFault fault;
        fault.id = id;
        fault.name = "kill";
        fault.at = milliseconds(1400 * id);
        fault.duration = milliseconds(700);
        fault.action = nemesis::KillFault{{static_cast<NodeId>(id % 5 + 1)}};
        run.plan.faults.push_back(fault);
    }
    run.faults = run.plan.faults;
    for (std::size_t i = 0; i < operations_recorded; ++i) {
        const auto slot = static_cast<std::uint32_t>(i % 10);
        run.operations.push_back(
            {.slot = slot,
             .node = slot % 5 + 1,
             .at = milliseconds(200 * i),
             .request = {"write", fmt::format("k{}", i % 7), static_cast<std::int64_t>(i)}});
    }
    run.violation = seconds(26);
    return run;
}

bool has_fault(const Plan& plan, nemesis::FaultId id) {
    return std::ranges::find(plan.faults, id, &nemesis::PlannedFault::id) != plan.faults.end();
}

bool has_write(const Plan& plan, std::int64_t value) {
    return !plan.operations || std::ranges::any_of(*plan.operations, [&](const auto& operation) {
        return operation.request.value == history::Value(value);
    });
}

/// The failure of these tests: two faults and two operations, on at least three nodes.
bool fails_here(const Plan& plan) {
    return has_fault(plan, 4) && has_fault(plan, 11) && has_write(plan, 50) &&
           has_write(plan, 101) && plan.nodes >= 3;
}

TEST(Session, TriesSmallPlansFirstOnlyForWholePrograms) {
    const auto faults_in_first_plan = [](const std::string& system) {
        ObservedRun run = recorded_run();
        run.plan.system = system;
        run.plan.program = {"program"};
        return Shrinker(run).next().value_or(run.plan).faults.size();
    };

    EXPECT_LE(faults_in_first_plan("maelstrom"), 4U);
    EXPECT_GT(faults_in_first_plan("host"), 10U);
}

TEST(Session, LeavesWhatTheFailureNeedsWhenEveryRunTells) {
    SessionOptions options;
    options.run = fails_here;

    const Shrunk shrunk = shrink(recorded_run(), options);

    EXPECT_TRUE(shrunk.complete);
    EXPECT_TRUE(fails_here(shrunk.plan));
    EXPECT_EQ(shrunk.plan.faults.size(), 2U);
    EXPECT_EQ(shrunk.plan.operations->size(), 2U);
    EXPECT_EQ(shrunk.plan.nodes, 3U);
    EXPECT_LT(shrunk.plan.time_limit, milliseconds(20));
    EXPECT_EQ(shrunk.confirmed.failed, 1U);
    EXPECT_LT(shrunk.attempts, 400U);
}

TEST(Session, KeepsTheWorkloadsOperationsWhenTheRecordedOnesDoNotFail) {
    SessionOptions options;
    options.run = [](const Plan& plan) { return !plan.operations && has_fault(plan, 4); };

    const Shrunk shrunk = shrink(recorded_run(), options);

    EXPECT_FALSE(shrunk.plan.operations);
    EXPECT_EQ(shrunk.plan.faults.size(), 1U);
}

TEST(Session, GivesUpWhatNeverFailsAgain) {
    SessionOptions options;
    std::uint64_t runs = 0;
    options.run = [&](const Plan&) {
        ++runs;
        return false;
    };

    const Shrunk shrunk = shrink(recorded_run(), options);

    EXPECT_EQ(shrunk.base.failed, 0U);
    EXPECT_EQ(runs, 4U);
}

TEST(Session, ARunThatFailedAgainIsKeptThoughTimeIsUpThen) {
    SessionOptions options;
    std::uint64_t runs = 0;
    options.run = [&](const Plan&) { return ++runs > 0; };
    options.stop = [&](const Plan&) { return runs > 0; };

    const Shrunk shrunk = shrink(recorded_run(), options);

    EXPECT_FALSE(shrunk.complete);
    EXPECT_EQ(shrunk.base.failed, 1U);
    EXPECT_EQ(shrunk.confirmed.failed, 1U);
}

TEST(Session, EndsWithTheBestSoFarWhenTimeIsUp) {
    SessionOptions options;
    std::uint64_t runs = 0;
    options.run = [&](const Plan& plan) {
        ++runs;
        return fails_here(plan);
    };
    options.stop = [&](const Plan&) { return runs >= 40; };

    const Shrunk shrunk = shrink(recorded_run(), options);

    EXPECT_FALSE(shrunk.complete);
    EXPECT_TRUE(fails_here(shrunk.plan));
    EXPECT_LT(shrunk.plan.operations->size(), operations_recorded);
    EXPECT_EQ(runs, 41U);
}

}  // namespace
}  // namespace squall::harness::shrink
