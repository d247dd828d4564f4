#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "checker/trace/trace.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/request/options.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/run/trace_setup.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/report/terminal.hpp"
#include "history/text_input.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

/// Beneath the directory that was named.
constexpr int depth_max = 4;

bool holds_traces(const fs::path& directory) {
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename().string();
        if (name.starts_with("trace-") && name.ends_with(".jsonl")) {
            return true;
        }
    }
    return false;
}

/// A directory with a plan is a run.
bool is_run(const fs::path& directory) {
    std::error_code ignored;
    return fs::exists(directory / "plan.json", ignored);
}

/// Every directory that holds traces, at or beneath this one. Runs that are kept within a run, such
/// as what it was shrunk to, are of other clusters.
void add_directories(const fs::path& directory,
                     int depth,
                     bool within_run,
                     std::vector<std::string>& found) {
    const bool run = is_run(directory);
    if (run && within_run) {
        return;
    }
    if (holds_traces(directory)) {
        found.push_back(directory.string());
    }
    if (depth > depth_max) {
        return;
    }
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        std::error_code ignored;
        if (entry->is_directory(ignored) && !entry->is_symlink(ignored)) {
            add_directories(entry->path(), depth + 1, run || within_run, found);
        }
    }
    if (error) {
        throw UsageError(
            fmt::format("{}: {}", history::printable(directory.string()), error.message()));
    }
}

std::vector<std::string> trace_directories(const std::string& root) {
    std::vector<std::string> found;
    add_directories(root, 0, false, found);
    std::sort(found.begin(), found.end());
    return found;
}

/// Who told of which life of which node.
class Tellers {
  public:
    /// Throws UsageError when another directory told of the same one: they are of two clusters, or
    /// one is a copy.
    void add(const std::string& directory, const checker::TraceRecord& record) {
        const auto [teller, first] =
            tellers_.try_emplace({record.node, record.incarnation}, directory);
        if (!first && teller->second != directory) {
            throw UsageError(
                fmt::format("incarnation {} of n{} is in both {} and {}; these are two clusters, "
                            "or one is a copy; name the directory of one run",
                            record.incarnation,
                            record.node,
                            history::printable(teller->second),
                            history::printable(directory)));
        }
    }

  private:
    std::map<std::pair<checker::NodeId, std::uint64_t>, std::string> tellers_;
};

struct Leniency {
    std::vector<std::string> ignored;
    checker::Variants variants;
};

/// Makes the traces of a run directory get the same verdict as in that run.
void follow_plan(const std::string& root, checker::TraceChecker& checker, Leniency& leniency) {
    const fs::path file = fs::path(root) / "plan.json";
    if (std::error_code missing; !fs::exists(file, missing)) {
        return;
    }
    try {
        const Plan plan = experiment::read_plan(file.string());
        require_conventions(plan, checker);
        for (const std::string& name : plan.ignored_checks) {
            add_ignored(name, leniency.ignored);
        }
        std::ranges::for_each(plan.variants, request::require_variant);
        leniency.variants.add(plan.variants);
    } catch (const UsageError& error) {
        remark("squall: warning: cannot use the plan of the run: {}\n", error.what());
    }
}

int run(const std::vector<std::string>& roots, Leniency leniency) {
    checker::TraceChecker checker;
    follow_plan(roots.front(), checker, leniency);
    const std::vector<std::string>& ignored = leniency.ignored;
    checker.allow(leniency.variants);
    checker.ignore(ignored);
    Tellers tellers;
    std::size_t records = 0;
    std::size_t directories = 0;
    for (const std::string& root : roots) {
        const std::vector<std::string> found = trace_directories(root);
        if (found.empty()) {
            throw UsageError(
                fmt::format("{}: there is no trace-*.jsonl in this directory or below it",
                            history::printable(root)));
        }
        for (const std::string& directory : found) {
            const checker::LoadedTrace trace = checker::load_traces(directory);
            if (trace.error) {
                throw UsageError(*trace.error);
            }
            for (const std::string& warning : trace.warnings) {
                remark("squall: warning: {}\n", warning);
            }
            for (const checker::TraceRecord& record : trace.records) {
                if (record.sequence == 0) {
                    tellers.add(directory, record);
                }
                static_cast<void>(checker.add(record));
            }
            records += trace.records.size();
            ++directories;
        }
    }
    std::vector<checker::Check> checks = checker.results();
    // Traces may lack the events of some checks, but must decide more than the trivial ones.
    const auto undecided =
        std::ranges::count(checks, checker::Verdict::unknown, &checker::Check::verdict);
    const bool nothing = records == 0 || (std::ssize(checks) - undecided <= 2 && undecided > 0);
    ignore_checks(ignored, checks);
    print_out("{} events of {} nodes{}\n",
              records,
              directories,
              ignored_words(ignored, ignored_violations(checks)));
    for (const checker::Check& check : checks) {
        print_out("  {:<28} {}{}{}\n",
                  check.name,
                  check.ignored ? "ignored" : checker::to_string(check.verdict),
                  check.reason.empty() ? "" : ": ",
                  check.reason);
    }

    const bool bad = checker::worst(checks) == checker::Verdict::invalid;
    if (bad) {
        print_out("{}\n", checker::tracing_hint);
    }
    return exit_code(bad ? RunVerdict::invalid : nothing ? RunVerdict::unknown : RunVerdict::valid);
}

}  // namespace

void add_traces_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand("traces",
                                           "Check traces of Raft nodes against the invariants of "
                                           "the Raft paper (docs/reference/trace-format.md)");
    auto roots = std::make_shared<std::vector<std::string>>();
    command
        ->add_option("directories",
                     *roots,
                     "Directories of one cluster, such as that of a run; each node has a directory "
                     "with trace-*.jsonl")
        ->required();
    auto leniency = std::make_shared<Leniency>();
    add_ignore_flag(*command, leniency->ignored);
    const auto add_variants = [leniency](const std::vector<std::string>& names) {
        request::at_place("--variant",
                          [&names] { std::ranges::for_each(names, request::require_variant); });
        leniency->variants.add(names);
    };
    command
        ->add_option_function<std::vector<std::string>>(
            "--variant", add_variants, std::string(request::option_named("variant").help))
        ->type_name("NAME")
        ->allow_extra_args(false);
    command->callback([chosen, roots, leniency] {
        *chosen = [roots, leniency] { return run(*roots, *leniency); };
    });
}

}  // namespace squall::harness::cli
