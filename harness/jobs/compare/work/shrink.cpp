#include "harness/jobs/compare/work/shrink.hpp"

#include <fmt/format.h>

#include "harness/jobs/campaign/failed_run.hpp"
#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/compare/work/judged.hpp"
#include "harness/jobs/compare/work/sampled_sides.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/search/shrink/size.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare::work {
namespace {

/// Squall's own Raft is simulated as a core or as a whole program, and the plan says which.
class AnySimulator final : public campaign::Executor {
  public:
    AnySimulator(const ComparedSides& sides,
                 bool patch,
                 const std::string& log,
                 const std::atomic<int>& stop_requests)
        : usual_(sides.simulator(patch, log, stop_requests)), emulator_(sides, patch) {}

    [[nodiscard]] campaign::Trial run(const Plan& plan,
                                      const campaign::TrialOptions& options) override {
        return plan.has(Ability::emulation) ? emulator_.run(plan, options)
                                            : usual_->run(plan, options);
    }

    [[nodiscard]] bool deterministic() const override { return true; }

  private:
    std::shared_ptr<campaign::Executor> usual_;
    SideEmulator emulator_;
};

using Clock = std::chrono::steady_clock;

/// Of either side, of the shrunk plan. Five of five and none of five: chance does not do that.
constexpr std::uint64_t confirm_runs_of_each = 5;

/// Keeps the first run that fails, or the last. Inconclusive runs are not counted.
void run_on_base(const CompareSession& session,
                 campaign::Executor& base,
                 const Results& shrunk,
                 const std::string& directory,
                 compare::KeptFailure& failure) {
    compare::Reproduced& counts = *failure.reproduced;
    const auto take = [&](campaign::Trial& trial, bool last) {
        if (session.stop_requests > 0) {
            throw os::Interrupted();
        }
        const TrialVerdict verdict = trial.verdict(failure.check, effective_classes(shrunk));
        const bool fails = verdict == TrialVerdict::failed &&
                           (failure.group.empty() || trial.shows(failure.group));
        if (counts.base_failed == 0 && (fails || last)) {
            trial.keep(directory);
        }
        counts.base_runs += verdict == TrialVerdict::inconclusive ? 0U : 1U;
        counts.base_failed += fails ? 1U : 0U;
        return fails;
    };
    const campaign::TrialOptions options =
        campaign::until_violation(failure.check, session.directory, &session.stop_requests);
    if (base.deterministic()) {
        campaign::Trial trial = base.run(shrunk.plan, options);
        failure.base_on_shrunk =
            take(trial, true) ? "fails, too"
                              : fmt::format("is {}", harness::to_string(trial.results().verdict));
        return;
    }
    const campaign::SweepJob job = [&](std::uint64_t number) -> campaign::SweepStep {
        return [&take,
                number,
                trial = std::make_shared<campaign::Trial>(base.run(shrunk.plan, options))] {
            take(*trial, number + 1 == confirm_runs_of_each);
            return true;
        };
    };
    campaign::sweep({.count = confirm_runs_of_each,
                     .threads = session.clusters_max,
                     .paced = session.clusters_max > 1},
                    job);
}

/// What convicts the patch comes first.
void shrink_tier(CompareSession& session, const SideExecutors& sides, Clock::time_point until) {
    const Tier tier = sides.patch.deterministic() ? Tier::simulation : Tier::processes;
    for (const bool convicting : {true, false}) {
        for (compare::KeptFailure& failure : session.found.failures) {
            const Clock::duration left = until - Clock::now();
            if (failure.patch && failure.tier == tier && failure.shrunk.empty() &&
                failure.not_shrunk.empty() && left <= Clock::duration::zero()) {
                failure.not_shrunk = "no time was left; give --shrink-budget, or raise it";
            }
            if (!failure.patch || failure.tier != tier || failure.simulator_died ||
                !failure.shrunk.empty() || failure.check == compare::never_ended ||
                left <= Clock::duration::zero() || session.stop_requests > 0 ||
                session.found.decider.convicted_by(failure.check) != convicting) {
                continue;
            }
            if (convicting && !failure.cause.empty()) {
                remark("squall: the patch introduces a failure. {}\n", failure.cause);
            }
            remark("squall: shrinking the failure of {} {}, for up to {:.0f} s\n",
                   failure.check,
                   tier == Tier::simulation ? "in the simulator" : "on real processes",
                   history::to_seconds(left));
            try {
                shrink_failure(session, sides, failure, left);
            } catch (const std::exception& error) {
                failure.not_shrunk = error.what();  // The verdict stands without it.
            }
        }
    }
}

}  // namespace

void shrink_failure(CompareSession& session,
                    const SideExecutors& sides,
                    compare::KeptFailure& failure,
                    std::chrono::nanoseconds budget) {
    const std::string directory = session.directory + "/" + failure.directory;
    const auto failed = campaign::read_failed_run(directory, failure.check);
    const shrink::Shrunk shrunk = campaign::shrink_run(sides.patch,
                                                       failed.value(),
                                                       {.budget = budget,
                                                        .confirm_runs = confirm_runs_of_each,
                                                        .stop_requests = &session.stop_requests,
                                                        .quiet = true,
                                                        .group = failure.group});
    if (shrunk.confirmed.failed == 0) {
        failure.not_shrunk = "it did not fail again before the time ran out";
        return;
    }
    const Results results =
        experiment::read_results(directory + "/shrunk/results.json", shrunk.plan);
    if (const checker::Check* check = results.find_check(failure.check)) {
        failure.reason = check->reason;
        failure.details = check->details;
        failure.rule = check->rule;
    }
    if (sides.patch.deterministic()) {
        campaign::Trial trial = sides.patch.run(shrunk.plan, {.traces = true});
        tell(trial, failure);
    } else if (results.cause) {
        tell(results, directory + "/shrunk", failure);
    }
    const std::size_t operations = failed->observed.operations.size();
    failure.shrunk = fmt::format(
        "{} (from {})",
        shrink::to_text(shrink::size_of(shrunk.plan, shrunk.operations.value_or(operations))),
        shrink::to_text(failed->size));
    failure.directory += "/shrunk";
    failure.reproduced = {.failed = shrunk.confirmed.failed, .runs = shrunk.confirmed.runs};
    run_on_base(session, sides.base, results, directory + "/shrunk-on-base", failure);
}

void shrink_failures(CompareSession& session,
                     const ComparedSides& sides,
                     std::chrono::nanoseconds budget) {
    if (session.found.decision.verdict != compare::Verdict::introduces_failures) {
        return;
    }
    const Clock::time_point until = Clock::now() + budget;
    try {
        if (sides.simulated()) {
            const std::string log = session.directory + "/shrink-runner.log";
            AnySimulator base(sides, false, log, session.stop_requests);
            AnySimulator patch(sides, true, log, session.stop_requests);
            shrink_tier(session, {base, patch}, until);
        }
        SideProcesses base(sides, false);
        SideProcesses patch(sides, true);
        shrink_tier(session, {base, patch}, until);
    } catch (const os::Interrupted&) {
        session.found.interrupted = true;
    }
}

}  // namespace squall::harness::compare::work
