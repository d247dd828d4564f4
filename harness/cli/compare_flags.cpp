#include "harness/cli/compare_flags.hpp"

#include <CLI/CLI.hpp>

#include "harness/cli/plan_flags.hpp"

namespace squall::harness::cli {

void add_compare_options(CLI::App& command, compare::work::CompareOptions& options) {
    command.add_option("--base", options.base, "Git revision without the patch");
    command.add_option("--patch",
                       options.patch,
                       "Git revision with the patch, or a patch file from git diff or git "
                       "format-patch; of Squall itself, only changes to raft/ are used");
    command.add_option("--build",
                       options.build,
                       "With revisions and --system or --bin: the shell command that builds your "
                       "program in the root of a checkout");
    command.add_option("--base-cmd",
                       options.base_command,
                       "Instead of a revision: the command that starts a node, with its arguments");
    command.add_option("--patch-cmd", options.patch_command, "The same, with the patch");
    command
        .add_option(
            "--base-set", options.base_settings, "A setting of the service without the patch")
        ->allow_extra_args(false);
    command.add_option("--patch-set", options.patch_settings, "The same, with the patch")
        ->allow_extra_args(false);
    command
        .add_option("--system",
                    options.system,
                    "System on both sides: raft-node, maelstrom, host, or a service definition")
        ->capture_default_str();
    command
        .add_option("--budget", options.budget, "Time for the comparison, such as 90s, 10m or 1h")
        ->capture_default_str();
    command
        .add_option("--max-pairs",
                    options.max_pairs,
                    "Maximum number of pairs in each tier, not counting those that examine a "
                    "difference")
        ->check(CLI::Range(1, 1'000'000'000));
    command
        .add_option("--tier",
                    options.tier,
                    "Simulated runs (sim), real processes (process) or both; your own program is "
                    "simulated only with sim, as a host")
        ->capture_default_str();
    command.add_option("--faults",
                       options.faults,
                       "Fault classes: a list such as partition,kill, or none; default: chosen "
                       "from the changed code");
    command.add_option(
        "--seed", options.seed, "Seed of the first pair of runs; default: a new random seed");
    command
        .add_option("--alpha",
                    options.alpha,
                    "Highest probability of wrongly reporting that one side fails more often")
        ->capture_default_str();
    command
        .add_option(
            "--shrink-budget",
            options.shrink_budget,
            "Time for shrinking new failures; for your own processes, the default also stays "
            "within --budget")
        ->each([&options](const std::string&) { options.shrink_budget_given = true; })
        ->capture_default_str();
    command
        .add_option("--jobs",
                    options.jobs,
                    "Number of compilers, and of simulated pairs, in parallel; also the "
                    "maximum number of real clusters (default: by the CPU load)")
        ->each([&options](const std::string&) { options.jobs_given = true; })
        ->capture_default_str();
    command.add_option("--plan",
                       options.plan_file,
                       "Run only this plan on both sides, to replay a stored failure; simulated, "
                       "unless --tier process or two commands are given");
    command.add_option(
        "--pair", options.pair, "Run only this simulated pair, MIX:SEED, as compare.md names it");
    command.add_option(
        "--out", options.out, "New directory for the results; default: one under runs/");
    add_plan_flags(command, options.plan, Flags::compare);
    command.get_option("--like")->excludes("--faults");
    command
        .add_flag_callback(
            "--search,--swarm",
            [&options] { options.plan.add("swarm", "", request::Rank::flag, "--search"); },
            "For a host: take plans from the search even if --nodes is given")
        ->excludes("--like");
}

}  // namespace squall::harness::cli
