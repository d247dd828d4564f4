// Tells the user how far the build of one side has come.
#pragma once

#include <chrono>
#include <string>
#include <utility>

namespace squall::harness::compare::work {

class BuildProgress {
  public:
    /// `role` is "base" or "patch".
    explicit BuildProgress(std::string role) : role_(std::move(role)) {}

    /// Prints the elapsed time and the last count of steps in a log of Ninja, if a line is due.
    void poll(const std::string& log);

  private:
    static constexpr std::chrono::seconds period{15};

    std::string role_;
    std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
    std::chrono::seconds due_ = period;
};

/// The value of NINJA_STATUS that BuildProgress reads.
inline constexpr const char* ninja_status = "[%f of %t steps] ";

}  // namespace squall::harness::compare::work
