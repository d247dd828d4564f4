#include "harness/jobs/compare/work/processes.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/compare/metrics.hpp"
#include "harness/jobs/compare/work/judged.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare::work {
namespace {

/// If none of the first pairs can be judged, the others cannot either.
constexpr std::uint64_t unfit_max = 3;

}  // namespace

struct RealPairs::Runs {
    compare::PairOutcome outcome;
    Plan plan;
    std::optional<campaign::Trial> base = {};
    std::optional<campaign::Trial> patch = {};
    compare::RunCoverage coverage = {};
    bool repeat = false;
};

RealPairs::RealPairs(CompareSession& session,
                     SideExecutors sides,
                     PlanOf plan_of,
                     RealPacing pacing)
    : session_(session), sides_(sides), plan_of_(std::move(plan_of)), pacing_(pacing) {}

void RealPairs::go(CompareSession::Clock::time_point until, const MixOf& mix_of) {
    run_jobs(session_.pairs_max, until, mix_of);
    if (awaits_repeat() && !session_.found.decider.settled() && session_.stop_requests == 0) {
        run_jobs(pacing_.overtime_pairs, CompareSession::Clock::time_point::max(), nullptr);
    }
    close_suspicions(true);
    for (const auto& [check, note] : covered_.notes) {
        session_.found.remarks.push_back("in the runs of the patch, " + note);
    }
}

bool RealPairs::awaits_repeat() const {
    return std::ranges::any_of(suspicions_, [](const Suspicion& each) {
        return !each.of_liveness() && each.found().patch_again == 0;
    });
}

void RealPairs::run_jobs(std::uint64_t count,
                         CompareSession::Clock::time_point until,
                         const MixOf& mix_of) {
    // Runs that nobody waits for end at once, as after a second request to stop.
    std::atomic<int> abandoned = 0;
    std::uint64_t first_taken = 0;
    const auto look = [&] {
        abandoned = session_.stop_requests > 0 ? 2 : abandoned.load();
        session_.show_progress("real processes");
    };
    const auto step = [&](std::uint64_t number, Runs& runs) {
        const std::scoped_lock lock(mutex_);
        take(runs);
        // Void runs end soonest, so the first results would be no fair sample.
        const bool unfit = number < unfit_max && ++first_taken == unfit_max && judged_ == 0 &&
                           session_.stop_requests == 0;
        if (unfit) {
            session_.found.remarks.push_back(
                fmt::format("the comparison on real processes stopped after {} pairs, because all "
                            "of them were inconclusive",
                            session_.found.decider.total(Tier::processes).undecided));
        }
        abandoned = unfit || session_.found.decider.settled() ? 2 : 0;
        look();
        return abandoned == 0;
    };
    const auto job = [&](std::uint64_t number) -> campaign::SweepStep {
        const std::shared_ptr<Runs> runs = choose(number, mix_of);
        if (!runs) {
            return [] { return true; };
        }
        // The choice of a pair must not depend on its own outcome.
        const bool fits = CompareSession::Clock::now() + 2 * pacing_.run_time <= until;
        const bool due = failure_seen_ || (number + 1) % pacing_.base_every == 0 ||
                         (number + 1 == count && count < pacing_.base_every);
        run(*runs, fits && due, abandoned);
        return [&step, number, runs] { return step(number, *runs); };
    };
    // A pair ends after both of its runs, so the order of results favours neither side.
    campaign::sweep({.count = count,
                     .threads = pacing_.clusters_max,
                     .ahead = pacing_.clusters_max,
                     .until = until - pacing_.run_time,
                     .stop_requests = &abandoned,
                     .waiting = look,
                     .in_order = false,
                     .paced = pacing_.clusters_max > 1},
                    campaign::SweepJob(job));
}

