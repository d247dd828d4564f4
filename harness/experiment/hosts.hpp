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

class Hosts {
  public:
    Hosts();
    ~Hosts();

    /// Runs and judges a hosted plan, with traces and messages. The first run, every hundredth
    /// seed, every failure and every run `to_keep` get the determinism check. Allows concurrent
    /// calls. Throws Failure if the host cannot be started, or does not offer the workload.
    [[nodiscard]] SimulatedRun run(const Plan& plan, const JudgeOptions& options, bool to_keep);

  private:
    [[nodiscard]] std::unique_ptr<HostProcess> take(const Plan& plan);

    std::mutex mutex_;  ///< Guards `idle_`.
    std::vector<std::unique_ptr<HostProcess>> idle_;
    std::atomic<bool> checked_ = false;
};

/// Whether the determinism check of a run has found a difference.
[[nodiscard]] bool is_unrepeatable(const Results& results);

}  // namespace squall::harness::experiment
