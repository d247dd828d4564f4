// Runs one plan somewhere and judges it. Commands that run many plans know only this interface, so
// their tests can use a scripted executor.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "checker/check.hpp"
#include "harness/jobs/experiment/hosts.hpp"
#include "harness/jobs/experiment/process_run.hpp"
#include "harness/jobs/experiment/simulated_run.hpp"
#include "harness/support/os/files.hpp"
#include "harness/verdict/judge/trial_verdict.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::campaign {

/// A judged run. Its temporary files are deleted with it unless `keep` is called.
class Trial {
  public:
    explicit Trial(experiment::SimulatedRun run);
    Trial(experiment::ProcessRun run, std::string directory, os::ScratchDirectory scratch);

    [[nodiscard]] Results& results();
    [[nodiscard]] const Results& results() const;
    [[nodiscard]] const RunRecord& record() const;

    [[nodiscard]] TrialVerdict verdict(
        const std::string& check = "",
        const std::optional<FaultClassSet>& needed = std::nullopt) const {
        return trial_verdict(results(), check, needed);
    }

    /// Returns null for a run on real processes.
    [[nodiscard]] const sim::Simulation* simulation() const;

    /// Returns null without TrialOptions::transcript.
    [[nodiscard]] std::shared_ptr<const lockstep::Transcript> take_transcript();

    /// Returns the nodes' traces. A simulation has them only with TrialOptions::traces.
    [[nodiscard]] std::vector<checker::TraceRecord> traces() const;

    /// Returns nothing unless the run is invalid. A simulation needs its traces and messages.
    [[nodiscard]] std::vector<triage::Symptom> symptoms() const;

    /// Returns whether one of the symptoms has this group, which may lack the line of a panic.
    [[nodiscard]] bool shows(const std::string& group) const;

    /// Makes the reports open with the finding of this group, if the run has it.
    void focus(const std::string& group);

    /// Names the cause of a simulated failure, which needs the traces. Other trials have theirs.
    void explain();

    /// Finds the tested version, unless the results have it. `directory` takes a temporary file.
    void identify(const std::string& directory);

    /// Makes `directory` a complete run directory with reports. A run on real processes that ran
    /// elsewhere replaces its content; one that ran in a subdirectory moves up. Throws Failure.
    void keep(const std::string& directory);

  private:
    std::variant<experiment::SimulatedRun, experiment::ProcessRun> run_;
    std::string directory_;
    os::ScratchDirectory scratch_;
};

struct TrialOptions {
    /// An existing directory in which real processes run. If empty, they get a temporary one.
    std::string directory = {};
    /// The parent of the temporary directory; it must share a file system with the target of
    /// Trial::keep. Empty: the system's temporary directory.
    std::string parent = {};
    bool traces = false;  ///< A simulation keeps traces and messages, which reports need.
    experiment::ProcessRunOptions process = {};
    experiment::SelfCheck self_check = experiment::SelfCheck::first_run;  ///< Of a host.
    bool records = false;   ///< A simulation keeps trace records in the order of their times.
    bool messages = false;  ///< With `records`, it also keeps messages.
    experiment::Cutoff cutoff = {};  ///< Of a host.
    bool transcript = false;         ///< A host's run keeps it, for Executor::repeats.
};

/// Returns options for a trial that may end as soon as `check` is violated; empty means any check.
[[nodiscard]] TrialOptions until_violation(const std::string& check,
                                           const std::string& parent,
                                           const std::atomic<int>* stop_requests);

class Executor {
  public:
    virtual ~Executor() = default;

    /// Throws Failure if the run cannot be started.
    [[nodiscard]] virtual Trial run(const Plan& plan, const TrialOptions& options) = 0;

    /// Returns true only if its run of the plan would be the same as `other`, which ran elsewhere.
    [[nodiscard]] virtual bool repeats(const Plan& /*plan*/, Trial& /*other*/) { return false; }

    /// Whether equal plans give equal runs. If not, `run` must allow concurrent calls.
    [[nodiscard]] virtual bool deterministic() const = 0;

    /// Prepares this process for concurrent runs of such plans. Call it before starting threads.
    virtual void prepare(const Plan& /*plan*/) {}

    /// Ends the processes that wait for further runs.
    virtual void end_idle_processes() {}

    /// Returns the command under test, so that stored results can be tied to its files.
    [[nodiscard]] virtual std::vector<std::string> command(const Plan& /*plan*/) const {
        return {};
    }
};

/// The program that nodes run instead of the plan's. Empty members change nothing.
struct NodeProgram {
    std::string node_binary = {};           ///< Replaces raft-node.
    std::vector<std::string> program = {};  ///< Replaces Plan::program.
    std::string service = {};               ///< Replaces Plan::service, with the next member.
    std::string service_file = {};
    std::map<std::string, std::string> host_settings = {};  ///< Replace those of their names.
    /// Replaces the first word of Plan::program by the path that its file name has here, if any.
    std::map<std::string, std::string> program_paths = {};

    /// Returns the plan with these replacements.
    [[nodiscard]] Plan applied_to(Plan plan) const;
};

/// The simulator in this process, with child processes for hosts. Allows concurrent calls.
class Simulator final : public Executor {
  public:
    explicit Simulator(checker::Budget budget = {}, bool assertions_off = false)
        : budget_(budget), assertions_off_(assertions_off) {}

    /// Runs hosted plans on this host instead of their own.
    Simulator(checker::Budget budget, NodeProgram host) : budget_(budget), host_(std::move(host)) {}

    [[nodiscard]] Trial run(const Plan& plan, const TrialOptions& options) override;

    [[nodiscard]] bool repeats(const Plan& plan, Trial& other) override;

    [[nodiscard]] bool deterministic() const override { return true; }

    void end_idle_processes() override { hosts_.end_idle(); }

  private:
    checker::Budget budget_;
    bool assertions_off_ = false;
    NodeProgram host_;
    experiment::Hosts hosts_;
};

/// Simulated runs are short, and a longer search would delay thousands of others.
inline constexpr checker::Budget short_run_budget{.steps = 5'000'000,
                                                  .bytes = std::uint64_t{256} << 20U};

/// Real processes. The caller must run under a reaper.
class Processes final : public Executor {
  public:
    explicit Processes(NodeProgram nodes = {}) : nodes_(std::move(nodes)) {}

    [[nodiscard]] Trial run(const Plan& plan, const TrialOptions& options) override;

    [[nodiscard]] bool deterministic() const override { return false; }

    void prepare(const Plan& plan) override;
    [[nodiscard]] std::vector<std::string> command(const Plan& plan) const override;

  private:
    NodeProgram nodes_;
};

}  // namespace squall::harness::campaign
