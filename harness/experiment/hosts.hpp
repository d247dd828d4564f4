// Simulates plans on hosts of the lock-step protocol. A host serves one run after another, so that
// a run does not pay for the start of a process.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <vector>

#include "harness/experiment/simulated_run.hpp"
#include "harness/judge/judge.hpp"

namespace squall::harness::experiment {

class HostProcess;

/// When a run gets the determinism check, which takes as long as the run and a new process.
enum class SelfCheck : std::uint8_t {
    first_run,  ///< Only the first one on these hosts, as in shrinking.
    sampled,    ///< Also every hundredth seed and every failure.
    always
};

class Hosts {
  public:
    Hosts();
    ~Hosts();

    /// Runs and judges a hosted plan, with traces and messages. Allows concurrent calls. Throws
    /// Failure if the host cannot be started, or does not offer what the plan needs.
    [[nodiscard]] SimulatedRun run(const Plan& plan, const JudgeOptions& options, SelfCheck when);

  private:
    [[nodiscard]] SimulatedRun run_once(Plan plan, const JudgeOptions& options, SelfCheck when);
    [[nodiscard]] std::unique_ptr<HostProcess> take(const Plan& plan);

    std::mutex mutex_;  ///< Guards `idle_`.
    std::vector<std::unique_ptr<HostProcess>> idle_;
    std::atomic<bool> checked_ = false;
};

/// Whether the determinism check of a run has found a difference.
[[nodiscard]] bool is_unrepeatable(const Results& results);

}  // namespace squall::harness::experiment
