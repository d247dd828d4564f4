// Every workload that raft-node serves beside `register`: storms of the correct build are valid,
// and each bug is convicted by it.
#include <array>
#include <tuple>

#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "raft/zoo/zoo.hpp"
#include "tests/harness/sim/plans.hpp"
#include "tests/recorded_seeds.hpp"
#include "tests/test_settings.hpp"

namespace squall::harness::sim {
namespace {

Plan storm_of(const char* workload, std::uint64_t seed) {
    Plan plan = stormy_plan(seed);
    plan.workload = workload;
    return plan;
}

void expect_valid_storms(const char* workload, std::uint64_t seeds) {
    std::int64_t ok = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        const RunRecord record = simulate(storm_of(workload, seed)).record;

        for (const std::string& problem : problems(record)) {
            ADD_FAILURE() << "seed " << seed << ": " << problem;
        }
        ok += count_ok(record);
    }
    // Clients that hold a lock rest for seconds.
    EXPECT_GT(ok, static_cast<std::int64_t>(seeds) * 100);
}

constexpr std::array storm_workloads{"append",
                                     "set",
                                     "counter",
                                     "list-append",
                                     "rw-register",
                                     "multi-register",
                                     "bank",
                                     "queue",
                                     "unordered-queue",
                                     "unique-ids",
                                     "fenced-lock"};

class WorkloadStorms : public testing::TestWithParam<const char*> {};

TEST_P(WorkloadStorms, TheCorrectBuildIsNeverConvicted) {
    expect_valid_storms(GetParam(), test_settings::long_tests() ? 200 : 50);
}

INSTANTIATE_TEST_SUITE_P(All, WorkloadStorms, testing::ValuesIn(storm_workloads));

/// The part of `WorkloadStorms` that `scripts/test` runs, because its simulator is unoptimized.
class WorkloadSample : public testing::TestWithParam<const char*> {};

TEST_P(WorkloadSample, TheCorrectBuildIsValid) {
    expect_valid_storms(GetParam(), 4);
}

INSTANTIATE_TEST_SUITE_P(All, WorkloadSample, testing::ValuesIn(storm_workloads));

class WorkloadZoo : public testing::TestWithParam<std::tuple<const char*, const char*>> {};

TEST_P(WorkloadZoo, IsConvictedWithinAHundredSeeds) {
    if (!raft::zoo::Bugs::compiled_in) {
        GTEST_SKIP() << "built without the zoo";
    }
    const std::string bug = std::get<1>(GetParam());
    const char* workload = std::get<0>(GetParam());
    const auto shows = [&](std::uint64_t seed) {
        Plan plan = storm_of(workload, seed);
        plan.bug = bug;
        return !problems(simulate(plan).record).empty();
    };

    EXPECT_TRUE(recorded_seeds::find("workload/" + bug + "/" + workload, {.last = 100}, shows));
}

INSTANTIATE_TEST_SUITE_P(
    All,
    WorkloadZoo,
    testing::Combine(testing::Values("append", "set", "counter"),
                     testing::Values("stale-read", "ack-before-commit", "term-not-persisted")));

INSTANTIATE_TEST_SUITE_P(Transactions,
                         WorkloadZoo,
                         testing::Values(std::tuple("list-append", "txn-in-parts"),
                                         std::tuple("list-append", "txn-first-write-only"),
                                         std::tuple("rw-register", "txn-in-parts"),
                                         std::tuple("rw-register", "txn-first-write-only"),
                                         std::tuple("multi-register", "txn-in-parts"),
                                         std::tuple("multi-register", "txn-first-write-only"),
                                         std::tuple("bank", "txn-first-write-only"),
                                         std::tuple("bank", "txn-lost-compare"),
                                         std::tuple("queue", "queue-delivers-first"),
                                         std::tuple("unordered-queue", "queue-delivers-first"),
                                         std::tuple("unique-ids", "ack-before-commit"),
                                         std::tuple("fenced-lock", "lock-obeys-former-holder")));

/// What clients alone see, without traces and positions.
TEST(WorkloadHistories, ConvictAStaleRead) {
    for (const char* workload : {"append", "set", "counter"}) {
        bool convicted = false;
        for (std::uint64_t seed = 1; seed <= 20 && !convicted; ++seed) {
            Plan plan = storm_of(workload, seed);
            plan.bug = std::string("stale-read");
            convicted = linearizability(simulate(plan).record).verdict == checker::Verdict::invalid;
        }
        EXPECT_TRUE(convicted || !raft::zoo::Bugs::compiled_in) << workload;
    }
}

/// The same, told by the claimed order alone.
TEST(WorkloadHistories, ClaimAnOrderThatConvictsBugs) {
    for (const char* bug : {"stale-read", "ack-before-commit"}) {
        bool convicted = false;
        for (std::uint64_t seed = 1; seed <= 20 && !convicted; ++seed) {
            Plan plan = stormy_plan(seed);
            plan.bug = std::string(bug);
            const RunRecord record = simulate(plan).record;
            const auto claimed = checker::claimed_order_check(
                history::pair(record.events).operations, model_of(record));
            convicted = claimed && claimed->verdict == checker::Verdict::invalid;
        }
        EXPECT_TRUE(convicted || !raft::zoo::Bugs::compiled_in) << bug;
    }
}

}  // namespace
}  // namespace squall::harness::sim