/// While a failure is under suspicion, two jobs in three repeat one. Returns null if there is no
/// plan.
std::shared_ptr<RealPairs::Runs> RealPairs::choose(std::uint64_t number, const MixOf& mix_of) {
    const std::scoped_lock lock(mutex_);
    auto runs = std::make_shared<Runs>();
    runs->repeat = !suspects_.empty() && (!mix_of || number % 3 != 0);
    if (runs->repeat) {
        const Suspect& suspect = suspects_[repeats_++ % suspects_.size()];
        runs->outcome.profile = suspect.profile;
        runs->plan = suspect.plan;
    } else if (mix_of) {
        runs->outcome.profile = mix_of(number);
        runs->plan = plan_of_(runs->outcome.profile, session_.seed_of(ComparePhase::real, number));
    } else {
        return nullptr;
    }
    return runs;
}

void RealPairs::go_once(const Plan& plan) {
    Runs runs{{.profile = "as given"}, plan};
    run(runs, true, session_.stop_requests);
    take(runs);
}

std::string RealPairs::coverage_gap(const std::vector<std::string>& classes,
                                    const std::vector<std::string>& named) const {
    if (judged_ < real_runs_min) {
        return "";  // The decider reports that.
    }
    if (covered_.ok_operations < judged_) {
        return fmt::format("coverage: only {} operations succeeded in {} runs of the patch",
                           covered_.ok_operations,
                           judged_);
    }
    for (const std::string& name : classes) {
        // The user may omit the prefix of a service's own fault.
        const bool required = name == "upgrade" ||
                              std::ranges::count(named, name) +
                                      std::ranges::count(named, name.substr(name.find(':') + 1)) >
                                  0;
        if (required && !covered_.effective.contains(name)) {
            return fmt::format("coverage: no {} took effect in any run of the patch", name);
        }
    }
    // The background latency of short plans has the class packet.
    const auto is_fault = [](const std::string& name) { return name != "packet"; };
    return std::ranges::any_of(classes, is_fault) &&
                   std::ranges::none_of(covered_.effective, is_fault)
               ? "coverage: no fault took effect in any run of the patch"
               : "";
}

void RealPairs::run(Runs& runs, bool paired, const std::atomic<int>& stop_requests) {
    runs.outcome.tier = Tier::processes;
    runs.outcome.seed = runs.plan.seed;
    // Metrics need whole runs, but matter little once a sampled comparison has a failure.
    // A run that ended at a quarantined violation would count towards a pass.
    const bool brief = pacing_.base_every > 1 && (!paired || failure_seen_) && !session_.excuse;
    const auto run_side = [&](bool patch) {
        campaign::TrialOptions options{
            .parent = session_.directory,
            .process = {.stop_requests = &stop_requests, .until_violation = brief}};
        compare::SideOutcome& side = patch ? runs.outcome.patch : runs.outcome.base;
        std::optional<CounterFile> counters;
        if (patch && session_.probes) {
            options.process.environment[counters_variable] =
                counters.emplace(session_.probes).path();
        }
        // A patch must not escape kills by losing its persistence.
        runs.plan.kills_need_data = runs.plan.kills_need_data && !base_stores_data_;
        const campaign::Trial& trial =
            (patch ? runs.patch : runs.base)
                .emplace((patch ? sides_.patch : sides_.base).run(runs.plan, options));
        if (!patch && !trial.record().realised.kills_need_data) {
            base_stores_data_ = true;
        }
        side = compare::outcome_of(trial.results());
        side.groups = session_.groups_of(trial);
        if (counters) {
            runs.coverage = counters->take();
            runs.outcome.reached = runs.coverage.reached;
        }
        const bool clean = side.safety.empty() && side.service.empty();
        if (!clean) {
            failure_seen_ = true;
        }
        return side.judged && clean;
    };
    if (paired) {
        // Who comes first alternates, lest a machine that grows slower is held against one of them.
        const bool patch_first = pairs_++ % 2 == 1;
        run_side(patch_first);
        run_side(!patch_first);
    } else if (run_side(true)) {
        runs.outcome.base_run = compare::BaseRun::none;
    } else {
        runs.outcome.base_run = compare::BaseRun::after_patch;
        run_side(false);
    }
}

