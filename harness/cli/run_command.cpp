#include <array>
#include <atomic>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/campaign/failed_run.hpp"
#include "harness/campaign/shrink_run.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/progress_line.hpp"
#include "harness/cli/seed_tally.hpp"
#include "harness/cli/standard_streams.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/whole_number.hpp"
#include "harness/experiment/budget.hpp"
#include "harness/experiment/election_time.hpp"
#include "harness/experiment/process_run.hpp"
#include "harness/experiment/run_directory.hpp"
#include "harness/experiment/tested_system.hpp"
#include "harness/failure.hpp"
#include "harness/judge/live_judge.hpp"
#include "harness/os/reaper.hpp"
#include "harness/process/process_cluster.hpp"
#include "harness/remark.hpp"
#include "harness/report/terminal.hpp"
#include "harness/report/words.hpp"
#include "harness/suite/work/runs_folder.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

/// Checks whose violations are found while a run goes on.
constexpr std::array judged_early{"linearizable",
                                  "answers",
                                  "one-leader-per-term",
                                  "election-safety",
                                  "vote-once",
                                  "durable-hard-state",
                                  "protocol",
                                  "no-crash"};

struct RunOptions {
    experiment::PlanOptions plan;
    std::uint64_t seeds = 1;
    std::string out;
    std::string node_binary;
    bool log_stderr = false;
    bool until_violation = false;
    std::string until_check;
    bool shrink = false;
    std::string budget = "5m";
};

/// Only failed runs keep what the nodes had on disk: it is large, and logs and traces tell the
/// story.
void drop_data_of_passed_run(const std::string& directory, const Results& results) {
    if (results.verdict != RunVerdict::valid) {
        return;
    }
    std::error_code ignored;
    for (std::uint32_t node = 1; node <= results.plan.nodes; ++node) {
        fs::remove_all(process::node_directory(directory, NodeNames(results.plan), node) + "/data",
                       ignored);
    }
}

void shrink_it(const RunOptions& options,
               const std::string& directory,
               const experiment::ProcessRun& done,
               const std::atomic<int>& stop_requests) {
    const auto failed =
        campaign::failed_run(directory, done.results, done.record.realised, done.record.events, "");
    if (failed) {
        remark("squall: shrinking the run for up to {}\n", options.budget);
        static_cast<void>(campaign::shrink_run(
            *failed,
            {.budget = experiment::read_budget("--shrink-budget", options.budget),
             .node_binary = options.node_binary,
             .stop_requests = &stop_requests}));
    }
}

struct Ended {
    Results results;
    int code = 0;  ///< The exit code of a run of its own.
};

/// Runs the plan and says what came of it. What is written to the directory comes after that: the
/// disk may be what failed.
Ended conduct(const RunOptions& options,
              const Plan& plan,
              const std::string& directory,
              const std::atomic<int>& stop_requests) {
    remark("squall: starting {} x {}, workload {}, {} faults planned, seed {}\n",
           plan.nodes,
           plan.service.empty() ? plan.system : fs::path(plan.service_file).stem().string(),
           plan.workload,
           plan.faults.size(),
           plan.seed);
    experiment::TestedSystem system = experiment::find_tested_system(plan, directory);
    experiment::ProcessRun done;
    {
        ProgressLine line{NodeNames(plan)};
        done = experiment::run_on_processes(
            plan,
            directory,
            {.node_binary = options.node_binary,
             .show_logs = options.log_stderr,
             .on_progress =
                 [&line](Time now, const Progress& progress) {
                     if (errors_are_taken()) {
                         line.show(now, progress);
                     }
                 },
             .on_remark = [&line](const std::string& said) { line.say("squall: " + said); },
             .on_judging =
                 [&options] {
                     if (options.seeds == 1) {
                         only_judging_is_left();
                     }
                 },
             .stop_requests = &stop_requests,
             .on_finding =
                 [&line, &plan](const LiveFinding& finding) {
                     line.say(to_text(finding, NodeNames(plan)));
                 },
             .until_violation = options.until_violation || !options.until_check.empty(),
             .until_check = options.until_check});
    }
    done.results.plan_given = !options.plan.plan_file.empty();
    done.results.directory = directory;
    done.results.tested = std::move(system.tested);
    if (!system.problem.empty()) {
        done.results.remarks.push_back(std::move(system.problem));
    }
    const Results& results = done.results;
    if (options.seeds == 1 || results.verdict != RunVerdict::valid) {
        print_out("{}", report::terminal_summary(results, directory));
    }
    const int code = experiment::exit_after_writing(exit_code(results.verdict), [&] {
        experiment::write_process_run(directory, done);
        drop_data_of_passed_run(directory, results);
        if (options.shrink && results.verdict == RunVerdict::invalid && stop_requests == 0) {
            shrink_it(options, directory, done, stop_requests);
        }
    });
    if (options.out.empty()) {
        suite::work::list_run(directory);
    }
    return {results, code};
}

