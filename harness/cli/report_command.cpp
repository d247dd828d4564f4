#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include <CLI/CLI.hpp>

#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/jobs/experiment/bundle.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/partial_run.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/stored_verdict.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/reaper.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/report/terminal.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

struct ReportOptions {
    std::string directory;
    std::vector<std::string> excluded;
    bool bundle = false;
    std::string archive;
};

int pack(const Results& results, const ReportOptions& options) {
    const std::string archive =
        options.archive.empty() ? experiment::without_latest(options.directory) + "/bundle.tar.gz"
                                : options.archive;
    std::string contents;
    try {
        contents = experiment::write_bundle(results, archive, watch_stop_signals());
    } catch (const os::Interrupted&) {
        throw Failure("interrupted, so " + archive + " was not written");
    }
    print_out("{} has the run {}:\n{}", archive, results.directory, contents);
    print_out(
        "Read the files before you publish them: Squall finds only secrets of the usual forms.\n"
        "To replay: tar xf {} && squall-bundle/replay\n",
        as_shell_word(archive));
    return 0;
}

int run(const ReportOptions& options) {
    std::error_code ignored;
    const bool packs = options.bundle;
    if (packs) {
        static_cast<void>(watch_stop_signals());
        os::live_under_a_reaper();
    }
    const std::string directory =
        packs && fs::exists(options.directory + "/shrunk/results.json", ignored)
            ? options.directory + "/shrunk"
            : options.directory;
    if (!fs::exists(directory + "/plan.json", ignored)) {
        throw UsageError(
            directory +
            ": contains no plan.json; name the directory of a run, such as runs/latest");
    }
    const Plan plan = experiment::read_plan(directory + "/plan.json");
    const std::vector<history::Event> events =
        experiment::read_history(directory + "/history.jsonl");
    const experiment::NodeTraces traces = experiment::load_node_traces(directory, NodeNames(plan));
    for (const std::string& problem : traces.unreadable) {
        remark("squall: warning: {}\n", problem);
    }
    const std::string results_path = directory + "/results.json";
    Results results = fs::exists(results_path, ignored)
                          ? experiment::read_results(results_path, plan)
                          : experiment::judge_remains(directory, plan, events, traces);
    results.directory = experiment::without_latest(directory);
    experiment::exclude_from_verdict(options.excluded, results);
    if (!results.cause) {
        experiment::name_cause(results, events, traces.records, traces.messages);
    }
    experiment::quote_logs(results, events, traces);
    if (packs) {
        return pack(results, options);
    }
    experiment::write_pages(directory, results, events, traces);
    print_out("{}", report::terminal_summary(results, directory));
    return exit_code(results.verdict);
}

}  // namespace

void add_report_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "report", "Write the reports of a run again: report.html, report.md and junit.xml");
    auto options = std::make_shared<ReportOptions>();
    command->add_option("directory", options->directory, "Directory of a run, such as runs/latest")
        ->required();
    command->add_flag("--bundle",
                      options->bundle,
                      "Pack the run, or its shrunk version, for a bug report: issue text, reports, "
                      "logs, and the files for a replay");
    command
        ->add_option(
            "--out", options->archive, "The bundle's file; default: DIRECTORY/bundle.tar.gz")
        ->type_name("FILE")
        ->needs("--bundle");
    add_ignore_flag(*command, options->excluded);
    command->callback([=] { *chosen = [=] { return run(*options); }; });
}

}  // namespace squall::harness::cli
