#include "raft/net/throttled_log.hpp"

#include <gtest/gtest.h>

namespace squall::raft::net {
namespace {

TEST(ThrottledLog, LimitsRepeatedAndDifferentLinesPerPeriod) {
    std::size_t lines = 0;
    ThrottledLog log([&lines](LogLevel, std::string_view) { ++lines; });
    const ThrottledLog::Clock::time_point start{std::chrono::hours(1)};

    log.warn("same", start);
    log.warn("same", start + ThrottledLog::period / 2);
    EXPECT_EQ(lines, 1U);
    for (int i = 0; i < 100; ++i) {
        log.warn(std::to_string(i), start + ThrottledLog::period / 2);
    }
    EXPECT_EQ(lines, ThrottledLog::lines_per_period);
    log.warn("same", start + ThrottledLog::period);
    EXPECT_EQ(lines, ThrottledLog::lines_per_period + 1);
}

}  // namespace
}  // namespace squall::raft::net
