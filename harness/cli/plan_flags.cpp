#include "harness/cli/plan_flags.hpp"

#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "harness/cli/program_flags.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/cli/whole_number.hpp"

namespace squall::harness::cli {

void add_plan_options(CLI::App& command, experiment::PlanOptions& options, Tier tier) {
    command
        .add_option("--system",
                    options.system,
                    "System under test (see squall list), or the file that describes a service "
                    "(docs/guides/service.md); default with --bin: maelstrom")
        ->default_str(std::string(experiment::usual_system));
    if (tier == Tier::processes) {
        command
            .add_option("--set",
                        options.service_settings,
                        "Another value for a setting of the described service: NAME=VALUE")
            ->allow_extra_args(false);
        command
            .add_option("--network",
                        options.network,
                        "Where the nodes of a described service live: netns (a network of their "
                        "own), or loopback (no faults of links); default: netns where possible")
            ->check(CLI::IsMember({"netns", "loopback"}));
    }
    command.add_option("--nodes", options.nodes, "Number of nodes")->capture_default_str();
    command
        .add_option("--node-count",
                    options.node_count,
                    "Like --nodes, but nodes are called n0, n1, ..., as in Maelstrom")
        ->group("");
    command.add_option(
        "-w,--workload",
        options.workload,
        "Operations that clients issue (see squall list); default: depends on the system");
    command.add_option("--consistency-model,--consistency-models",
                       options.consistency_model,
                       "What the system promises its clients, if that is less than linearizability "
                       "or strict serializability (docs/reference/transactions.md)");
    command
        .add_option("--faults,--nemesis",
                    options.faults,
                    "Fault classes: all, none, or a list such as partition,kill")
        ->capture_default_str();
    takes_time(command.add_option("--interval,--nemesis-interval",
                                  options.interval_s,
                                  "Mean time between two faults of one class"))
        ->capture_default_str();
    if (tier == Tier::simulation) {
        options.heal = "drawn";
    }
    command
        .add_option("--heal",
                    options.heal,
                    "What is healed at the end: all, quorum (the other nodes stay broken "
                    "permanently), or drawn (the seed decides)")
        ->check(CLI::IsMember({"all", "quorum", "drawn"}))
        ->capture_default_str();
    takes_time(command.add_option(
                   "--time-limit", options.time_limit_s, "Duration of operations and faults"))
        ->capture_default_str();
    command
        .add_option("--rate",
                    options.rate,
                    "Operations per second, all clients together; 0: as many as possible")
        ->capture_default_str();
    command
        .add_option(
            "--concurrency", options.concurrency, "Number of clients; 2n: two for each node")
        ->capture_default_str();
    command
        .add_option(
            "--keys,--key-count", options.keys, "Number of independent keys in use at any time")
        ->capture_default_str();
    command
        .add_option("--snapshot-interval",
                    options.snapshot_interval,
                    "Log entries between two snapshots of a node")
        ->check(whole_number_problem)
        ->capture_default_str();
    command
        .add_option(
            "--seed", options.seed, "Determines operations and faults; default: a new random seed")
        ->check(whole_number_problem);
    command.add_option(
        "--bug", options.bug, "Switch on a documented bug in the nodes (see squall list)");
    options.tier = tier;
    if (tier == Tier::processes) {
        add_program_options(command, options.program);
    }
    const std::vector<CLI::Option*> drawn = command.get_options([](const CLI::Option* option) {
        return !option->check_lname("help") && !option->check_lname("seed") &&
               !option->check_lname("bug");
    });
    CLI::Option* swarm = command.add_flag(
        "--swarm",
        options.swarm,
        "Draw the whole configuration, except --bug, from the seed (docs/internals/swarm.md)");
    for (CLI::Option* option : drawn) {
        swarm->excludes(option);
    }
    const std::vector<CLI::Option*> alike = command.get_options([](const CLI::Option* option) {
        return !option->check_lname("help") && !option->check_lname("seed") &&
               !option->check_lname("heal");
    });
    CLI::Option* like = command.add_option("--like",
                                           options.like_file,
                                           "Take the configuration from this plan.json, and draw "
                                           "new operations and faults from --seed");
    for (CLI::Option* option : alike) {
        like->excludes(option);
    }
    const std::vector<CLI::Option*> decided =
        command.get_options([](const CLI::Option* option) { return !option->check_lname("help"); });
    CLI::Option* plan = command.add_option(
        "--plan",
        options.plan_file,
        "Run this plan.json or realised.json, or the plan of this report.html, which contains all "
        "settings above");
    for (CLI::Option* option : decided) {
        plan->excludes(option);
    }
}

}  // namespace squall::harness::cli
