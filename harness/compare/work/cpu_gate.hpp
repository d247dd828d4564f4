// Lets as many clusters run at once as the CPUs can serve without delaying their nodes.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>

namespace squall::harness::compare::work {

/// Returns the next limit on clusters, after the CPUs were busy for that share of the time.
[[nodiscard]] unsigned next_cluster_limit(unsigned limit,
                                          unsigned running,
                                          double busy,
                                          unsigned most);

/// Returns how many CPUs this process may use.
[[nodiscard]] unsigned usable_cpus();

class CpuGate {
  public:
    using Clock = std::chrono::steady_clock;

    explicit CpuGate(unsigned most);

    /// Blocks until job `number` may start. Every number from 0 must ask, because they enter in
    /// order. Returns false if `until` or a stop comes first, except for number 0.
    [[nodiscard]] bool enter(std::uint64_t number,
                             Clock::time_point until,
                             const std::atomic<int>& stop_requests);
    void leave();

  private:
    struct Ticks {
        double all = 0;
        double idle = 0;
    };

    [[nodiscard]] static Ticks read_ticks();
    void measure();

    const unsigned most_;
    std::mutex mutex_;  ///< Guards the members below.
    std::condition_variable changed_;
    unsigned limit_;
    unsigned running_ = 0;
    std::uint64_t next_ = 0;
    Clock::time_point entered_{};
    Clock::time_point measured_ = Clock::now();
    Ticks ticks_ = read_ticks();
};

}  // namespace squall::harness::compare::work
