// Where a run is kept: runs/<UTC time>-<system>-<workload>-<profile>-<seed>/ and runs/latest, or
// --out.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "checker/trace/trace.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/report/material.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

/// Throws UsageError when `out` exists already, Failure when it could not be made: to be asked
/// before anything is done for a run. Empty: the default, which is always new.
void require_new_directory(const std::string& out);

/// Creates a new directory and returns its path: `out`, or if that is empty one under runs/ with
/// this name. Throws UsageError when `out` exists already, Failure when it cannot be made.
[[nodiscard]] std::string make_output_directory(const std::string& name, const std::string& out);

/// The same for a run; one under runs/ is what runs/latest points at from then on.
[[nodiscard]] std::string make_run_directory(const Plan& plan, const std::string& out);

/// Points the link `latest` beside this run directory at it.
void point_latest_at(const std::string& run);

/// Returns the path with each link `latest` replaced by its target. The link moves with every run,
/// so a command that is printed for later use must not contain it.
[[nodiscard]] std::string without_latest(const std::string& directory);

/// Writes what belongs to a verdict that has been said, since the disk may be what fails. Returns
/// the exit code: `code`, or that of *void* when something cannot be written, which is said;
/// *invalid* stays.
[[nodiscard]] int exit_after_writing(int code, const std::function<void()>& write);

/// Writes the file in one step (output_file.hpp). Throws Failure.
void write_file(const std::string& path, const std::string& content);

/// What the nodes of a run traced and logged.
struct NodeTraces {
    std::vector<checker::TraceRecord> records;  ///< Per node by incarnation and sequence.
    std::vector<report::LogLine> logs;          ///< See read_node_log.
    std::vector<NodeMessage> messages;          ///< Of a simulated run.
    std::string problem;                        ///< Not empty: why there are none, or not all.
    std::vector<std::string> unreadable;        ///< Of the problems those of files that are there.
};

/// The trace and log files under nodes/ and messages.jsonl, of a damaged trace what stands before
/// the damage. Never throws: reports do without what cannot be read.
[[nodiscard]] NodeTraces load_node_traces(const std::string& directory, const NodeNames& names);

/// Fills `results.log_excerpts`, unless the run is valid or has them. Follows `name_cause`.
void quote_logs(Results& results, std::span<const history::Event> events, const NodeTraces& traces);

/// report.html, report.md and junit.xml. Each takes the place of an earlier one in one step.
void write_pages(const std::string& directory,
                 const Results& results,
                 std::span<const history::Event> events,
                 const NodeTraces& traces);

/// The same and results.json.
void write_reports(const std::string& directory,
                   const Results& results,
                   std::span<const history::Event> events,
                   const NodeTraces& traces);

/// The same, without copying traces and messages that the caller holds elsewhere.
void write_reports(const std::string& directory,
                   const Results& results,
                   const report::Material& material);

}  // namespace squall::harness::experiment
