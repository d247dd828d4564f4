#include "harness/jobs/scorecard/inspector.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/campaign/shrink.hpp"
#include "harness/jobs/experiment/stopwatch.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/search.hpp"
#include "harness/search/shrink/size.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::scorecard {
namespace {

using Clock = std::chrono::steady_clock;

/// Each detector alone is given up when all that still search have seen so many seeds more than
/// the last one that found something, unless clients' histories are still to tell.
constexpr std::uint64_t patience = 100;
/// Of one seed on real processes, when the harness failed.
constexpr int runs_max = 3;
/// The canary is no bug that anybody had: it shows that what fails seldom is reported.
constexpr const char* canary = "canary";
/// Simulated runs are shrunk within a number of plans, not a time, so that equal builds give equal
/// sizes.
constexpr std::uint64_t plans_max = 4000;
/// Runs of a shrunk plan.
constexpr std::uint64_t confirmations = 3;

Plan plan_of(const BugScore& score,
             std::uint64_t seed,
             const ZooOptions& options,
             const campaign::Executor& executor) {
    Plan plan = swarm_plan(seed, {.real_time = !executor.deterministic()});
    plan.bug = score.slug;
    plan.ignored_checks = options.ignored_checks;
    return plan;
}

/// Returns the first violation of each detector that finds one.
std::vector<Finding> findings_of(const campaign::Trial& trial) {
    if (trial.verdict() != TrialVerdict::failed) {
        return {};
    }
    const history::Pairing pairing = history::pair(trial.record().events);
    const Evidence evidence{trial.record(), pairing.operations, campaign::short_run_budget};
    std::vector<Finding> found;
    for (const Detector& detector : detectors()) {
        for (const checker::Check& check : detector.run(evidence)) {
            if (check.verdict == checker::Verdict::invalid &&
                trial.verdict(check.name) == TrialVerdict::failed) {
                found.push_back({std::string(detector.name), check.name, check.reason});
                break;
            }
        }
    }
    return found;
}

}  // namespace

ZooInspector::ZooInspector(campaign::Executor& executor,
                           const ZooOptions& options,
                           const std::atomic<int>& stop_requests,
                           Callbacks callbacks)
    : executor_(executor),
      options_(options),
      stop_requests_(stop_requests),
      callbacks_(std::move(callbacks)) {}

std::optional<BugScore> ZooInspector::inspect(const systems::Bug& bug) const {
    BugScore score;
    score.slug = bug.slug;
    score.what = bug.what;
    score.source = bug.source;
    score.breaks = bug.breaks;
    score.expected = bug.detector;
    score.counts = bug.slug != canary;
    for (std::uint64_t number = 0; number < options_.tries && !stopped(); ++number) {
        score.tries.push_back(one_try(score, number));
    }
    if (options_.simulated() && !options_.no_alone && !stopped()) {
        each_alone(score);
    }
    return stopped() ? std::nullopt : std::optional(std::move(score));
}

std::optional<Conviction> ZooInspector::one_try(BugScore& score, std::uint64_t number) const {
    const Clock::time_point begun = Clock::now();
    const std::uint64_t first = options_.seed + number * try_distance;
    double longest = 0;
    const auto swarm = [&](std::uint64_t seed) {
        return plan_of(score, seed, options_, executor_);
    };
    search::Search search({.seed = first, .swarm = swarm, .branches = !options_.no_branches});
    for (std::uint64_t i = 0; i < options_.seeds && !stopped(); ++i) {
        const double before = experiment::seconds_since(begun);
        // What would end too late would not count.
        if (options_.seconds_max > 0 && before + longest > options_.seconds_max) {
            break;
        }
        callbacks_.on_step(fmt::format("{}, try {}, seed {}", score.slug, number + 1, first + i));
        const search::Proposal next =
            options_.search ? search.propose(i) : search::Proposal{.plan = swarm(first + i)};
        const campaign::Trial trial = run(executor_, score, next.plan);
        if (options_.search) {
            search.tell(search::observe(
                next.method, trial.record(), trial.results(), trial.simulation()->traces));
        }
        ++score.seeds_run;
        longest = std::max(longest, experiment::seconds_since(begun) - before);
        if (const std::vector<Finding> findings = findings_of(trial); !findings.empty()) {
            return convicted(trial,
                             findings,
                             fmt::format("{}-{}", score.slug, number + 1),
                             i + 1,
                             experiment::seconds_since(begun));
        }
    }
    return std::nullopt;
}

