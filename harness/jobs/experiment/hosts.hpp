// Simulates plans on hosts of the lock-step protocol. A host serves one run after another, so that
// a run does not pay for the start of a process.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/jobs/experiment/simulated_run.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::lockstep {
struct HostSession;
}

namespace squall::harness::experiment {

class HostProcess;

/// When a run gets the determinism check, which takes as long as the run and a new process.
enum class SelfCheck : std::uint8_t {
    never,
    first_run,  ///< Only the first one on these hosts.
    periodic,   ///< Also every hundredth seed.
    sampled,    ///< Also every failure.
    always
};

/// Reasons to end a run early that are not part of its plan.
struct Cutoff {
    /// The caller needs only the verdict of this check, so its violation may end a host's run.
    std::string check = {};
    /// Polled before each event. Once it returns true, the run ends, and the caller must discard
    /// it.
    std::function<bool()> cancellation = {};

    [[nodiscard]] bool cancelled() const { return cancellation && cancellation(); }
};

class Hosts {
  public:
    Hosts();
    ~Hosts();

    /// Runs and judges a hosted plan, with traces and messages. Allows concurrent calls. Throws
    /// Failure if the host cannot be started, or does not offer what the plan needs. With an
    /// `environment`, the run gets a process of its own, which has ended when the call returns.
    [[nodiscard]] SimulatedRun run(const Plan& plan,
                                   const JudgeOptions& options,
                                   SelfCheck when,
                                   const std::map<std::string, std::string>& environment = {},
                                   const Cutoff& cutoff = {});

    /// Returns whether the plan's host gives the output of the transcript for its input. That costs
    /// a third of a run, because nothing is simulated or checked, and steps share round trips.
    [[nodiscard]] bool repeats(const Plan& plan, const lockstep::Transcript& transcript);

    void end_idle();

  private:
    struct Conclusion;

    /// Judges the run, checks its determinism if that is due, and keeps its transcript.
    void conclude(const Plan& plan,
                  const JudgeOptions& options,
                  const Conclusion& wanted,
                  lockstep::HostSession& session,
                  SimulatedRun& done);
    [[nodiscard]] SimulatedRun run_emulated(const Plan& plan,
                                            const JudgeOptions& options,
                                            SelfCheck when,
                                            const Cutoff& cutoff);
    [[nodiscard]] SimulatedRun run_once(Plan plan,
                                        const JudgeOptions& options,
                                        SelfCheck when,
                                        const std::map<std::string, std::string>& environment,
                                        const Cutoff& cutoff);
    [[nodiscard]] std::unique_ptr<HostProcess> take(const Plan& plan);

    std::mutex mutex_;  ///< Guards `idle_`.
    std::vector<std::unique_ptr<HostProcess>> idle_;
    std::atomic<bool> checked_ = false;
};

/// Whether the determinism check of a run has found a difference.
[[nodiscard]] bool is_unrepeatable(const Results& results);

}  // namespace squall::harness::experiment
