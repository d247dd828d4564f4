// `squall suite mute`: a group of failures that is known and does not have to fail every night.
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/cli/suite_commands.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/suite/mute.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/jobs/suite/summary.hpp"
#include "harness/jobs/suite/work/input.hpp"
#include "harness/jobs/suite/work/outputs.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/store/sqlite_store.hpp"
#include "harness/verdict/triage/group_names.hpp"
#include "history/text_input.hpp"

namespace squall::harness::cli {
namespace {

struct MuteOptions {
    suite::Mute mute;
    std::string store;
    std::string file;
};

/// The one group that is meant. Throws UsageError with those that there are.
std::string group_of(const std::vector<store::FailureRow>& failures, const MuteOptions& options) {
    const std::vector<std::string> found = suite::groups_named(failures, options.mute.group);
    if (found.size() == 1) {
        return found.front();
    }
    const std::vector<std::string> all = found.empty() ? suite::groups_named(failures, "") : found;
    throw UsageError(fmt::format(
        "{}: {} \"{}\"; name one of these:\n  {}",
        options.store,
        found.empty() ? "no group of failures is called" : "several groups of failures match",
        history::printable(options.mute.group),
        all.empty() ? "(there was no failure)" : fmt::format("{}", fmt::join(all, "\n  "))));
}

int mute(MuteOptions options) {
    constexpr std::size_t failures_max = 100'000;
    const auto store = store::open_sqlite_store(options.store);
    const std::vector<store::FailureRow> failures = store->failures(failures_max);
    options.mute.group = group_of(failures, options);
    store::FailureRow last;
    for (const store::FailureRow& row : failures) {
        if (triage::names_of(row.failure).today == options.mute.group) {
            last = row;
        }
    }
    const std::string path = options.file.empty() ? store->suite(last.suite).file : options.file;
    if (path.empty()) {
        throw UsageError(
            "--file: is missing; an earlier Squall ran this suite, so that its file is not known");
    }
    const std::string text = suite::work::read_suite_text(path);
    suite::Context context = suite::work::suite_context(path);
    context.uses_optional = false;
    const suite::SuiteFile before = suite::read_suite(text, path, context);
    if (const std::string reason =
            suite::quarantine_of(before.quarantine, last.cell, last.failure, suite::work::today());
        !reason.empty()) {
        print_out("{} is muted already: {}\n", options.mute.group, reason);
        if (suite::failure_counts(
                before.quarantine, last.cell, last.failure, suite::work::today())) {
            print_out(
                "Its last run still counts, because it also had an inconsistency. That check needs "
                "its own entry in {}.\n",
                path);
        }
        return 0;
    }
    const std::string after = suite::with_quarantine(text, options.mute);
    static_cast<void>(suite::read_suite(after, path, context));
    experiment::write_file(path, after);
    print_out("{}: muted {}\n", path, options.mute.group);
    return 0;
}

}  // namespace

void add_suite_mute_command(CLI::App& suite, Command* chosen) {
    CLI::App* command = suite.add_subcommand(
        "mute", "Quarantine a failure group: it stays visible but does not fail the suite");
    auto options = std::make_shared<MuteOptions>();
    command->add_option("group", options->mute.group, "Name of the group, or a part of it")
        ->required();
    command
        ->add_option("--reason", options->mute.reason, "Reason, such as a ticket; reports show it")
        ->required();
    command->add_option(
        "--until", options->mute.until, "Last day, such as 2026-12-31; default: no end");
    command->add_option("--store", options->store, "SQLite file with the results of all suites")
        ->default_val("runs/suites.db");
    command->add_option(
        "--file",
        options->file,
        "Suite file to add the entry to; default: that of the last suite with such a failure");
    command->callback([chosen, options] { *chosen = [options] { return mute(*options); }; });
}

}  // namespace squall::harness::cli
