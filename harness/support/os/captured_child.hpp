// A short-lived child process with a time limit, whose output is kept in memory up to a bound.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/support/os/child.hpp"

namespace squall::harness::os {

struct Captured {
    std::optional<int> status;  ///< Of waitpid; empty if it exceeded its time limit.
    std::string output;         ///< As a BoundedText of 8 MiB.
    std::string errors;         ///< The last 64 KiB.
    bool output_cut = false;

    /// Returns -1 unless it exited.
    [[nodiscard]] int exit_code() const;
};

class CapturedChild {
  public:
    /// Spawns the command, whose streams and log file are ignored. Calls `done` once from `io`,
    /// and `done` may destroy this object. Throws Failure if the program cannot be executed.
    CapturedChild(boost::asio::io_context& io,
                  Command command,
                  std::chrono::nanoseconds limit,
                  std::function<void(const Captured&)> done);
    /// Kills the process group, without a call of `done`.
    ~CapturedChild();
    CapturedChild(const CapturedChild&) = delete;
    CapturedChild& operator=(const CapturedChild&) = delete;

  private:
    class Impl;
    std::shared_ptr<Impl> impl_;
};

/// Blocks until the command has ended. Throws Failure if it cannot be executed, or once
/// `stop_requests`, which may be null, is positive.
[[nodiscard]] Captured run_captured(const Command& command,
                                    std::chrono::nanoseconds limit,
                                    const std::atomic<int>* stop_requests);

}  // namespace squall::harness::os
