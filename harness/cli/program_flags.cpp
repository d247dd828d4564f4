#include "harness/cli/program_flags.hpp"

#include <CLI/CLI.hpp>

#include "harness/cli/maelstrom_flags.hpp"
#include "harness/cli/typed_values.hpp"

namespace squall::harness::cli {

constexpr const char* program_group =
    "Your own program (--system maelstrom; docs/guides/program.md)";

void add_program_options(CLI::App& command, experiment::ProgramOptions& options) {
    command
        .add_option("--bin",
                    options.program,
                    "Program that each node runs; with --plan, instead of the stored one")
        ->group(program_group);
    command
        .add_option(
            "arguments", options.arguments, "After --: arguments for the program given with --bin")
        ->group(program_group);
    command
        .add_option("--availability",
                    options.availability,
                    "Share of operations that must succeed: total, or a number from 0 to 1")
        ->group(program_group);
    add_maelstrom_flags(command, options.remarks);
}

void add_host_options(CLI::App& command, experiment::PlanOptions& plan) {
    experiment::ProgramOptions& options = plan.program;
    for (CLI::Option* flag :
         {command.add_option("--bin",
                             options.program,
                             "Host that holds all nodes; with --plan, instead of the stored one"),
          command.add_option("arguments", options.arguments, "After --: arguments for the host"),
          command
              .add_option("--set", plan.service_settings, "Fix a setting that the host declares")
              ->allow_extra_args(false),
          command.add_flag("--strict-names",
                           plan.strict_names,
                           "Only sync_directory makes file names durable; default: any sync"),
          takes_time(command.add_option("--election-timeout",
                                        options.election_timeout_s,
                                        "Longest election timeout; default: as the host declares")),
          takes_time(
              command.add_option("--init-timeout",
                                 options.init_timeout_s,
                                 "Real time that the host may take for one step; default: 10s")),
          command.add_option(
              "--version-command",
              options.version_command,
              "Shell command that prints the host's version; default: its commit or hash")}) {
        flag->group("Your own Raft (docs/guides/simulate.md)");
    }
}

void add_program_hints(CLI::App& command, experiment::ProgramOptions& options) {
    takes_time(
        command.add_option("--latency",
                           options.latency_ms,
                           "Delay of messages between nodes; a plain number means milliseconds"),
        PlainUnit::milliseconds)
        ->group(program_group);
    takes_time(
        command.add_option("--election-timeout",
                           options.election_timeout_s,
                           "The program's longest election timeout, which sets the timing of "
                           "faults; default: measured before runs of more than 10s, else 1s"))
        ->group(program_group);
    takes_time(command.add_option("--operation-timeout",
                                  options.operation_timeout_s,
                                  "How long a client waits for a response; default: ten times "
                                  "--latency, but at least 1s"))
        ->group(program_group);
    takes_time(command.add_option("--init-timeout",
                                  options.init_timeout_s,
                                  "How long a node may take to respond to init; default: 10s"))
        ->group(program_group);
    command
        .add_option("--leader-pattern",
                    options.leader_pattern,
                    "Regular expression for the line that a node logs when it becomes leader, if "
                    "possible with a group for the term: 'became leader.*term (\\d+)'")
        ->group(program_group);
    command
        .add_option("--version-command",
                    options.version_command,
                    "Shell command that prints the program's version; default: its commit or hash")
        ->group(program_group);
}

}  // namespace squall::harness::cli
