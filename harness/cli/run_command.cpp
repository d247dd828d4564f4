#include <algorithm>
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "checker/catalogue.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/maelstrom_flags.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/run_sweeps.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::cli {
namespace {

/// Checks the options, and sets the defaults that depend on the mode.
void settle_options(RunOptions& options, bool seeds_given) {
    constexpr std::uint64_t most_seeds = 1'000'000'000;
    require_range("--seeds", options.seeds, 1, most_seeds);
    if (options.search) {
        options.shrink = !options.no_shrink;
        options.seeds = seeds_given ? options.seeds : most_seeds;
        options.time = seeds_given || !options.time.empty() ? options.time : "3m";
        options.plan.erase("swarm");
        if (options.plan.has("interval")) {
            remark("squall: --interval is ignored, because the search draws the times of faults\n");
        }
    }
    if (!options.time.empty()) {
        static_cast<void>(experiment::read_budget("--for", options.time));
    }
    if (!options.budget.empty()) {
        if (!options.shrink && !options.search) {
            throw UsageError("--shrink-budget requires --shrink or --search");
        }
        static_cast<void>(experiment::read_budget("--shrink-budget", options.budget));
    }
    static_cast<void>(read_entries(options.keep_going.quarantine));
    options.seeds = std::max(options.seeds, options.repeat);
    if (!options.hunts() && (options.seeds == 1 || options.jobs == 0)) {
        options.jobs = 1;
    }
}

int run_past_failures(RunOptions options,
                      const request::Planner& planner,
                      std::uint64_t base,
                      std::optional<experiment::FailedCalibration> calibration) {
    campaign::Processes processes({.node_binary = options.node_binary});
    KeepGoing groups(options.keep_going, options.plan.text("system"), options.out, processes);
    options.groups = &groups;
    options.out = groups.other_runs();
    if (calibration) {
        const std::string directory = calibration->directory;
        campaign::Trial trial = trial_of(std::move(*calibration), directory);
        groups.add_failure(trial);
    }
    const campaign::ShrinkOptions shrinking{
        .budget = experiment::read_budget("--shrink-budget",
                                          options.budget.empty() ? "1m" : options.budget),
        .stop_requests = &watch_stop_signals(),
        .jobs = options.search ? options.jobs : 0};
    const int code = options.search ? hunt_failure(options, planner, base, std::nullopt)
                                    : run_seeds(options, planner, base, std::nullopt);
    return groups.conclude(code, options.shrink ? std::optional(shrinking) : std::nullopt);
}

int run(RunOptions options, bool seeds_given) {
    settle_options(options, seeds_given);
    const std::uint64_t base = experiment::fresh_seed(options.plan);
    request::Planner planner(options.plan, experiment::this_machine());
    if (options.search) {
        // The first plan probes the machine, which needs a process without threads.
        static_cast<void>(planner.searched(base));
    }
    const bool single = options.seeds == 1 && options.repeat == 0 && !options.search &&
                        !options.measure_elections && !options.keep_going.on();
    if (!single) {
        experiment::require_new_directory(options.out);
    }
    const std::string directory =
        single ? experiment::make_run_directory(planner.plan(base), options.out) : "";
    const std::atomic<int>& stop_requests = watch_stop_signals();
    os::live_under_a_reaper();
    std::optional<experiment::FailedCalibration> failed;
    if (options.measure_elections) {
        print_out("{}",
                  experiment::measure_election_timeout(
                      planner.common(), {.stop_requests = &stop_requests}, failed));
        if (failed && !options.out.empty()) {
            trial_of(std::move(*failed), options.out).keep(options.out);
        }
        return 0;
    }
    experiment::calibrate(planner,
                          {.stop_requests = &stop_requests,
                           .until_violation = options.search && !options.keep_going.on()},
                          failed);
    if (!single) {
        campaign::Processes().prepare(planner.common());
        if (options.keep_going.on()) {
            return run_past_failures(options, planner, base, std::move(failed));
        }
        if (options.hunts()) {
            return hunt_failure(options, planner, base, std::move(failed));
        }
        return options.repeat > 0 ? repeat_plan(options, planner)
                                  : run_seeds(options, planner, base, std::move(failed));
    }
    campaign::Trial trial = conduct(options, planner, planner.plan(base), directory, stop_requests);
    if (failed && trial.verdict() != TrialVerdict::failed) {
        remark("squall: the requested run is {}, so the measuring run is reported instead\n",
               to_string(trial.results().verdict));
        trial = trial_of(std::move(*failed), directory);
    }
    const int code = report_run(options, trial);
    if (code == 0 && trial.results().plan_given) {
        remark(
            "squall: real processes are not deterministic; replay the plan several times before "
            "you trust a fix (--repeat 10)\n");
    }
    return code;
}

void add_search_flags(CLI::App& command, RunOptions& options) {
    command
        .add_flag("--search",
                  options.search,
                  "Run many short plans in parallel until one fails, and shrink it")
        ->excludes("--plan")
        ->excludes("--like");
    command
        .add_option(
            "--for", options.time, "Time for the search, such as 90s; default: 3m, or all --seeds")
        ->needs("--search");
    command.add_flag("--no-shrink", options.no_shrink, "Do not shrink the search's failure")
        ->needs("--search")
        ->excludes("--shrink");
    command
        .add_option("--sweep-summary",
                    options.summary,
                    "Write a summary of the search to this file (docs/reference/suites.md)")
        ->needs("--search");
    command
        .add_flag("--until-failure",
                  options.until_failure,
                  "Run the repeats in parallel, and end at the first failure")
        ->needs("--repeat");
    add_keep_going_flags(command, options.keep_going);
}

}  // namespace

