#include "harness/cli/suite_parts.hpp"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <system_error>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "harness/cli/stop_signals.hpp"
#include "harness/cli/suite_conclusion.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/suite/schedule.hpp"
#include "harness/jobs/suite/slurm.hpp"
#include "harness/jobs/suite/work/merge.hpp"
#include "harness/jobs/suite/work/owner.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/store/sqlite_store.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

std::string new_directory(const PartedSuite& suite) {
    const std::string name = fmt::format("suite-{}-{:%Y%m%dT%H%M%S}",
                                         suite.file.name,
                                         fmt::gmtime(std::time_t{suite::work::unix_ms() / 1000}));
    return fs::absolute(experiment::make_output_directory(name, suite.out))
        .lexically_normal()
        .string();
}

int merge_into(const std::string& directory,
               const PartedSuite& suite,
               const std::vector<std::string>& folders) {
    const auto store = store::open_sqlite_store(suite.store_path);
    const std::string path = fs::absolute(suite.path).lexically_normal().string();
    const store::RowId id = suite::work::merge_shards(*store,
                                                      {.suite = suite.file.name,
                                                       .cells = suite.expansion.cells,
                                                       .folders = folders,
                                                       .directory = directory,
                                                       .file = path});
    // The programs need not be here, but git may know their versions.
    const std::vector<suite::work::JudgedProgram> programs(
        suite.expansion.cells.size(), {.tested = {}, .folder = fs::path(path).parent_path()});
    return conclude({.store = *store,
                     .suite = id,
                     .file = suite.file,
                     .expansion = suite.expansion,
                     .path = suite.path,
                     .store_path = suite.store_path,
                     .programs = programs},
                    store->suite(id).elapsed_ms);
}

/// How long each cell may run if so many run at once.
std::vector<double> budgets_of(const PartedSuite& suite) {
    suite::ScheduleState state{.left_s = suite.file.budget.seconds,
                               .jobs = suite.file.jobs,
                               .process_jobs = suite.file.jobs,
                               .pending = {},
                               .running = {}};
    for (const suite::Cell& cell : suite.expansion.cells) {
        state.pending.push_back(
            {static_cast<std::uint32_t>(state.pending.size()), cell.tier, cell.weight, cell.run_s});
    }
    return suite::shares(state);
}

suite::SlurmOrder order_for(const PartedSuite& suite, const std::string& parts) {
    constexpr double reporting_s = 300;
    const std::vector<suite::Cell>& cells = suite.expansion.cells;
    constexpr double runs_max = 3;  // The default of cell_timeout.
    std::vector<double> runs_s;
    runs_s.reserve(cells.size());
    for (const suite::Cell& cell : cells) {
        runs_s.push_back(cell.run_s);
    }
    const std::vector<double> budgets =
        suite::part_budgets(budgets_of(suite), suite.file.budget.seconds, suite.file.jobs, runs_s);
    const os::ToolResult configuration =
        os::run_tool({.words = {"scontrol", "show", "config"}, .log = parts + "/scontrol.log"});
    return {.squall = os::own_program(),
            .file = fs::absolute(suite.path).lexically_normal().string(),
            .folder = parts,
            .seed = suite.file.seed.value_or(experiment::fresh_seed()),
            .budgets_s = budgets,
            .whole_runs = suite.whole_runs,
            .flags = suite.flags,
            .tasks = suite::slurm_tasks(budgets.size(),
                                        configuration.code == 0 ? configuration.output : ""),
            .overrun_s = std::max(suite.file.cell_timeout_s, runs_max * std::ranges::max(runs_s)) +
                         reporting_s,
            .processes = std::ranges::count(cells, Tier::processes, &suite::Cell::tier) > 0};
}

/// Returns false if the user interrupted the wait.
bool submit_and_wait(const PartedSuite& suite,
                     const std::string& directory,
                     std::size_t tasks,
                     const std::atomic<int>& stop_requests) {
    const std::string parts = directory + "/parts";
    const std::string log = directory + "/sbatch.log";
    const std::string errors = directory + "/sbatch-errors.log";
    try {
        // Only standard output has the job's id, so the errors go to a file of their own.
        const os::ToolResult result =
            os::run_tool({.words = {"sh",
                                    "-c",
                                    R"(exec "$@" 2>"$0")",
                                    errors,
                                    "sbatch",
                                    "--parsable",
                                    "--wait",
                                    fmt::format("--array=1-{}%{}", tasks, suite.file.jobs),
                                    "--job-name=squall-" + suite.file.name,
                                    "--output=" + parts + "/%a.log",
                                    parts + "/job.sh"},
                          .log = log,
                          .limit = std::chrono::hours(24 * 14),
                          .stop_requests = &stop_requests});
        if (suite::slurm_job_in(result.output).empty()) {
            throw Failure(fmt::format("sbatch ended with exit code {}: {}",
                                      result.code,
                                      (os::content_of(errors) + result.output).substr(0, 500)));
        }
    } catch (const os::Interrupted&) {
        const std::string job = suite::slurm_job_in(os::content_of(log));
        const bool cancelled =
            !job.empty() &&
            os::run_tool({.words = {"scancel", job}, .log = directory + "/scancel.log"}).code == 0;
        remark("squall: interrupted; {}\n",
               cancelled ? "job " + job + " is cancelled"
                         : "no job could be cancelled, so check squeue");
        return false;
    }
    return true;
}

}  // namespace

int merge_parts(const PartedSuite& suite, const std::vector<std::string>& folders) {
    return merge_into(new_directory(suite), suite, folders);
}

int run_on_slurm(const PartedSuite& suite) {
    if (suite.file.budget.until_minute) {
        throw UsageError(
            "--executor slurm: queued jobs cannot end at a time of day; give the suite a length, "
            "such as --budget 8h");
    }
    const std::atomic<int>& stop_requests = watch_stop_signals();
    const std::string directory = new_directory(suite);
    const std::string parts = directory + "/parts";
    fs::create_directories(parts);
    store::copy_store(suite.store_path, parts + "/known.db");
    const std::size_t cells = suite.expansion.cells.size();
    const suite::SlurmOrder order = order_for(suite, parts);
    experiment::write_file(parts + "/job.sh", suite::slurm_script(order));
    remark("squall: {} cells become a Slurm job array of {} tasks, {} at once, in {}\n",
           cells,
           order.tasks,
           suite.file.jobs,
           directory);
    if (!submit_and_wait(suite, directory, order.tasks, stop_requests)) {
        return exit_void;
    }
    std::vector<std::string> folders;
    for (std::size_t part = 1; part <= order.budgets_s.size(); ++part) {
        std::string folder = fmt::format("{}/{}", parts, part);
        std::error_code ignored;
        if (fs::exists(folder + "/suites.db", ignored)) {
            folders.push_back(std::move(folder));
        }
    }
    if (folders.empty()) {
        throw Failure(parts + ": no job left a result; see the logs in there");
    }
    const int code = merge_into(directory, suite, folders);
    std::error_code ignored;
    for (const std::string& folder : folders) {
        fs::remove_all(folder, ignored);  // All of it is in the suite's directory and in the store.
    }
    fs::remove(parts + "/known.db", ignored);
    return code;
}

}  // namespace squall::harness::cli
