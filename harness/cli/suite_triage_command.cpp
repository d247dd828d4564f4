#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/suite/work/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/triage/group_names.hpp"

namespace squall::harness::cli {
namespace {

struct TriageOptions {
    std::vector<std::string> directories;
    std::vector<std::string> ignored;
    bool each = false;
};

/// Of each run; several are read at once, since that takes all the time.
std::vector<std::string> signatures_of(const std::vector<std::string>& directories,
                                       const std::vector<std::string>& ignored) {
    std::vector<std::string> signatures(directories.size());
    campaign::sweep(
        {.count = directories.size(), .threads = std::thread::hardware_concurrency()},
        [&](std::uint64_t i) {
            signatures[i] =
                triage::names_of(suite::work::failure_of(directories[i], ignored)).today;
            return [] { return true; };
        });
    return signatures;
}

/// `runs/*` also matches the results store, suites and the logs of `system check`. If nothing else
/// is named, the arguments stay, so that reading them reports the error.
std::vector<std::string> finished_runs(const std::vector<std::string>& paths) {
    std::vector<std::string> runs;
    std::vector<std::string> others;
    for (const std::string& path : paths) {
        std::error_code ignored;
        const bool other = std::filesystem::exists(path, ignored) &&
                           !std::filesystem::exists(path + "/results.json", ignored);
        (other ? others : runs).push_back(path);
    }
    if (runs.empty()) {
        return paths;
    }
    for (const std::string& path : others) {
        remark("squall: {} is skipped, because it has no results.json\n", path);
    }
    return runs;
}

int run(const TriageOptions& options) {
    const std::vector<std::string> runs = finished_runs(options.directories);
    std::map<std::string, std::vector<std::string>> groups;
    const std::vector<std::string> signatures = signatures_of(runs, options.ignored);
    if (!options.ignored.empty()) {
        remark("squall: ignored: {}\n", fmt::join(options.ignored, ", "));
    }
    for (std::size_t i = 0; i < signatures.size(); ++i) {
        const std::string& directory = runs[i];
        const std::string& signature = signatures[i];
        if (options.each) {
            print_out("{}\t{}\n", signature, directory);
        }
        groups[signature].push_back(directory);
    }
    if (options.each) {
        return 0;
    }
    std::vector<std::pair<std::string, std::vector<std::string>>> sorted(groups.begin(),
                                                                         groups.end());
    std::ranges::stable_sort(
        sorted, [](const auto& a, const auto& b) { return a.second.size() > b.second.size(); });
    for (const auto& [signature, directories] : sorted) {
        print_out("{:>5} x  {}\n         {}\n", directories.size(), signature, directories.front());
    }
    return 0;
}

}  // namespace

void add_triage_command(CLI::App& app, Command* chosen) {
    CLI::App* command =
        app.add_subcommand("triage", "Group failing runs that show the same failure");
    auto options = std::make_shared<TriageOptions>();
    command->add_option("directories", options->directories, "Directories of failing runs")
        ->required();
    command->add_flag(
        "--each", options->each, "Print one line for each run: signature, tab, directory");
    add_ignore_flag(*command, options->ignored);
    command->callback([chosen, options] { *chosen = [options] { return run(*options); }; });
}

}  // namespace squall::harness::cli
