// The subcommands of `squall`. Each adds itself to the command line; if it is the one that the user
// typed, it leaves its work in `*chosen`, which main then calls for the exit code.
#pragma once

#include <functional>
#include <string>

namespace CLI {
class App;
}

namespace squall::harness::cli {

/// What main runs once the command line is parsed; returns the exit code of
/// docs/reference/checks.md.
using Command = std::function<int()>;

/// Runs the command that the arguments name, and returns its exit code. Throws nothing.
[[nodiscard]] int run_command_line(int argc, char** argv);

/// Each registers one subcommand and sets `*chosen` when it is the one asked for.
void add_run_command(CLI::App& app, Command* chosen);
void add_sim_command(CLI::App& app, Command* chosen);
void add_check_command(CLI::App& app, Command* chosen);
void add_convert_command(CLI::App& app, Command* chosen);
void add_report_command(CLI::App& app, Command* chosen);
void add_shrink_command(CLI::App& app, Command* chosen);
void add_bisect_command(CLI::App& app, Command* chosen);
void add_traces_command(CLI::App& app, Command* chosen);
void add_zoo_command(CLI::App& app, Command* chosen);
void add_explore_command(CLI::App& app, Command* chosen);
void add_suite_command(CLI::App& app, Command* chosen);
void add_system_command(CLI::App& app, Command* chosen);
void add_triage_command(CLI::App& app, Command* chosen);
void add_list_command(CLI::App& app, Command* chosen);

/// help, man, completion and version. `app` outlives `*chosen`.
void add_help_commands(CLI::App& app, Command* chosen);

}  // namespace squall::harness::cli
