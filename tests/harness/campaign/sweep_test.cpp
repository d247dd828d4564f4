#include "harness/jobs/campaign/sweep.hpp"

#include <latch>
#include <vector>

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"

namespace squall::harness::campaign {
namespace {

class SweepTest : public ::testing::Test {
  protected:
    /// Sweeps until `last` is taken. `work` runs in each job.
    void go(
        const SweepOptions& options,
        std::uint64_t last = UINT64_MAX,
        const std::function<void(std::uint64_t)>& work = [](std::uint64_t) {}) {
        sweep(options, [&](std::uint64_t number) {
            ++started;
            work(number);
            return [this, number, last] {
                taken.push_back(number);
                return number != last;
            };
        });
    }

    std::atomic<std::uint64_t> started = 0;
    std::vector<std::uint64_t> taken;
};

TEST_F(SweepTest, DeliversInOrderWhenTheFirstJobEndsLast) {
    std::latch others(3);

    go({.count = 4, .threads = 2}, UINT64_MAX, [&](std::uint64_t number) {
        number == 0 ? others.wait() : others.count_down();
    });

    EXPECT_EQ(taken, (std::vector<std::uint64_t>{0, 1, 2, 3}));
}

TEST_F(SweepTest, EndsAtAStepThatReturnsFalseAndStaysWithinItsLead) {
    go({.threads = 3, .ahead = 3}, 2);

    EXPECT_EQ(taken, (std::vector<std::uint64_t>{0, 1, 2}));
    EXPECT_LE(started, 5U);
}

TEST_F(SweepTest, RunsOneJobWhenThereIsNoTime) {
    go({.threads = 2, .until = std::chrono::steady_clock::time_point::min()});

    EXPECT_EQ(taken, std::vector<std::uint64_t>{0});
}

TEST_F(SweepTest, DeliversTheRunningJobAfterAStopRequest) {
    std::atomic<int> stop = 0;

    go({.stop_requests = &stop}, UINT64_MAX, [&](std::uint64_t number) {
        stop = number == 1 ? 1 : 0;
    });

    EXPECT_EQ(taken, (std::vector<std::uint64_t>{0, 1}));
}

TEST_F(SweepTest, RethrowsAnExceptionAfterTheEarlierResults) {
    const auto fail = [](std::uint64_t number) {
        if (number == 2) {
            throw Failure("no");
        }
    };

    EXPECT_THROW(go({.threads = 3}, UINT64_MAX, fail), Failure);
    EXPECT_EQ(taken, (std::vector<std::uint64_t>{0, 1}));
}

TEST_F(SweepTest, ReturnsWithoutJobs) {
    go({.count = 0, .threads = 2});

    EXPECT_EQ(started, 0U);
}

}  // namespace
}  // namespace squall::harness::campaign
