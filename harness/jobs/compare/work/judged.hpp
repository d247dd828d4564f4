// One side of a simulated pair, judged by this program.
#pragma once

#include <string>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/compare/comparison.hpp"
#include "harness/jobs/compare/metrics.hpp"
#include "harness/jobs/compare/pair_outcome.hpp"
#include "harness/jobs/compare/recorded_run.hpp"
#include "harness/jobs/compare/work/counter_file.hpp"
#include "harness/jobs/compare/work/host_coverage.hpp"
#include "harness/jobs/compare/work/runner.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::compare::work {

/// The detector that reports a simulator which ended by itself and left no run.
inline constexpr const char* simulator_crash = "crash";

/// The simulator of another build, as a child process of the thread that creates this object. A
/// simulator that crashed counts as a crashed node, and one that hung as a run without an end.
class RunnerExecutor final : public campaign::Executor {
  public:
    /// `probes` describes the counters of the program; null: its coverage is not measured.
    RunnerExecutor(std::string program,
                   std::string log,
                   const std::atomic<int>& stop_requests,
                   const std::shared_ptr<const compare::ProbeMap>& probes = nullptr)
        : counters_(probes ? std::make_unique<CounterFile>(probes) : nullptr),
          runner_(std::move(program),
                  std::move(log),
                  stop_requests,
                  counters_ ? counters_->path() : "") {}

    /// Throws Failure, Interrupted.
    [[nodiscard]] campaign::Trial run(const Plan& plan,
                                      const campaign::TrialOptions& options) override;

    [[nodiscard]] bool deterministic() const override { return true; }

    [[nodiscard]] CompareRunner& runner() { return runner_; }

    /// Returns what ran since the previous call.
    compare::RunCoverage take_coverage() {
        return counters_ ? counters_->take() : compare::RunCoverage();
    }

  private:
    std::unique_ptr<CounterFile> counters_;
    CompareRunner runner_;
};

struct JudgedRun {
    campaign::Trial trial;
    compare::Measured measured;
};

struct JudgedPair {
    compare::PairOutcome outcome;
    Plan plan;
    JudgedRun base;
    std::optional<JudgedRun> patch = {};    ///< Nothing: the same as the base's, byte for byte.
    compare::Measured patch_measured = {};  ///< Also then.
    compare::RunCoverage coverage = {};     ///< Of the patch's run.
};

/// Both sides of one plan; two runners work in parallel. `expects_identity` changes only the cost:
/// it pays if two hosts usually give the same run. Throws Failure, Interrupted.
[[nodiscard]] JudgedPair simulate_pair(campaign::Executor& base,
                                       campaign::Executor& patch,
                                       compare::PairOutcome outcome,
                                       Plan plan,
                                       const HostCoverage* host_coverage = nullptr,
                                       bool expects_identity = false);

/// Gives the failure the cause and the story of a trial, after Trial::explain.
void tell(const campaign::Trial& trial, compare::KeptFailure& failure);

/// The same for the run in a directory.
void tell(const Results& results, const std::string& directory, compare::KeptFailure& failure);

}  // namespace squall::harness::compare::work
