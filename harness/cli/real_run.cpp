#include "harness/cli/real_run.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "harness/cli/progress_line.hpp"
#include "harness/cli/standard_streams.hpp"
#include "harness/cli/stop_signals.hpp"
#include "harness/drivers/process/process_cluster.hpp"
#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/jobs/suite/work/runs_folder.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/fault_counts.hpp"
#include "harness/verdict/judge/live_judge.hpp"
#include "harness/verdict/report/terminal.hpp"
#include "harness/verdict/report/words.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::cli {
namespace {

namespace fs = std::filesystem;

/// Only failed runs keep what the nodes had on disk: it is large, and logs and traces tell the
/// story.
void drop_data_of_passed_run(const std::string& directory, const Results& results) {
    if (results.verdict != RunVerdict::valid) {
        return;
    }
    std::error_code ignored;
    for (std::uint32_t node = 1; node <= results.plan.nodes; ++node) {
        fs::remove_all(process::node_directory(directory, NodeNames(results.plan), node) + "/data",
                       ignored);
    }
}

void shrink_failure(const RunOptions& options, const campaign::Trial& trial) {
    using std::chrono::minutes;
    const Results& results = trial.results();
    Duration budget = minutes(5);
    if (!options.budget.empty()) {
        budget = experiment::read_budget("--shrink-budget", options.budget);
    } else if (options.search) {
        constexpr int rounds = 5;
        budget = std::clamp<Duration>(
            rounds * std::max(results.elapsed, results.plan.time_limit), minutes(1), budget);
    }
    remark("squall: shrinking the run for up to {:.0f} s (--shrink-budget)\n",
           history::to_seconds(budget));
    const RunRecord& record = trial.record();
    campaign::Processes processes({.node_binary = options.node_binary});
    if (const auto failed =
            campaign::failed_run(results.directory, results, record.realised, record.events, "")) {
        campaign::shrink_run(processes,
                             *failed,
                             {.budget = budget,
                              .stop_requests = &watch_stop_signals(),
                              .jobs = options.search ? options.jobs : 0});
    }
}

}  // namespace

std::vector<std::string> classes_to_hit(const RunOptions& options, const Plan& plan) {
    const std::vector<std::string> words = request::fault_words(options.plan.text("faults"));
    const auto named = [&words](const std::string& word) {
        return std::ranges::count(words, word) > 0;
    };
    std::vector<std::string> required = plan.fault_classes;
    std::erase_if(required, [&](const std::string& name) {
        if (!options.search) {
            return std::ranges::count(plan.faults, name, &nemesis::PlannedFault::name) == 0;
        }
        // The prefix of a user's class is optional in --faults.
        return named("all") && name != nemesis::upgrade_fault && !named(name) &&
               !named(name.substr(name.find(':') + 1));
    });
    return required;
}

campaign::Trial conduct(const RunOptions& options,
                        const request::Planner& planner,
                        const Plan& plan,
                        const std::string& directory,
                        const std::atomic<int>& stop_requests) {
    const bool quiet = options.hunts();
    experiment::TestedSystem system;
    if (!quiet) {
        remark(
            "squall: starting {} x {}, workload {}, {} planned, seed {}\n",
            plan.nodes,
            plan.service_file.empty() ? plan.system : fs::path(plan.service_file).stem().string(),
            plan.workload,
            report::counted(count_faults(plan.faults), "fault"),
            plan.seed);
        system = experiment::find_tested_system(plan, directory);
    }
    ProgressLine line{NodeNames(plan)};
    const std::string seed = options.jobs > 1 ? fmt::format("seed {}: ", plan.seed) : "";
    const experiment::ProcessRunOptions process{
        .show_logs = options.log_stderr,
        .on_progress =
            [&](Time now, const Progress& progress) {
                if (!quiet && options.jobs == 1 && errors_are_taken()) {
                    line.show(now, progress);
                }
            },
        .on_remark =
            [&](const std::string& said) {
                if (!quiet) {
                    line.say("squall: " + seed + said);
                }
            },
        .on_judging =
            [&options] {
                if (options.seeds == 1 && !options.hunts()) {
                    only_judging_is_left();
                }
            },
        .stop_requests = &stop_requests,
        .on_finding =
            [&](const LiveFinding& finding) {
                if (!quiet) {
                    line.say(seed + to_text(finding, NodeNames(plan)));
                }
            },
        // A known violation must not end a run before a rarer one.
        .until_violation = (quiet && options.groups == nullptr) || options.until_violation ||
                           !options.until_check.empty(),
        .until_check = options.until_check};
    campaign::Trial trial = campaign::Processes({.node_binary = options.node_binary})
                                .run(plan, {.directory = directory, .process = process});
    Results& results = trial.results();
    results.plan_given = options.search || options.plan.has("plan");
    results.arguments = options.search ? std::vector<std::string>() : planner.arguments(plan.seed);
    results.node_binary = options.node_binary;
    results.directory = directory;
    results.tested = std::move(system.tested);
    if (!system.problem.empty()) {
        results.remarks.push_back(std::move(system.problem));
    }
    return trial;
}

int report_run(const RunOptions& options, campaign::Trial& trial) {
    const Results& results = trial.results();
    const std::string& directory = results.directory;
    if (options.seeds == 1 || results.verdict != RunVerdict::valid) {
        print_out("{}", report::terminal_summary(results, directory, options.shrink));
    }
    const int code = experiment::exit_after_writing(exit_code(results.verdict), [&] {
        trial.keep(directory);
        if (!options.keep_data) {
            drop_data_of_passed_run(directory, results);
        }
        if (options.shrink && trial.verdict() == TrialVerdict::failed &&
            watch_stop_signals() == 0) {
            shrink_failure(options, trial);
        }
    });
    if (options.out.empty()) {
        suite::work::list_run(directory);
    }
    return code;
}

campaign::Trial trial_of(experiment::FailedCalibration failed, const std::string& directory) {
    failed.run.results.directory = directory;
    failed.run.results.tested =
        experiment::find_tested_system(failed.run.record.plan, failed.directory).tested;
    return {std::move(failed.run), failed.directory, std::move(failed.scratch)};
}

}  // namespace squall::harness::cli