campaign::Trial ZooInspector::run(campaign::Executor& executor,
                                  BugScore& score,
                                  const Plan& plan) const {
    for (int runs = 1;; ++runs) {
        campaign::Trial trial = executor.run(
            plan, {.process = {.stop_requests = &stop_requests_}, .records = options_.search});
        if (trial.results().verdict != RunVerdict::void_run || stopped()) {
            return trial;
        }
        ++score.void_runs;
        if (runs == runs_max || executor.deterministic()) {
            throw Failure(fmt::format("bug '{}', seed {}: void {} times: {}",
                                      score.slug,
                                      plan.seed,
                                      runs,
                                      trial.record().void_reason));
        }
    }
}

Conviction ZooInspector::convicted(const campaign::Trial& trial,
                                   const std::vector<Finding>& findings,
                                   const std::string& name,
                                   std::uint64_t seeds,
                                   double seconds) const {
    const Plan& plan = trial.record().plan;
    Conviction conviction{.finding = findings.front(),
                          .seed = plan.seed,
                          .seeds = seeds,
                          .seconds = seconds,
                          .detectors = {},
                          .shrunk = {}};
    for (const Finding& finding : findings) {
        conviction.detectors.push_back(finding.detector);
    }
    callbacks_.on_plan(name, plan);
    if (options_.shrinks()) {
        callbacks_.on_step(fmt::format("{}, shrinking seed {}", name, plan.seed));
        conviction.shrunk = shrink_trial(trial, conviction.finding.check, name);
    }
    return conviction;
}

std::optional<ShrunkRun> ZooInspector::shrink_trial(const campaign::Trial& trial,
                                                    const std::string& check,
                                                    const std::string& name) const {
    const Clock::time_point begun = Clock::now();
    const RunRecord& record = trial.record();
    const auto run =
        campaign::failed_run("", trial.results(), record.realised, record.events, check);
    campaign::ShrinkOptions options{.confirm_runs = confirmations,
                                    .attempts_max = plans_max,
                                    .stop_requests = &stop_requests_,
                                    .quiet = true};
    os::ScratchDirectory scratch;
    if (!executor_.deterministic()) {
        options.budget = history::from_seconds(options_.shrink_seconds_max);
        scratch = os::ScratchDirectory("");
    }
    shrink::Shrunk shrunk = campaign::shrink_plan(executor_, *run, scratch.path(), options);
    if (!shrunk.reproduced()) {
        return std::nullopt;
    }
    callbacks_.on_plan(name + "-shrunk", shrunk.plan);
    if (executor_.deterministic()) {
        // Users replay the file, which must fail like the plan in memory.
        const Plan stored = plan_from_json(to_json(shrunk.plan), "plan.json");
        for (shrunk.confirmed = {}; shrunk.confirmed.runs < confirmations;
             ++shrunk.confirmed.runs) {
            const TrialVerdict again = executor_.run(stored, {}).verdict(check);
            shrunk.confirmed.failed += again == TrialVerdict::failed ? 1U : 0U;
        }
    }
    const std::size_t operations = run->observed.operations.size();
    const shrink::Size before = run->size;
    const shrink::Size after = shrink::size_of(shrunk.plan, shrunk.operations.value_or(operations));
    return ShrunkRun{.faults_before = before.faults,
                     .operations_before = before.operations,
                     .faults = after.faults,
                     .operations = after.operations,
                     .nodes = after.nodes,
                     .simulated_seconds = history::to_seconds(after.length),
                     .plans = shrunk.attempts,
                     .seconds = experiment::seconds_since(begun),
                     .complete = shrunk.complete && shrunk.attempts < plans_max,
                     .again = shrunk.confirmed.runs,
                     .failed_again = shrunk.confirmed.failed};
}

void ZooInspector::each_alone(BugScore& score) const {
    for (const Detector& detector : detectors()) {
        score.alone.try_emplace(std::string(detector.name));
    }
    const Clock::time_point begun = Clock::now();
    campaign::Simulator unchecked(campaign::short_run_budget, true);
    std::uint64_t last_news = 0;
    for (std::uint64_t i = 0; i < options_.alone_seeds && !stopped(); ++i) {
        if (score.alone.at("linearizability") && i >= last_news + patience) {
            break;
        }
        callbacks_.on_step(
            fmt::format("{}, checkers alone, seed {}", score.slug, options_.seed + i));
        score.alone_seeds = i + 1;
        for (const Finding& finding : findings_of(
                 run(unchecked, score, plan_of(score, options_.seed + i, options_, unchecked)))) {
            std::optional<Conviction>& first = score.alone.at(finding.detector);
            if (!first) {
                first = Conviction{.finding = finding,
                                   .seed = options_.seed + i,
                                   .seeds = i + 1,
                                   .seconds = experiment::seconds_since(begun),
                                   .detectors = {},
                                   .shrunk = {}};
                last_news = i + 1;
            }
        }
    }
}

}  // namespace squall::harness::scorecard
