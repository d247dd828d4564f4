#include "harness/jobs/campaign/failed_run.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/search/shrink/size.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "history/text_input.hpp"

namespace squall::harness::campaign {
namespace {

std::string require_file(const std::string& directory,
                         const std::string& name,
                         const std::string& otherwise) {
    std::error_code ignored;
    if (!std::filesystem::exists(directory + "/" + name, ignored)) {
        throw UsageError(fmt::format("{}: contains no {}; {}", directory, name, otherwise));
    }
    return directory + "/" + name;
}

/// `name_cause` puts the reason of a broken rule first, but its consequences are earlier checks.
std::string check_to_preserve(const Results& results) {
    for (const checker::Check& check : results.checks) {
        if (check.verdict == checker::Verdict::invalid && check.detector == "messages" &&
            !results.reasons.empty() && results.reasons.front().starts_with(check.name + ": ")) {
            return check.name;
        }
    }
    return shrink::failing_check(results);
}

}  // namespace

std::optional<FailedRun> failed_run(const std::string& directory,
                                    const Results& results,
                                    const Plan& realised,
                                    const std::vector<history::Event>& events,
                                    const std::string& check) {
    FailedRun run;
    run.directory = directory;
    run.command = results.command;
    run.node_binary = results.node_binary;
    run.check = check.empty() ? check_to_preserve(results) : check;
    if (run.check.empty()) {
        return std::nullopt;
    }
    if (!shrink::fails(results, run.check)) {
        std::vector<std::string> failed;
        for (const checker::Check& each : results.checks) {
            if (each.verdict == checker::Verdict::invalid) {
                failed.push_back(each.name);
            }
        }
        throw UsageError(
            fmt::format("--check: {} did not fail in this run; these checks failed: {}",
                        history::printable(check),
                        failed.empty() ? "nothing" : fmt::format("{}", fmt::join(failed, ", "))));
    }
    run.observed.plan = results.plan;
    // Retries are among the realised faults, and may lie beyond the planned time limit.
    run.observed.plan.retry_faults = false;
    run.observed.plan.min_ok = 0;
    run.observed.plan.faults_wait = false;
    run.observed.plan.operations_wait = false;
    run.observed.plan.time_limit = std::max(results.plan.time_limit, realised.time_limit);
    run.observed.operations = shrink::operations_of(events, results.plan);
    run.observed.involved =
        shrink::involved_in(results, run.check, events, run.observed.operations);
    run.observed.served = shrink::served_since(events);
    run.observed.faults = realised.faults;
    run.observed.violation = shrink::violation_time(results, run.check, events);
    run.size = shrink::size_of(realised, run.observed.operations.size());
    return run;
}

std::optional<FailedRun> read_failed_run(const std::string& directory,
                                         const std::string& check,
                                         const std::vector<std::string>& ignored) {
    const std::string plan_path =
        require_file(directory, "plan.json", "name the directory of a run, such as runs/latest");
    const Plan plan = experiment::read_plan(plan_path);
    const std::string results_path = require_file(
        directory, "results.json", "the run did not finish, so there is no failure to shrink");
    Results results = experiment::read_results(results_path, plan);
    ignore_checks(ignored, results.checks);
    request::check_plan(plan_path,
                        plan,
                        results.command == "sim" ? Tier::simulation : Tier::processes,
                        experiment::this_machine());
    const Plan realised = experiment::read_plan(
        require_file(directory,
                     "realised.json",
                     "this file records the faults that were injected, and shrinking needs it"));
    const std::vector<history::Event> events = experiment::read_history(
        require_file(directory, "history.jsonl", "shrinking needs the history of the run"));
    return failed_run(directory, results, realised, events, check);
}

}  // namespace squall::harness::campaign
