#include "harness/jobs/experiment/live_line.hpp"

#include <gtest/gtest.h>

#include "harness/jobs/campaign/work/sweep_progress.hpp"

namespace squall::harness::cli {
namespace {

TEST(LiveLine, LosesItsWideGapsBeforeItsEnd) {
    EXPECT_EQ(experiment::fitted("main   12 ops  ok 3", 40), "main   12 ops  ok 3");
    EXPECT_EQ(experiment::fitted("main   12 ops  ok 3", 17), "main 12 ops  ok 3");
    EXPECT_EQ(experiment::fitted("main   12 ops  ok 3", 16), "main 12 ops ok 3");
    EXPECT_EQ(experiment::fitted("main   12 ops  ok 3", 12), "main 12 o...");
}

TEST(LiveLine, ASweepTellsHowFarItIsAndHowLongItTakes) {
    EXPECT_EQ(campaign::sweep_progress({.done = 1200, .seeds = 5000, .unknown = 0, .seconds = 12}),
              "1200 of 5000 seeds, 100 per second, 0:38 left");
    EXPECT_EQ(campaign::sweep_progress(
                  {.done = 50, .seeds = 1000000, .unknown = 3, .seconds = 5, .seconds_left = 85}),
              "50 seeds, 10 per second, 1:25 left; 3 unknown");
}

}  // namespace
}  // namespace squall::harness::cli
