#include "harness/jobs/experiment/partial_run.hpp"

#include <algorithm>
#include <filesystem>

#include "checker/catalogue.hpp"
#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/run/trace_setup.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::experiment {

Results judge_safety(const RunRecord& record, const checker::Budget& budget) {
    using checker::Verdict;
    Results results = judge(record, {.budget = budget, .version = version()});
    results.squall = called_as();
    for (checker::Check& check : results.checks) {
        if (check.verdict == Verdict::invalid &&
            (checker::is_of_service(check.name) || check.name == "mutual-exclusion")) {
            check.verdict = Verdict::unknown;
            std::ranges::stable_partition(results.reasons, [&check](const std::string& reason) {
                return reason != check.name + ": " + check.reason;
            });
        }
    }
    if (checker::worst(results.checks) != Verdict::invalid) {
        results.verdict = record.void_reason.empty() ? RunVerdict::unknown : RunVerdict::void_run;
    }
    return results;
}

Results judge_remains(const std::string& directory,
                      const Plan& plan,
                      const std::vector<history::Event>& events,
                      const NodeTraces& traces,
                      const checker::Budget& budget) {
    RunRecord record;
    record.plan = plan;
    record.realised = plan;
    record.events = events;
    if (std::error_code ignored; std::filesystem::exists(directory + "/audit.jsonl", ignored)) {
        record.audit_events = read_history(directory + "/audit.jsonl");
    }
    record.elapsed = events.empty() ? Duration{} : events.back().time;
    record.void_reason = "the run did not finish, so there is no results.json";
    checker::TraceChecker checker;
    set_up_for(plan, checker);
    for (const checker::TraceRecord& trace : traces.records) {
        checker.add(trace);
    }
    if (!traces.records.empty()) {
        record.trace_checks = checker.results();
    }
    Results results = judge_safety(record, budget);
    // The history does not show crashes or breaches of the protocol.
    constexpr std::size_t noted_bytes_max = 10'000;
    const std::string noted = os::part_of(directory + violation_file, 0, noted_bytes_max);
    const std::string name = noted.substr(0, noted.find('\n'));
    if (results.verdict != RunVerdict::invalid && name != noted && name != "mutual-exclusion") {
        std::erase_if(results.checks, [&name](const auto& check) { return check.name == name; });
        results.checks.push_back({.name = name,
                                  .detector = "live",
                                  .verdict = checker::Verdict::invalid,
                                  .reason = noted.substr(name.size() + 1)});
        results.reasons.insert(results.reasons.begin(), name + ": " + results.checks.back().reason);
        results.verdict = RunVerdict::invalid;
    }
    return results;
}

bool recover_violation(const std::string& directory) {
    // The run may have been killed for its size, which must not happen to the caller.
    constexpr std::uintmax_t history_bytes_max = std::uintmax_t{256} << 20U;
    std::error_code missing;
    const std::uintmax_t bytes = std::filesystem::file_size(directory + "/history.jsonl", missing);
    if (missing || bytes == 0) {
        return false;
    }
    // NOLINTNEXTLINE(clang-analyzer-deadcode.DeadStores): it is the result after an exception.
    bool violated = std::filesystem::exists(directory + violation_file, missing);
    try {
        const Plan plan = read_plan(directory + "/plan.json");
        const bool fits = bytes <= history_bytes_max;
        const auto events =
            fits ? read_history(directory + "/history.jsonl") : std::vector<history::Event>();
        const NodeTraces traces =
            fits ? load_node_traces(directory, NodeNames(plan)) : NodeTraces();
        Results results = std::filesystem::exists(directory + "/results.json")
                              ? read_results(directory + "/results.json", plan)
                              : judge_remains(directory, plan, events, traces, partial_run_budget);
        violated = results.verdict == RunVerdict::invalid;
        if (!fits) {
            remark("squall: {}: is too large to check here; use `squall report`\n", directory);
        } else if (violated) {
            results.directory = directory;
            results.plan_given = true;
            name_cause(results, events, traces.records, traces.messages);
            write_reports(directory, results, events, traces);
        }
    } catch (const std::exception& problem) {
        remark("squall: cannot report an unfinished run: {}\n", problem.what());
    }
    return violated;
}

}  // namespace squall::harness::experiment
