#include "harness/jobs/compare/work/judged.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/experiment/program_model.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/simulated_run.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/report/story.hpp"
#include "history/operation.hpp"

namespace squall::harness::compare::work {
namespace {

/// Of the story that a reviewer reads.
constexpr std::size_t sentences = 10;

/// Fetches the recording of the runner's last plan. Throws Failure if it is none.
JudgedRun judge_simulated(CompareRunner& runner, const SimulatedHead& head, const Plan& plan) {
    experiment::SimulatedRun run;
    if (!head.died.empty()) {
        run.simulation.record.plan = plan;
        run.simulation.record.realised = plan;
        checker::Check check;
        check.name = head.hung ? compare::never_ended : "no-crash";
        check.detector = simulator_crash;
        check.verdict = checker::Verdict::invalid;
        check.reason =
            "the simulator of this build itself failed while it ran the plan: " + head.died;
        run.results.plan = plan;
        run.results.command = "sim";
        run.results.version = experiment::version();
        run.results.verdict = RunVerdict::invalid;
        run.results.reasons = {check.name + ": " + check.reason};
        run.results.checks = {std::move(check)};
        return {campaign::Trial(std::move(run)), {}};
    }
    compare::RecordedRun recorded = compare::decode(runner.recording(), plan);
    experiment::run_model_program(campaign::short_run_budget, recorded.record);
    run.results = judge(
        recorded.record,
        {.budget = campaign::short_run_budget, .version = experiment::version(), .command = "sim"});
    const compare::SimulatorFacts facts{recorded.traffic.messages,
                                        recorded.traffic.payload_bytes,
                                        head.processor_time,
                                        recorded.syncs};
    const compare::Measured measured = compare::measure(recorded.record, recorded.traces, &facts);
    run.simulation.record = std::move(recorded.record);
    run.simulation.traces = std::move(recorded.traces);
    return {campaign::Trial(std::move(run)), measured};
}

JudgedRun run_on_host(campaign::Executor& host,
                      const Plan& plan,
                      std::map<std::string, std::string> environment = {},
                      bool transcript = false) {
    campaign::Trial trial = host.run(plan,
                                     {.process = {.environment = std::move(environment)},
                                      .self_check = experiment::SelfCheck::periodic,
                                      .transcript = transcript});
    const sim::Simulation& run = *trial.simulation();
    const compare::SimulatorFacts facts{run.messages_sent, run.payload_bytes, {}, run.syncs};
    compare::Measured measured = compare::measure(run.record, run.traces, &facts);
    measured.back().reset();  // The processor time of a host is not measured per run.
    return {std::move(trial), measured};
}

JudgedPair pair_of_runners(CompareRunner& base_runner,
                           CompareRunner& patch_runner,
                           compare::PairOutcome outcome,
                           Plan plan) {
    plan = base_runner.without_unknown_faults(patch_runner.without_unknown_faults(std::move(plan)));
    base_runner.start(plan);
    patch_runner.start(plan);
    const SimulatedHead base = base_runner.await();
    const SimulatedHead patch = patch_runner.await();
    JudgedRun base_run = judge_simulated(base_runner, base, plan);
    JudgedPair pair{std::move(outcome), std::move(plan), std::move(base_run)};
    pair.outcome.identical = base.died.empty() && patch.died.empty() && base.digest == patch.digest;
    pair.outcome.base = compare::outcome_of(pair.base.trial.results());
    if (pair.outcome.identical) {
        pair.outcome.patch = pair.outcome.base;
        pair.patch_measured = pair.base.measured;
        // All that can differ is how long it took.
        auto& took = pair.patch_measured.back();
        took = took.value_or(0) * static_cast<double>(patch.processor_time.count()) /
               std::max(1.0, static_cast<double>(base.processor_time.count()));
        return pair;
    }
    pair.patch = judge_simulated(patch_runner, patch, pair.plan);
    pair.outcome.patch = compare::outcome_of(pair.patch->trial.results());
    pair.patch_measured = pair.patch->measured;
    return pair;
}

void tell_story(const Results& results,
                const report::Material& material,
                compare::KeptFailure& failure) {
    const report::Story story =
        report::tell(results, material, history::pair(material.events).operations, sentences);
    failure.cause = results.cause ? results.cause->sentence : "";
    failure.story.clear();
    for (const report::Happening& line : story.lines) {
        failure.story.push_back(
            fmt::format("{:.3f} s: {}", history::to_seconds(line.at), report::words_in_list(line)));
    }
}

}  // namespace

campaign::Trial RunnerExecutor::run(const Plan& plan, const campaign::TrialOptions& options) {
    runner_.start(plan);
    campaign::Trial trial = judge_simulated(runner_, runner_.await(), plan).trial;
    if (options.traces) {
        trial.explain();
    }
    return trial;
}

JudgedPair simulate_pair(campaign::Executor& base,
                         campaign::Executor& patch,
                         compare::PairOutcome outcome,
                         Plan plan,
                         const HostCoverage* host_coverage,
                         bool expects_identity) {
    auto* base_runner = dynamic_cast<RunnerExecutor*>(&base);
    auto* patch_runner = dynamic_cast<RunnerExecutor*>(&patch);
    if (base_runner != nullptr && patch_runner != nullptr) {
        patch_runner->take_coverage();  // Discards earlier runs.
        JudgedPair pair = pair_of_runners(
            base_runner->runner(), patch_runner->runner(), std::move(outcome), std::move(plan));
        pair.coverage = patch_runner->take_coverage();
        pair.outcome.reached = pair.coverage.reached;
        if (!pair.coverage.counts.empty()) {
            // Instrumented functions are not optimised, so processor times are not comparable.
            pair.patch_measured.back().reset();
        }
        return pair;
    }
    std::optional<ProfileDirectory> counts;
    JudgedRun patch_run =
        run_on_host(patch,
                    plan,
                    host_coverage == nullptr ? std::map<std::string, std::string>()
                                             : counts.emplace().environment(),
                    expects_identity);
    RunCoverage coverage = counts ? host_coverage->of_run(*counts) : RunCoverage();
    outcome.reached = coverage.reached;
    const compare::Measured measured = patch_run.measured;
    // A run that may be stored must name the base's program.
    const bool alone = outcome.base_run == BaseRun::none;
    if (patch_run.trial.results().verdict == RunVerdict::valid &&
        (alone || base.repeats(plan, patch_run.trial))) {
        outcome.identical = true;
        outcome.base = outcome.patch = compare::outcome_of(patch_run.trial.results());
        return {std::move(outcome),
                std::move(plan),
                std::move(patch_run),
                {},
                measured,
                std::move(coverage)};
    }
    outcome.base_run = alone ? BaseRun::after_patch : outcome.base_run;
    JudgedRun base_run = run_on_host(base, plan);
    outcome.identical = base_run.trial.simulation()->digest == patch_run.trial.simulation()->digest;
    outcome.base = compare::outcome_of(base_run.trial.results());
    outcome.patch = compare::outcome_of(patch_run.trial.results());
    return {std::move(outcome),
            std::move(plan),
            std::move(base_run),
            std::move(patch_run),
            measured,
            std::move(coverage)};
}

void tell(const campaign::Trial& trial, compare::KeptFailure& failure) {
    const std::vector<checker::TraceRecord> traces = trial.traces();
    tell_story(trial.results(),
               {.events = trial.record().events,
                .traces = traces,
                .names = NodeNames(trial.results().plan)},
               failure);
}

void tell(const Results& results, const std::string& directory, compare::KeptFailure& failure) {
    const NodeNames names(results.plan);
    const auto events = experiment::read_history(directory + "/history.jsonl");
    const auto traces = experiment::load_node_traces(directory, names).records;
    tell_story(results, {.events = events, .traces = traces, .names = names}, failure);
}

}  // namespace squall::harness::compare::work
