#include "harness/jobs/experiment/simulated_run.hpp"

#include <filesystem>
#include <sstream>

#include "harness/drivers/sim/trace_files.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/guessed_mapping.hpp"
#include "harness/jobs/experiment/inspection.hpp"
#include "harness/jobs/experiment/node_log.hpp"
#include "harness/jobs/experiment/output_file.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/report/own_words.hpp"
#include "history/jsonl.hpp"

namespace squall::harness::experiment {

namespace {

/// As write_file, in pieces that stay in the processor's cache.
template <typename Items, typename ToLine>
void write_lines(const std::string& path,
                 std::string piece,
                 const Items& items,
                 const ToLine& line_of) {
    constexpr std::size_t piece_bytes = std::size_t{256} << 10U;
    try {
        OutputFile file(path);
        for (const auto& item : items) {
            piece += line_of(item);
            if (piece.size() >= piece_bytes) {
                file.stream() << piece;
                piece.clear();
            }
        }
        file.stream() << piece;
        file.commit();
    } catch (const UsageError& error) {
        throw Failure(error.what());
    }
}

std::vector<report::LogLine> simulated_logs(const SimulatedRun& run) {
    std::vector<report::LogLine> lines;
    for (NodeId node = 1; node <= run.results.plan.nodes; ++node) {
        const auto file = run.simulation.files.find("nodes/" + std::to_string(node) + "/log");
        if (file != run.simulation.files.end()) {
            std::istringstream log(file->second);
            std::istringstream no_times;
            read_node_log(log, no_times, node, lines);
        }
    }
    return lines;
}

report::Material simulated_material(const SimulatedRun& run,
                                    std::span<const report::LogLine> logs) {
    return {.events = run.simulation.record.events,
            .traces = run.simulation.traces,
            .logs = logs,
            .messages = run.simulation.messages,
            .no_traces = "",
            .names = NodeNames(run.results.plan)};
}

}  // namespace

void name_cause(SimulatedRun& run, std::string_view only) {
    sim::sort_traces(run.simulation.traces);
    const sim::Simulation& seen = run.simulation;
    run.results.cause.reset();
    name_cause(run.results, seen.record.events, seen.traces, seen.messages, only);
    if (run.transcript) {
        inspect_simulated(
            run.results, seen.record.events, {seen.traces, seen.messages}, *run.transcript);
    }
    if (run.results.verdict != RunVerdict::valid) {
        const std::vector<report::LogLine> logs = simulated_logs(run);
        run.results.log_excerpts =
            report::select_log_excerpts(run.results, simulated_material(run, logs));
    }
}

void write_simulated_run(const std::string& directory, const SimulatedRun& run) {
    const RunRecord& record = run.simulation.record;
    write_file(directory + "/plan.json", to_json(record.plan));
    write_file(directory + "/realised.json", to_json(record.realised));
    write_mapping(directory, record);
    const auto write_history = [&](const char* name, const std::vector<history::Event>& events) {
        write_lines(directory + name,
                    history::header_line() + "\n",
                    events,
                    [](const history::Event& event) { return history::to_line(event) + '\n'; });
    };
    write_history("/history.jsonl", record.events);
    if (record.plan.audit) {
        write_history("/audit.jsonl", record.audit_events);
    }
    sim::write_trace_files(directory, run.simulation.traces);
    for (const auto& [path, content] : run.simulation.files) {
        const std::filesystem::path file = std::filesystem::path(directory) / path;
        std::error_code ignored;  // Writing the file reports the problem.
        std::filesystem::create_directories(file.parent_path(), ignored);
        write_file(file, content);
    }
    write_lines(directory + "/messages.jsonl",
                "",
                run.simulation.messages,
                [&run](const NodeMessage& message) {
                    return to_line(message, &message == run.simulation.messages.data());
                });
    const std::vector<report::LogLine> logs = simulated_logs(run);
    write_reports(directory, run.results, simulated_material(run, logs));
}

}  // namespace squall::harness::experiment
