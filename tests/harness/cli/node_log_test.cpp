#include "harness/jobs/experiment/node_log.hpp"

#include <sstream>

#include <gtest/gtest.h>

namespace squall::harness::experiment {
namespace {

TEST(NodeLog, ARustPanicIsOneLineWithItsMessageAndWithoutItsFrames) {
    std::istringstream log(
        "thread 'worker' (7) panicked at src/raft.rs:321:13:\n"
        "called `Option::unwrap()` on a `None` value\n"
        "stack backtrace:\n"
        "  11: std::panic::catch_unwind\n");
    std::istringstream times("1000 5\n");
    std::vector<report::LogLine> lines;

    read_node_log(log, times, 1, lines);

    ASSERT_EQ(lines.size(), 1U);
    EXPECT_EQ(lines.front().text,
              "thread 'worker' (7) panicked at src/raft.rs:321:13: called `Option::unwrap()` on a "
              "`None` value");
}

}  // namespace
}  // namespace squall::harness::experiment
