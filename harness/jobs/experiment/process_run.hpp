// One run on real processes, from its plan to the files in its directory.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/process/run_processes.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::experiment {

/// run_on_processes sets `run_directory` and `on_messages`. An empty `node_binary` means the one
/// that was built with squall.
using ProcessRunOptions = process::ProcessOptions;

struct ProcessRun {
    RunRecord record;
    Results results;
    std::vector<NodeMessage> messages;  ///< Between nodes, where Squall carries and can read them.
    std::optional<NodeTraces> traces;   ///< Of a run that failed.
};

/// The command of a node; `node_binary` as above.
[[nodiscard]] std::vector<std::string> node_command(const Plan& plan,
                                                    const std::string& node_binary);

/// Writes plan.json and what the run leaves into the directory, which exists, and judges it. The
/// caller lives under a reaper. Throws Failure when nothing could be started.
[[nodiscard]] ProcessRun run_on_processes(const Plan& plan,
                                          const std::string& directory,
                                          const ProcessRunOptions& options);

/// realised.json, results and reports. Throws Failure.
void write_process_run(const std::string& directory, const ProcessRun& run);

}  // namespace squall::harness::experiment
