// Parses the command line, runs the chosen command, and turns exceptions into exit codes.
#include <cstdio>
#include <exception>
#include <new>
#include <string_view>

#include <CLI/CLI.hpp>

#include "harness/cli/commands.hpp"
#include "harness/cli/compare_command.hpp"
#include "harness/cli/help_format.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/drivers/process/node/mounted_disk.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/huge_pages.hpp"

namespace squall::harness::cli {
namespace {

void add_all_commands(CLI::App& app, Command& chosen) {
    add_run_command(app, &chosen);
    add_sim_command(app, &chosen);
    add_check_command(app, &chosen);
    add_convert_command(app, &chosen);
    add_report_command(app, &chosen);
    add_shrink_command(app, &chosen);
    add_traces_command(app, &chosen);
    add_compare_command(app, &chosen);
    add_bisect_command(app, &chosen);
    add_zoo_command(app, &chosen);
    add_explore_command(app, &chosen);
    add_suite_command(app, &chosen);
    add_triage_command(app, &chosen);
    add_system_command(app, &chosen);
    add_list_command(app, &chosen);
    add_help_commands(app, &chosen);
}

/// Returns the directory below which the chosen command creates its runs.
std::string output_directory_of(const CLI::App& app) {
    for (const CLI::App* command : app.get_subcommands()) {
        const CLI::Option* out = command->get_option_no_throw("--out");
        if (out != nullptr && !out->empty() && !out->results().back().empty()) {
            return out->results().back();
        }
    }
    return "runs";
}

}  // namespace

int run_command_line(int argc, char** argv) {
    CLI::App app(
        "Squall tests whether a Raft implementation is correct. It runs a cluster, injects faults, "
        "and checks the recorded histories and traces.",
        "squall");
    app.set_version_flag("--version", experiment::version());
    use_this_help(app);
    // What follows a command is its own, also when it is another's name: `squall help run`.
    app.require_subcommand(0, 1);
    Command chosen;
    if (argc > 1 && std::string_view(argv[1]) == "sim") {
        // A simulation takes milliseconds, so declaring the other commands' flags would show.
        add_sim_command(app, &chosen);
        os::prefer_huge_pages();
    } else if (argc > 1 && std::string_view(argv[1]) == "check") {
        add_check_command(app, &chosen);  // So does the check of a small history.
    } else {
        add_all_commands(app, chosen);
    }
    read_whole_numbers(app);
    try {
        app.parse(argc, argv);
        if (!chosen) {
            std::fprintf(stderr, "squall: no command was given\n\n%s", app.help().c_str());
            return exit_usage;
        }
        process::expect_mounts_below(output_directory_of(app));
        return chosen();
    } catch (const CLI::ParseError& error) {
        if (error.get_exit_code() == 0) {
            return app.exit(error);  // --help, --version
        }
        std::fprintf(stderr, "squall: %s\n", mistyped(app, error).c_str());
        return exit_usage;
    } catch (const UsageError& error) {
        std::fprintf(stderr, "squall: %s\n", error.what());
        return exit_usage;
    } catch (const MissingCapability& error) {
        std::fprintf(stderr, "squall: unknown: %s\n", error.what());
        return exit_unknown;
    } catch (const std::bad_alloc&) {
        std::fprintf(stderr, "squall: void: out of memory\n");
        return exit_void;
    } catch (const std::exception& error) {
        std::fprintf(stderr, "squall: void: %s\n", error.what());
        return exit_void;
    }
}

}  // namespace squall::harness::cli
