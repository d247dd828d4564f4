#include "harness/jobs/suite/work/failure.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/stored_verdict.hpp"
#include "harness/jobs/suite/work/defect_labels.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/report/words.hpp"
#include "harness/verdict/triage/symptom.hpp"
#include "history/assert.hpp"

namespace squall::harness::suite::work {
namespace {

struct ReadRun {
    Results results;
    std::vector<history::Event> events;
};

ReadRun read_run(const std::string& directory, std::span<const std::string> ignored) {
    ReadRun run;
    run.results = experiment::read_results(directory + "/results.json",
                                           experiment::read_plan(directory + "/plan.json"));
    experiment::exclude_from_verdict(ignored, run.results);
    run.events = experiment::read_history(directory + "/history.jsonl");
    return run;
}

/// Returns the known defect that explains the whole run. The shrunk run does not count, because it
/// may fail the same check for another reason.
std::string known_defect_of(const std::string& directory, std::span<const std::string> ignored) {
    const Plan plan = experiment::read_plan(directory + "/plan.json");
    const std::vector<KnownDefect> defects = known_defects_of(plan.library.system, plan);
    if (defects.empty()) {
        return "";
    }
    const ReadRun run = read_run(directory, ignored);
    const experiment::NodeTraces traces = experiment::load_node_traces(directory, NodeNames(plan));
    const auto symptoms =
        labelled(triage::symptoms_of(run.results, run.events, traces.records, traces.messages),
                 defects,
                 plan);
    return symptoms.empty() || std::ranges::count(symptoms, "", &triage::Symptom::known) > 0
               ? ""
               : symptoms.front().known;
}

/// Adds the cluster size, and the other violated checks of the whole run, because shrinking
/// preserves only one.
std::string stored_evidence(const triage::Evidence& evidence,
                            const triage::Symptom& symptom,
                            std::uint32_t nodes,
                            const std::string& directory) {
    auto json = nlohmann::ordered_json::parse(triage::to_json(evidence, symptom.group));
    if (!symptom.known.empty()) {
        json["known"] = symptom.known;
    }
    json["nodes"] = nodes;
    const Results whole = experiment::read_results(directory + "/results.json",
                                                   experiment::read_plan(directory + "/plan.json"));
    for (const checker::Check& check : whole.checks) {
        if (check.verdict == checker::Verdict::invalid && check.name != evidence.property) {
            json["also"].push_back(check.name);
        }
    }
    return json.dump();
}

}  // namespace

void open_report_with_group(const std::string& directory) {
    const std::string told_by = is_shrunk(directory) ? directory + "/shrunk" : directory;
    ReadRun run = read_run(told_by, {});
    // Only a run with two symptoms has a headline that is not its group's: the more severe one.
    const auto symptoms = triage::symptoms_of(run.results, run.events, {});
    if (symptoms.size() < 2) {
        return;
    }
    const auto traces = experiment::load_node_traces(told_by, NodeNames(run.results.plan));
    run.results.directory = told_by;
    experiment::name_cause(
        run.results, run.events, traces.records, traces.messages, symptoms.front().check);
    experiment::quote_logs(run.results, run.events, traces);
    // A full disk must not cost the failure its group; the earlier reports then remain.
    static_cast<void>(experiment::exit_after_writing(
        0, [&] { experiment::write_pages(told_by, run.results, run.events, traces); }));
}

store::NewFailure failure_of(const std::string& directory, std::span<const std::string> ignored) {
    std::string told_by = is_shrunk(directory) ? directory + "/shrunk" : directory;
    ReadRun run = read_run(told_by, ignored);
    // Shrinking may have preserved only an ignored check.
    if (told_by != directory && !ignored.empty() && run.results.verdict != RunVerdict::invalid) {
        told_by = directory;
        run = read_run(directory, ignored);
    }
    const experiment::NodeTraces traces =
        experiment::load_node_traces(told_by, NodeNames(run.results.plan));
    triage::Evidence evidence =
        triage::evidence_of(run.results, run.events, traces.records, traces.messages);
    if (told_by != directory && !traces.messages.empty()) {
        const ReadRun whole = read_run(directory, ignored);
        const experiment::NodeTraces said =
            experiment::load_node_traces(directory, NodeNames(whole.results.plan));
        evidence = triage::with_whole_run(
            std::move(evidence),
            triage::evidence_of(whole.results, whole.events, said.records, said.messages));
    }
    store::NewFailure failure;
    failure.signature = triage::signature(evidence);
    failure.check = evidence.property;
    failure.reason = run.results.reasons.empty() ? "" : run.results.reasons.front();
    const auto symptoms =
        triage::symptoms_of(run.results, run.events, traces.records, traces.messages);
    if (symptoms.size() > 1) {
        const checker::Check* check = run.results.find_check(symptoms.front().check);
        SQUALL_ASSERT(check != nullptr);
        failure.reason = check->name + ": " + check->reason;
    }
    triage::Symptom symptom = symptoms.empty() ? triage::Symptom() : symptoms.front();
    symptom.known = known_defect_of(directory, ignored);
    failure.evidence = stored_evidence(evidence, symptom, run.results.plan.nodes, directory);
    failure.faults = triage::words_of_faults(evidence);
    failure.command = fmt::format("{} {} --plan {}",
                                  as_shell_word(experiment::called_as()),
                                  run.results.command,
                                  as_shell_word(told_by + "/plan.json"));
    failure.command += as_shell_words(report::replay_flags(run.results));
    constexpr double simulated_seconds_per_second = 500;
    failure.cost_s = run.results.command == "sim"
                         ? history::to_seconds(run.results.elapsed) / simulated_seconds_per_second
                         : history::to_seconds(run.results.elapsed);
    failure.seed = run.results.plan.seed;
    failure.shrunk = told_by != directory;
    return failure;
}

bool is_shrunk(const std::string& directory) {
    std::error_code ignored;
    return std::filesystem::exists(directory + "/shrunk/results.json", ignored);
}

void say_not_shrunk(store::NewFailure& failure, const std::string& why) {
    const std::string faults = failure.faults.substr(0, failure.faults.find(" ("));
    failure.faults = fmt::format("{} (the run is not shrunk: {})", faults, why);
}

}  // namespace squall::harness::suite::work