/// One seed after the other, until one is bad or somebody has had enough. Of runs that pass only
/// the last is kept.
int run_seeds(const RunOptions& options,
              std::uint64_t base,
              const std::atomic<int>& stop_requests) {
    SeedTally tally{.first = base, .wanted = options.seeds};
    std::string passed;
    while (tally.begun < options.seeds && stop_requests == 0) {
        experiment::PlanOptions next = options.plan;
        next.seed = base + tally.begun++;
        const Plan plan = experiment::make_plan(next, 0);
        const std::string directory = experiment::make_run_directory(
            plan, options.out.empty() ? "" : fmt::format("{}/{}", options.out, plan.seed));
        if (!passed.empty()) {
            std::error_code ignored;
            fs::remove_all(passed, ignored);
        }
        const Ended ended = conduct(options, plan, directory, stop_requests);
        if (tally.count(ended.results, ended.code, stop_requests > 0) == SeedTally::Next::end) {
            return ended.code;
        }
        passed = ended.code == 0 ? directory : "";
        if (ended.code == 0) {
            remark("squall: seed {} ({} of {}): {}\n",
                   plan.seed,
                   tally.begun,
                   options.seeds,
                   report::headline(ended.results));
        }
    }
    print_out("\n{}\n", tally.summary());
    return tally.exit_code();
}

int run(RunOptions options) {
    static_cast<void>(experiment::read_budget("--shrink-budget", options.budget));
    constexpr std::uint64_t seeds_max = 1'000'000'000;
    if (options.seeds < 1 || options.seeds > seeds_max) {
        throw UsageError(
            fmt::format("--seeds: {} is not in the range from 1 to {}", options.seeds, seeds_max));
    }
    for (const std::string& said : options.plan.program.remarks) {
        remark("squall: {}\n", said);
    }
    const std::uint64_t base = options.plan.seed.value_or(experiment::fresh_seed());
    Plan plan = experiment::make_plan(options.plan, base);
    const auto time_faults = [&](const std::atomic<int>& stop_requests) {
        experiment::time_faults_by_elections(options.plan, plan, {.stop_requests = &stop_requests});
    };
    if (options.seeds > 1) {
        experiment::require_new_directory(options.out);
        const std::atomic<int>& stop_requests = watch_stop_signals();
        os::live_under_a_reaper();
        time_faults(stop_requests);
        return run_seeds(options, base, stop_requests);
    }
    const std::string directory = experiment::make_run_directory(plan, options.out);
    const std::atomic<int>& stop_requests = watch_stop_signals();
    os::live_under_a_reaper();
    time_faults(stop_requests);
    return conduct(options, plan, directory, stop_requests).code;
}

}  // namespace

void add_run_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand("run", "Test a cluster of real processes");
    auto options = std::make_shared<RunOptions>();
    add_plan_options(*command, options->plan, Tier::processes);
    command
        ->add_option(
            "--seeds,--test-count",
            options->seeds,
            "Number of runs, with seeds counting up from --seed; the first failure ends them")
        ->capture_default_str()
        ->check(whole_number_problem)
        ->excludes("--plan");
    command->add_option("--out",
                        options->out,
                        "New directory for the run, or with --seeds for one directory per seed; "
                        "default: a new one under runs/");
    command->add_option("--node-binary",
                        options->node_binary,
                        "The raft-node program to test; default: the one built with Squall");
    command->add_flag(
        "--log-stderr",
        options->log_stderr,
        "Show what the nodes log (--system maelstrom); it is always written to nodes/ID/log");
    command->add_flag("--until-violation",
                      options->until_violation,
                      "End the run a second after the first violation");
    command
        ->add_option("--until-check",
                     options->until_check,
                     "End the run a second after this check is violated")
        ->check(CLI::IsMember(std::vector<std::string>(judged_early.begin(), judged_early.end())))
        ->excludes("--until-violation");
    command->add_flag(
        "--shrink", options->shrink, "If the run fails, reduce it by running smaller plans");
    command->add_option("--shrink-budget", options->budget, "Time for shrinking, such as 90s or 5m")
        ->capture_default_str()
        ->needs("--shrink");
    command->callback([chosen, options] { *chosen = [options] { return run(*options); }; });
}

}  // namespace squall::harness::cli
