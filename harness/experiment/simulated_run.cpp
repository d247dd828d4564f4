#include "harness/experiment/simulated_run.hpp"

#include <filesystem>

#include "harness/experiment/cause.hpp"
#include "harness/experiment/run_directory.hpp"
#include "harness/sim/trace_files.hpp"
#include "history/jsonl.hpp"

namespace squall::harness::experiment {

void name_cause(SimulatedRun& run) {
    sim::sort_traces(run.simulation.traces);
    name_cause(
        run.results, run.simulation.record.events, run.simulation.traces, run.simulation.messages);
}

void write_simulated_run(const std::string& directory, const SimulatedRun& run) {
    const RunRecord& record = run.simulation.record;
    write_file(directory + "/plan.json", to_json(record.plan));
    write_file(directory + "/realised.json", to_json(record.realised));
    const auto write_history = [&](const char* name, const std::vector<history::Event>& events) {
        std::string lines = history::header_line() + "\n";
        for (const history::Event& event : events) {
            lines += history::to_line(event);
            lines += '\n';
        }
        write_file(directory + name, lines);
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
    constexpr std::size_t usual_line_bytes = 160;
    std::string messages;
    messages.reserve(run.simulation.messages.size() * usual_line_bytes);
    for (const NodeMessage& message : run.simulation.messages) {
        messages += to_line(message, messages.empty());
    }
    write_file(directory + "/messages.jsonl", messages);
    write_reports(directory,
                  run.results,
                  {.events = record.events,
                   .traces = run.simulation.traces,
                   .logs = {},
                   .messages = run.simulation.messages,
                   .no_traces = "",
                   .names = NodeNames(run.results.plan)});
}

}  // namespace squall::harness::experiment
