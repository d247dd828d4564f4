#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <thread>

#include <CLI/CLI.hpp>
#include <fmt/chrono.h>
#include <fmt/format.h>

#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/cli/suite_commands.hpp"
#include "harness/cli/suite_conclusion.hpp"
#include "harness/cli/suite_parts.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/jobs/suite/mute.hpp"
#include "harness/jobs/suite/priority.hpp"
#include "harness/jobs/suite/shard.hpp"
#include "harness/jobs/suite/work/dry_run.hpp"
#include "harness/jobs/suite/work/input.hpp"
#include "harness/jobs/suite/work/outputs.hpp"
#include "harness/jobs/suite/work/owner.hpp"
#include "harness/jobs/suite/work/runs_folder.hpp"
#include "harness/jobs/suite/work/session.hpp"
#include "harness/jobs/suite/work/subject.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/report/words.hpp"
#include "harness/verdict/store/sqlite_store.hpp"
#include "history/random.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

struct SuiteOptions {
    std::string file;
    unsigned jobs = 0;
    std::string store = "runs/suites.db";
    std::string out;
    std::string budget;
    std::string disk_budget;
    std::string shard;
    std::string executor = "local";
    std::optional<std::uint32_t> seed;
    bool stop_on_failure = false;
    bool whole_runs = false;
    bool dry_run = false;
    bool fresh = false;
    request::Request plan;
};

/// The suite as it is to be run.
struct Suite {
    std::string path;
    suite::SuiteFile file;
    suite::Expansion expansion;
    std::string fingerprint;  ///< Of the file.
    /// What its cells judge; the store keeps it behind the file's.
    std::optional<suite::work::Subject> subject;

    [[nodiscard]] std::string kept_fingerprint() const {
        return fingerprint + " " + subject->fingerprint.text();
    }
};

/// Why a suite that was begun under this fingerprint cannot be gone on with; empty: it can.
std::string changed_since(const std::string& kept, const Suite& suite) {
    const std::size_t end = std::min(kept.find(' '), kept.size());
    return kept.substr(0, end) == suite.fingerprint
               ? suite.subject->fingerprint.change_since(
                     kept.substr(std::min(end + 1, kept.size())))
               : "the suite file or a flag has changed since then";
}

/// Stored fingerprints have a value after this flag.
std::string hashed_flags(const request::Request& flags) {
    std::vector<std::string> words = request::command_line(flags);
    if (const auto toggle = std::ranges::find(words, "--strict-names"); toggle != words.end()) {
        words.insert(toggle + 1, "true");
    }
    return as_shell_words(words);
}

Suite read(const SuiteOptions& options) {
    Suite suite;
    suite.path = suite::work::find_suite_file(options.file);
    const std::string text = suite::work::read_suite_text(suite.path);
    const suite::Context context = suite::work::suite_context(suite.path, options.plan);
    suite.file = suite::read_suite(text, suite.path, context);
    suite.expansion = suite::expand(suite.file, suite.path, context);
    suite.fingerprint = fmt::format(
        "{:016x}",
        history::stream_hash(suite::without_quarantine(text) + options.budget + options.shard +
                             hashed_flags(options.plan) +
                             (options.seed ? std::to_string(*options.seed) : std::string())));
    if (options.seed) {
        suite.file.seed = options.seed;
    }
    if (!options.shard.empty()) {
        const suite::Shard shard = suite::shard_of(options.shard);
        suite.file.name = suite::name_of(shard, suite.file.name);
        suite.expansion.cells = suite::cells_of(shard, std::move(suite.expansion.cells));
        suite.file.on_end.clear();  // The end is when the parts are merged.
    }
    if (!options.budget.empty()) {
        suite.file.budget = suite::budget_of("--budget", options.budget);
    }
    if (!options.disk_budget.empty()) {
        suite.file.disk_bytes = suite::size_of("--disk-budget", options.disk_budget);
    }
    if (options.jobs > 0) {
        require_range("--jobs", options.jobs, 1, suite::limits::jobs_max);
        suite.file.jobs = options.jobs;
    }
    if (suite.file.process_jobs == 0) {
        suite.file.process_jobs = std::max(1U, suite.file.jobs / 2);
    }
    suite.file.process_jobs = std::min(suite.file.process_jobs, suite.file.jobs);
    return suite;
}

std::string absolute(const std::string& path) {
    std::error_code error;
    const fs::path result = fs::absolute(path, error);
    return error ? path : result.lexically_normal().string();
}

