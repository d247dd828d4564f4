// Which failures on processes a suite has the time to shrink, and what is said of the others.
#include "harness/jobs/suite/process_shrink.hpp"

#include <gtest/gtest.h>

namespace squall::harness::suite {
namespace {

TEST(ProcessShrink, IsForTheFirstOfAKindWhileThereIsTime) {
    const FailureToShrink failure{.run_s = 20};

    EXPECT_EQ(shrinking_needs_s(failure, 60), 80);
    EXPECT_EQ(why_not_shrunk(failure, 60, 80), "");
    EXPECT_EQ(why_not_shrunk(failure, 60, 79), "too little time was left");
    EXPECT_EQ(why_not_shrunk(failure, 0, 1000), "the suite file does not set process_shrink");
    EXPECT_EQ(why_not_shrunk({.run_s = 20, .group_was_had = true}, 60, 1000),
              "another failure of the same group was shrunk instead");
    EXPECT_EQ(why_not_shrunk({.run_s = 20, .suite_ends = true}, 60, 1000),
              "the suite ended with this failure");
}

}  // namespace
}  // namespace squall::harness::suite
