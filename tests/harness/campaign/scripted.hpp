// An executor whose runs are decided by a rule of the test. It starts no process.
#pragma once

#include <atomic>
#include <functional>
#include <utility>

#include "harness/jobs/campaign/executor.hpp"

namespace squall::harness::campaign {

enum class Behaviour : std::uint8_t {
    correct,
    loses_writes,
    refuses_requests,
    does_not_start,
    crashes
};

/// Returns the results that the judge gives such a system.
inline Results results_of(Behaviour behaviour) {
    using checker::Verdict;
    Results results;
    results.command = "run";
    results.checks = {
        {.name = "linearizable"}, {.name = "no-crash"}, {.name = "progress"}, {.name = "coverage"}};
    if (behaviour == Behaviour::loses_writes) {
        results.checks[0].verdict = Verdict::invalid;
        results.verdict = RunVerdict::invalid;
    } else if (behaviour == Behaviour::refuses_requests) {
        results.checks[2].verdict = Verdict::invalid;
        results.checks[3].verdict = Verdict::unknown;
        results.verdict = RunVerdict::invalid;
    } else if (behaviour == Behaviour::crashes) {
        results.checks[1].verdict = Verdict::invalid;
        results.verdict = RunVerdict::invalid;
    } else if (behaviour == Behaviour::does_not_start) {
        results.checks.resize(2);
        results.verdict = RunVerdict::void_run;
    }
    return results;
}

class Scripted final : public Executor {
  public:
    /// The script gets the plan and the number of earlier runs.
    using Script = std::function<Behaviour(const Plan&, int)>;

    explicit Scripted(Script script, bool deterministic = false)
        : script_(std::move(script)), deterministic_(deterministic) {}

    explicit Scripted(Behaviour always) : Scripted([always](const Plan&, int) { return always; }) {}

    Trial run(const Plan& plan, const TrialOptions& options) override {
        experiment::SimulatedRun done;
        done.simulation.record.plan = plan;
        done.simulation.record.realised = plan;
        done.results = results_of(script_(plan, runs++));
        cancellations += options.cutoff.cancelled() ? 1 : 0;
        done.results.plan = plan;
        for (const nemesis::PlannedFault& fault : plan.faults) {
            ++done.results.faults[fault.name].injected;
        }
        return Trial(std::move(done));
    }

    [[nodiscard]] bool deterministic() const override { return deterministic_; }

    std::atomic<int> runs = 0;
    std::atomic<int> cancellations = 0;

  private:
    Script script_;
    bool deterministic_;
};

/// Returns a plan with kills that have the ids from 1 to 8.
inline Plan plan_with_kills() {
    Plan plan;
    plan.time_limit = std::chrono::seconds(10);
    for (nemesis::FaultId id = 1; id <= 8; ++id) {
        nemesis::PlannedFault& fault = plan.faults.emplace_back();
        fault.id = id;
        fault.name = "kill";
        fault.at = std::chrono::seconds(id);
        fault.duration = std::chrono::milliseconds(500);
        fault.action = nemesis::KillFault{{static_cast<NodeId>(id % 3 + 1)}};
    }
    return plan;
}

/// A system that loses writes exactly if the plan has the kill with id 4.
inline Behaviour fails_by_fourth_kill(const Plan& plan, int /*runs*/) {
    for (const nemesis::PlannedFault& fault : plan.faults) {
        if (fault.id == 4 && fault.name == "kill") {
            return Behaviour::loses_writes;
        }
    }
    return Behaviour::correct;
}

}  // namespace squall::harness::campaign