void RealPairs::take(Runs& runs) {
    const compare::PairOutcome& outcome = runs.outcome;
    if (session_.stop_requests > 0) {
        // An interrupted pair is no fair sample, but its violations are real.
        session_.found.decider.add_unpaired(outcome.base, false);
        session_.found.decider.add_unpaired(outcome.patch, true);
        return;
    }
    session_.add_pair(outcome, runs.coverage);
    if (runs.patch) {
        covered_.add(runs.patch->results());
    }
    if (!runs.base || !runs.patch) {
        ++judged_;
        for (Suspicion& suspicion : suspicions_) {
            suspicion.add(
                outcome.base_run, runs.repeat, TrialVerdict::inconclusive, TrialVerdict::passed);
        }
        return;
    }
    campaign::Trial& base = *runs.base;
    campaign::Trial& patch = *runs.patch;
    // Code with counters is not optimised, so its speed would mislead.
    if (outcome.base_run == compare::BaseRun::planned && !runs.repeat &&
        runs.coverage.counts.empty() && !base.results().ended_at_violation &&
        !patch.results().ended_at_violation) {
        session_.add_metrics(Tier::processes,
                             compare::measure(base.record(), base.traces(), nullptr),
                             compare::measure(patch.record(), patch.traces(), nullptr));
    }
    judged_ += outcome.base.judged && outcome.patch.judged ? 1U : 0U;
    keep(outcome, base, false);
    keep(outcome, patch, true);
    examine(runs, base.results(), patch.results());
    for (const SuspectedLoss& loss : losses_.add(session_, outcome, runs.plan, base, patch)) {
        examine_loss(session_, sides_, loss);
    }
}

void RealPairs::examine(const Runs& runs, const Results& base, const Results& patch) {
    const auto of_base = [&](const std::string& check) {
        return trial_verdict(base, check, effective_classes(patch));
    };
    PairOutcome unexamined = runs.outcome;
    for (Suspicion& suspicion : suspicions_) {
        const std::string& check = suspicion.found().check;
        if (session_.found.decider.base_has_failures()) {
            suspicion.distrust_base();
        }
        suspicion.add(
            runs.outcome.base_run, runs.repeat, of_base(check), trial_verdict(patch, check));
        if (std::erase(unexamined.patch.safety, check) +
                std::erase(unexamined.patch.service, check) >
            0) {
            suspects_.push_back({check, runs.outcome.profile, runs.plan});
        }
    }
    close_suspicions(false);
    const Decider& decider = session_.found.decider;
    const std::optional<std::string> check = decider.suspicious(unexamined);
    if (!check) {
        return;
    }
    if (!plan_of_) {
        confirm(session_, sides_, *check, runs.plan, {base, patch});
        return;
    }
    // The decider does not know the open tests, each of which has taken half of the error rate.
    const auto open = std::ranges::count_if(suspicions_, &Suspicion::of_liveness);
    suspicions_.emplace_back(*check, decider.alpha_of_next_around() / std::exp2(open))
        .add_first(of_base(*check));
    suspects_.push_back({*check, runs.outcome.profile, runs.plan});
}

void RealPairs::close_suspicions(bool all) {
    const auto closes = [all](const Suspicion& each) { return all || each.settled(); };
    for (const Suspicion& each : suspicions_) {
        if (closes(each)) {
            session_.found.decider.add(each.found());
            std::erase_if(suspects_, [&](const Suspect& suspect) {
                return suspect.check == each.found().check;
            });
        }
    }
    std::erase_if(suspicions_, closes);
}

void RealPairs::keep(const compare::PairOutcome& outcome, campaign::Trial& trial, bool patch) {
    const bool judged = patch ? outcome.patch.judged : outcome.base.judged;
    const std::string directory =
        judged ? session_.keep(outcome, trial.results(), patch) : session_.keep_undecided(patch);
    if (!directory.empty()) {
        trial.results().directory = directory;
        trial.keep(directory);
    }
    if (!directory.empty() && judged) {
        tell(trial, session_.found.failures.back());
    }
}

}  // namespace squall::harness::compare::work
