#include <filesystem>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/drivers/process/run_processes.hpp"
#include "harness/jobs/campaign/failed_run.hpp"
#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/resolve.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::cli {
namespace {

struct Options {
    std::string directory;
    std::string check;
    std::string budget = "5m";
    std::uint64_t confirm = 10;
    std::uint64_t runs = UINT64_MAX;
    std::string node_binary;
    request::Request system;
};

int run(const Options& options) {
    const auto budget = experiment::read_budget("--budget", options.budget);
    const std::vector<std::string> ignored = read_ignored(options.system.list("ignore-check"));
    auto failed = campaign::read_failed_run(
        experiment::without_latest(options.directory), options.check, ignored);
    if (!failed) {
        remark("squall: {}: no check failed in this run, so there is nothing to shrink{}\n",
               options.directory,
               ignored_words(ignored));
        return exit_code(RunVerdict::unknown);
    }
    const std::atomic<int>& stop_requests = watch_stop_signals();
    const campaign::ShrinkOptions shrinking{.budget = budget,
                                            .confirm_runs = options.confirm,
                                            .runs_max = options.runs,
                                            .stop_requests = &stop_requests};
    request::Request asked = options.system;
    asked.tier = failed->command == "sim" ? Tier::simulation : Tier::processes;
    request::replace_system(asked, experiment::this_machine(), failed->observed.plan);
    request::amend(asked, experiment::this_machine(), failed->observed.plan);
    if (failed->observed.plan.loopback) {
        remark("squall: {}\n", process::loopback_remark);
    }
    std::unique_ptr<campaign::Executor> executor = std::make_unique<campaign::Simulator>();
    if (failed->observed.plan.starts_programs(asked.tier)) {
        os::live_under_a_reaper();
    }
    if (failed->command != "sim") {
        failed->node_binary = options.node_binary;
        executor = std::make_unique<campaign::Processes>(
            campaign::NodeProgram{.node_binary = options.node_binary});
    } else if (!failed->observed.plan.emulated_node.empty() && !options.node_binary.empty()) {
        failed->observed.plan.emulated_node = std::filesystem::absolute(options.node_binary);
    }
    const bool fails = campaign::shrink_run(*executor, *failed, shrinking).confirmed.failed > 0;
    return exit_code(fails ? RunVerdict::invalid : RunVerdict::unknown);
}

}  // namespace

void add_shrink_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "shrink", "Shrink a failing run to the few faults and operations that cause the failure");
    auto options = std::make_shared<Options>();
    command->add_option("directory", options->directory, "Directory of a run, such as runs/latest")
        ->required();
    command->add_option("--check",
                        options->check,
                        "The check that must still fail; default: the headline's rule on messages, "
                        "or the first one that failed, safety before liveness");
    command->add_option("--budget", options->budget, "Time for the search, such as 90s, 5m or 1h")
        ->capture_default_str();
    command
        ->add_option("--runs",
                     options->runs,
                     "Maximum number of runs for the search, without those that confirm its result")
        ->check(CLI::Range(1, 1'000'000'000));
    command
        ->add_option("--confirm",
                     options->confirm,
                     "Number of times that the result is repeated on real processes")
        ->check(CLI::Range(1, 1000))
        ->capture_default_str();
    command->add_option("--node-binary",
                        options->node_binary,
                        "The raft-node program to test; default: the one built with Squall");
    add_plan_flags(*command, options->system, Flags::stored);
    command->callback([chosen, options] { *chosen = [options] { return run(*options); }; });
}

}  // namespace squall::harness::cli