/// A suite that was begun and can be gone on with. Throws UsageError when somebody works on it.
std::optional<store::SuiteRow> resumable(store::ResultsStore& store,
                                         const Suite& suite,
                                         const SuiteOptions& options,
                                         const store::Owner& me) {
    std::optional<store::SuiteRow> row = store.unfinished(suite.file.name);
    if (!row || options.fresh) {
        return std::nullopt;
    }
    // Who was just killed may take a moment to be gone.
    for (int i = 0;
         i < 20 && suite::work::still_works(row->owner, row->heartbeat, suite::work::unix_ms());
         ++i) {
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    if (suite::work::still_works(row->owner, row->heartbeat, suite::work::unix_ms())) {
        throw UsageError(
            fmt::format("process {1} on {2} is already running the suite {0}; wait for it, or "
                        "start another one with --fresh",
                        row->name,
                        row->owner.pid,
                        row->owner.host));
    }
    constexpr store::UnixMs resumable_for = store::UnixMs{24} * 3600 * 1000;
    std::error_code ignored;
    std::string obstacle = changed_since(row->fingerprint, suite);
    if (!obstacle.empty()) {
        // Said below.
    } else if (row->version != experiment::version()) {
        obstacle = "it was run by another version of Squall";
    } else if (suite::work::unix_ms() - row->heartbeat > resumable_for) {
        obstacle = "it is more than a day old";
    } else if (!fs::is_directory(row->directory, ignored)) {
        obstacle = "its directory no longer exists";
    } else if (!options.out.empty() && absolute(options.out) != row->directory) {
        obstacle = "--out names another directory";
    }
    if (!obstacle.empty()) {
        remark("squall: a new suite starts, and the unfinished one is not resumed: {}\n", obstacle);
        store.end_suite(
            row->id, store::SuiteState::abandoned, "", row->elapsed_ms, suite::work::unix_ms());
        return std::nullopt;
    }
    if (!store.take_over(row->id, row->owner, me)) {
        throw UsageError(
            fmt::format("another squall process has just resumed the suite {}", row->name));
    }
    return store.suite(row->id);
}

std::string make_directory(const Suite& suite, const std::string& out, store::UnixMs now) {
    const std::string name = fmt::format(
        "suite-{}-{:%Y%m%dT%H%M%S}", suite.file.name, fmt::gmtime(std::time_t{now / 1000}));
    return absolute(experiment::make_output_directory(name, out));
}

store::SuiteRow begin(store::ResultsStore& store,
                      const Suite& suite,
                      const SuiteOptions& options,
                      const store::Owner& me) {
    const store::UnixMs now = suite::work::unix_ms();
    store::NewSuite begun{.name = suite.file.name,
                          .fingerprint = suite.kept_fingerprint(),
                          .version = experiment::version(),
                          .directory = make_directory(suite, options.out, now),
                          .seed = suite.file.seed.value_or(experiment::fresh_seed()),
                          .started = now,
                          .cells = {},
                          .file = absolute(suite.path)};
    for (const suite::Cell& cell : suite.expansion.cells) {
        begun.cells.push_back(cell.name);
    }
    return store.suite(store.begin_suite(begun, me));
}

/// What the cells' past says about where time pays.
void weigh(store::ResultsStore& store, std::vector<suite::Cell>& cells) {
    constexpr store::UnixMs recent = store::UnixMs{14} * 24 * 3600 * 1000;
    const auto past = store.past(suite::work::unix_ms() - recent);
    for (suite::Cell& cell : cells) {
        const auto found = past.find(cell.name);
        const store::CellPast none;
        const store::CellPast& own = found == past.end() ? none : found->second;
        cell.weight = suite::deserved_weight(cell, own, experiment::version());
        if (!cell.sweeps() && own.attempt_ms > 0) {
            cell.run_s = static_cast<double>(own.attempt_ms) / 1000;
        }
    }
}

/// Shards have only the folder of their store in common.
std::string measurements_folder(const SuiteOptions& options, const store::SuiteRow& row) {
    return options.shard.empty() ? row.directory
                                 : fs::path(options.store).replace_filename(".elections").string();
}

int run(const SuiteOptions& options) {
    if (options.file.empty()) {
        throw UsageError("file: is missing; name a suite file, or smoke, pr or nightly");
    }
    Suite suite = read(options);
    const std::string store_path = absolute(options.store);
    if (options.dry_run) {
        std::error_code ignored;
        if (fs::exists(store_path, ignored)) {
            weigh(*store::open_sqlite_store(store_path), suite.expansion.cells);
        }
        print_out("{}", suite::work::dry_run_text(suite.file, suite.expansion));
        return 0;
    }
    if (suite.expansion.cells.empty()) {
        print_out("{}: this part has no cells\n", suite.file.name);
        return 0;
    }
    if (options.executor == "slurm") {
        if (!options.shard.empty() || options.stop_on_failure) {
            throw UsageError(
                "--executor slurm: excludes --shard and --stop-on-failure; leave them out");
        }
        return run_on_slurm({.path = suite.path,
                             .file = std::move(suite.file),
                             .expansion = std::move(suite.expansion),
                             .store_path = store_path,
                             .out = options.out,
                             .whole_runs = options.whole_runs,
                             .flags = as_shell_words(request::command_line(options.plan))});
    }
    suite.subject = suite::work::subject_of(suite.file, suite.path, suite.expansion.cells);
    const std::atomic<int>& stop_requests = watch_stop_signals();
    const auto store = store::open_sqlite_store(store_path);
    weigh(*store, suite.expansion.cells);
    const store::Owner me = suite::work::this_process();
    std::optional<store::SuiteRow> row = resumable(*store, suite, options, me);
    const bool resumed = row.has_value();
    if (!row) {
        row = begin(*store, suite, options, me);
    }
    remark("squall: {} the suite {}, {}, {}, seed {}, in {}\n",
           resumed ? "resuming" : "running",
           row->name,
           report::counted(suite.expansion.cells.size(), "cell"),
           report::counted(suite.file.jobs, "job"),
           row->seed,
           row->directory);
    const std::vector<suite::work::JudgedProgram> programs = suite::work::judged_programs(
        suite.file, *suite.subject, suite.expansion.cells, row->directory);
    suite::work::measure_elections(
        suite.expansion.cells, programs, *row, measurements_folder(options, *row), stop_requests);
    // Runs that are gone are no reproductions, and others may be reduced.
    suite::work::make_room(*store, suite.file);
    const suite::work::SessionOptions session_options{
        .jobs = suite.file.jobs,
        .process_jobs = suite.file.process_jobs,
        .stop_on_failure = options.stop_on_failure,
        .whole_runs = options.whole_runs,
        .program = os::own_program(),
        .programs = programs,
        .stop_requests = &stop_requests,
        .counts =
            [&](const suite::Cell& cell, const store::NewFailure& failure) {
                return suite::failure_counts(
                    suite.file.quarantine, cell.name, failure, suite::work::today());
            },
        .write_pages =
            [&] {
                try {
                    suite::work::write_outputs(suite::work::summary_of(
                        *store, row->id, suite.file, suite.expansion.left_out));
                    suite::work::list_nights(runs_folder(row->directory, store_path), *store);
                } catch (const Failure&) {  // The last time says it.
                }
            }};
    const auto [ended, elapsed_ms] =
        suite::work::run_session(*store, *row, suite.file, suite.expansion.cells, session_options);
    if (ended == suite::work::SessionEnd::taken_over) {
        return exit_void;
    }
    const bool finished = ended == suite::work::SessionEnd::finished;
    return conclude(
        {.store = *store,
         .suite = row->id,
         .file = suite.file,
         .expansion = suite.expansion,
         .path = suite.path,
         .store_path = store_path,
         .programs = programs,
         .changed = finished
                        ? suite::work::subject_of(suite.file, suite.path, suite.expansion.cells)
                              .fingerprint.change_since(suite.subject->fingerprint.text())
                        : ""},
        finished ? std::optional(elapsed_ms) : std::nullopt);
}

}  // namespace

