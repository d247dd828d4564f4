#include "harness/jobs/experiment/process_run.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <utility>

#include "harness/drivers/process/run_processes.hpp"
#include "harness/drivers/process/user_checker.hpp"
#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/guessed_mapping.hpp"
#include "harness/jobs/experiment/inspection.hpp"
#include "harness/jobs/experiment/partial_run.hpp"
#include "harness/jobs/experiment/program_model.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/support/remark.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/report/story_messages.hpp"

namespace squall::harness::experiment {
namespace {

/// Judging a run takes most: the history, its operations, the traces of the nodes. Measured on runs
/// of raft-node without faults.
constexpr double bytes_per_operation = 1500;

/// What Linux could give to a new process without swapping; 0: unknown.
double available_bytes() {
    std::ifstream file("/proc/meminfo");
    for (std::string name, rest; file >> name && std::getline(file, rest);) {
        if (name == "MemAvailable:") {
            constexpr double unit = 1024;
            return unit * std::strtod(rest.c_str(), nullptr);
        }
    }
    return 0;
}

/// No refusal: the rate may never be reached.
void warn_of_too_little_memory(const Plan& plan) {
    constexpr double gigabyte = 1e9;
    const double operations = plan.rate * history::to_seconds(plan.time_limit);
    const double needed = bytes_per_operation * operations;
    const double available = available_bytes();
    if (available > 0 && needed > available) {
        remark(
            "squall: checking {:.0f} operations needs about {:.1f} GB of memory, but only {:.1f} "
            "GB are available; lower --rate or --time-limit, or split the run into several\n",
            operations,
            needed / gigabyte,
            available / gigabyte);
    }
}

std::string to_lines(const std::vector<NodeMessage>& messages) {
    std::string lines;
    for (const NodeMessage& message : messages) {
        lines += to_line(message, lines.empty(), true);
    }
    return lines;
}

}  // namespace

std::vector<std::string> node_command(const Plan& plan, const std::string& node_binary) {
    if (!plan.program.empty()) {
        return plan.program;
    }
    if (node_binary.empty() && !plan.emulated_node.empty() && plan.emulated_node != own_node) {
        return {plan.emulated_node};
    }
    return {node_binary.empty() ? os::beside_own_program("raft-node") : node_binary};
}

ProcessRun run_on_processes(const Plan& plan,
                            const std::string& directory,
                            const ProcessRunOptions& options) {
    write_file(directory + "/plan.json", to_json(plan));
    warn_of_too_little_memory(plan);
    ProcessRun run;
    // The violation must survive if this process is killed before its results exist.
    const auto note_finding = [&](const LiveFinding& finding) {
        if (std::error_code ignored;
            !std::filesystem::exists(directory + violation_file, ignored)) {
            std::ofstream(directory + violation_file) << finding.check.name << '\n'
                                                      << NodeNames(plan).in(finding.check.reason);
        }
        options.on_finding(finding);
    };
    ProcessRunOptions driver = options;
    driver.run_directory = directory;
    driver.node_binary = node_command(plan, options.node_binary).front();
    driver.on_messages = [&run](std::vector<NodeMessage> all) { run.messages = std::move(all); };
    driver.on_finding = options.on_finding ? note_finding : options.on_finding;
    run.record = process::run_processes(plan, driver);
    options.on_judging();
    show_mapping(run.record);
    if (const auto service = services::definition_of(plan); service && service->checker) {
        write_file(directory + "/realised.json", to_json(run.record.realised));
    }
    process::run_user_checker(directory, options.stop_requests, run.record);
    run_model_program({}, run.record);
    run.results = judge(run.record, {.version = version(), .command = "run"});
    run.results.squall = called_as();
    if (run.results.verdict == RunVerdict::invalid || run.results.verdict == RunVerdict::unknown) {
        run.traces = load_node_traces(directory, NodeNames(run.record.plan));
        name_cause(run.results, run.record.events, run.traces->records, run.messages);
        inspect_real(run.results, run.record, {run.traces->records, run.messages});
        quote_logs(run.results, run.record.events, *run.traces);
    }
    return run;
}

void write_process_run(const std::string& directory, const ProcessRun& run) {
    write_mapping(directory, run.record);
    for (const auto& [node, dump] : run.record.stacks) {
        write_file(
            process::node_directory(directory, NodeNames(run.record.plan), node) + "/stacks.txt",
            dump);
    }
    write_file(directory + "/realised.json", to_json(run.record.realised));
    NodeTraces traces =
        run.traces ? *run.traces : load_node_traces(directory, NodeNames(run.record.plan));
    // Traces tell more than the mere names of messages.
    if (run.results.verdict == RunVerdict::invalid &&
        (traces.records.empty() ||
         std::ranges::any_of(run.messages, std::not_fn(&NodeMessage::opaque)))) {
        traces.messages =
            report::messages_of_story(run.results, run.record.events, run.messages, traces.records);
        write_file(directory + "/messages.jsonl", to_lines(traces.messages));
    }
    write_reports(directory, run.results, run.record.events, traces);
    std::error_code ignored;
    std::filesystem::remove(directory + violation_file, ignored);
}

}  // namespace squall::harness::experiment
