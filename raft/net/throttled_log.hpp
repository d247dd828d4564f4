// Logs warnings that other programs can provoke at any rate. In each period a line appears once,
// and only a few different lines appear, so that a client that retries hides no other. Not
// thread-safe.
#pragma once

#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include "raft/logger.hpp"

namespace squall::raft::net {

class ThrottledLog {
  public:
    using Clock = std::chrono::steady_clock;

    static constexpr auto period = std::chrono::seconds(10);
    static constexpr std::size_t lines_per_period = 16;

    explicit ThrottledLog(Logger logger) : logger_(std::move(logger)) {}

    void warn(const std::string& line, Clock::time_point now = Clock::now()) {
        if (now >= period_end_) {
            period_end_ = now + period;
            logged_.clear();
        }
        if (logged_.size() < lines_per_period && logged_.insert(line).second) {
            report(logger_, LogLevel::warning, line);
        }
    }

  private:
    Logger logger_;
    Clock::time_point period_end_;
    std::set<std::string> logged_;
};

}  // namespace squall::raft::net