void add_suite_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "suite", "Run many combinations of systems, workloads and faults within a time budget");
    auto options = std::make_shared<SuiteOptions>();
    // CLI11 2.4 refuses the name "file" here, because `suite mute` has a flag --file.
    command->add_option(
        "file-or-name",
        options->file,
        "Suite file (docs/reference/suites.md), or the name of one that comes with Squall: smoke, "
        "pr or nightly");
    command->add_option(
        "--jobs",
        options->jobs,
        "Number of cells (combinations) that run in parallel; default: from the suite file");
    command->add_option("--budget",
                        options->budget,
                        "Time for the suite, such as 90s, 5m or 8h, or \"until 02:00\"; default: "
                        "from the suite file");
    command->add_option(
        "--disk-budget",
        options->disk_budget,
        "Disk space for stored failures, such as 4GB; default: from the suite file");
    command->add_option("--store", options->store, "SQLite file with the results of all suites")
        ->capture_default_str();
    command->add_option(
        "--out", options->out, "New directory for runs and reports; default: one under runs/");
    command->add_option(
        "--seed", options->seed, "Seed of the suite; default: from the suite file, or a new one");
    command->add_option(
        "--shard",
        options->shard,
        "Run only a part of the cells, such as 2/5; `squall suite merge` joins them");
    command
        ->add_option("--executor",
                     options->executor,
                     "Where cells run: local, or slurm, which makes each a task of a job array")
        ->check(CLI::IsMember({"local", "slurm"}))
        ->capture_default_str();
    command->add_flag("--stop-on-failure",
                      options->stop_on_failure,
                      "End at the first failure that is not quarantined");
    command->add_flag("--whole-runs",
                      options->whole_runs,
                      "Let runs on real processes continue after a client has seen a violation");
    command->add_flag("--dry-run", options->dry_run, "Only print the cells and their durations");
    command->add_flag(
        "--fresh", options->fresh, "Start a new suite even if an unfinished one can be resumed");
    add_plan_flags(*command, options->plan, Flags::suite);
    add_suite_merge_command(*command, chosen);
    add_suite_mute_command(*command, chosen);
    command->callback([chosen, options, command] {
        if (command->get_subcommands().empty()) {
            *chosen = [options] { return run(*options); };
        }
    });
}

}  // namespace squall::harness::cli
