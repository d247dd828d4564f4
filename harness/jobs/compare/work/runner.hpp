// A squall-runner of one build: a child process that simulates plans. It is somebody's patch: it
// may crash, hang, or say anything, which are findings about the plan it was given, not failures of
// ours. After either it is started anew.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::compare::work {

/// What a simulator says of a plan at first.
struct SimulatedHead {
    std::string digest;
    std::chrono::nanoseconds processor_time{};
    /// Not empty: the simulator ended or did not end: how. Then there is nothing else.
    std::string died;
    bool hung = false;
};

class CompareRunner {
  public:
    /// Throws Failure when the program is no squall-runner of our version.
    /// `counters` is the path of a CounterFile, or empty.
    CompareRunner(std::string program,
                  std::string log,
                  const std::atomic<int>& stop_requests,
                  std::string counters = "");
    ~CompareRunner();
    CompareRunner(const CompareRunner&) = delete;
    CompareRunner& operator=(const CompareRunner&) = delete;

    /// Begins; `await` tells.
    void start(const Plan& plan);

    /// Throws Failure when the simulator does not take our plans, Interrupted when asked to stop.
    [[nodiscard]] SimulatedHead await();

    /// Of the last plan, which did not end it; for compare::decode.
    [[nodiscard]] std::string recording();

    /// Returns whether it accepts every plan of a search.
    [[nodiscard]] bool knows_search() const { return knows_search_; }

    /// Returns the plan without the faults and settings that it would reject.
    [[nodiscard]] Plan without_unknown_faults(Plan plan) const;

  private:
    class Pipes;
    void launch();

    std::string program_;
    std::string log_;
    const std::atomic<int>& stop_requests_;
    std::string counters_;
    std::unique_ptr<Pipes> pipes_;
    // What simulators of earlier versions cannot do.
    bool knows_members_ = false;
    bool knows_transactions_ = false;
    bool knows_queues_ = false;  ///< And locks.
    bool knows_retries_ = false;
    bool knows_search_ = false;
    bool knows_idle_ = false;
    bool knows_extra_checks_ = false;
    bool knows_ignored_checks_ = false;
    bool knows_sizes_ = false;     ///< The class `bandwidth`, and large values.
    bool knows_upkeep_ = false;    ///< And latency. See nemesis::is_upkeep.
    bool knows_triggers_ = false;  ///< And wide faults, episodes, backoff and the varying mix.
    bool knows_mistakes_ = false;  ///< And the class `catch-up`, and streamed snapshots.
};

}  // namespace squall::harness::compare::work