void add_run_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand("run", "Test a cluster of real processes");
    auto options = std::make_shared<RunOptions>();
    add_plan_flags(*command, options->plan, Flags::run);
    add_maelstrom_flags(*command);
    command
        ->add_option(
            "--seeds,--test-count",
            options->seeds,
            "Number of runs, with seeds counting up from --seed; the first failure ends them")
        ->capture_default_str()
        ->excludes("--plan");
    command
        ->add_option("--jobs",
                     options->jobs,
                     "Number of clusters in parallel; default: 1, or by load with --search or "
                     "--until-failure")
        ->check(CLI::Range(1, 64));
    command->add_option("--out",
                        options->out,
                        "New directory for the run; --seeds without --search adds one per seed; "
                        "default: a new one under runs/");
    command->add_option("--node-binary",
                        options->node_binary,
                        "The raft-node program to test; default: the one built with Squall");
    command->add_flag("--log-stderr",
                      options->log_stderr,
                      "Print the nodes' standard error (--system maelstrom); it is always written "
                      "to nodes/ID/log");
    command->add_flag(
        "--keep-data",
        options->keep_data,
        "Keep the nodes' data directories of a valid run; other runs always keep them");
    command->add_flag("--until-violation",
                      options->until_violation,
                      "End the run a second after the first violation");
    std::vector<std::string> live_checks;
    for (const checker::CheckEntry& check : checker::catalogue()) {
        if (check.live) {
            live_checks.emplace_back(check.name);
        }
    }
    command
        ->add_option("--until-check",
                     options->until_check,
                     "End the run a second after this check is violated")
        ->check(CLI::IsMember(live_checks))
        ->excludes("--until-violation");
    command->add_flag(
        "--shrink", options->shrink, "If the run fails, shrink it by running smaller plans");
    command->add_option("--shrink-budget",
                        options->budget,
                        "Time for shrinking; default: 5m, or about 1m with --search");
    command
        ->add_option("--repeat",
                     options->repeat,
                     "Run the --plan this many times, and print how often it failed")
        ->check(CLI::Range(1, 1'000'000))
        ->needs("--plan")
        ->excludes("--shrink");
    add_search_flags(*command, *options);
    // A suite runs no cluster in its own process, so it asks for the measurement.
    command->add_flag("--measure-elections", options->measure_elections)->group("");
    command->callback([chosen, options, command] {
        *chosen = [options, given = command->count("--seeds") > 0] { return run(*options, given); };
    });
}

}  // namespace squall::harness::cli
