// One run on real processes, from its plan to the files in its directory.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/run/deadlines.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::experiment {

struct ProcessRunOptions {
    std::string node_binary = {};  ///< Empty: the one that was built with squall.
    bool show_logs = false;
    std::function<void(Time, const Progress&)> on_progress = {};
    /// What the user should know at once.
    std::function<void(const std::string&)> on_remark = [](const std::string&) {};
    /// The nodes are gone, the judging begins.
    std::function<void()> on_judging = [] {};
    const std::atomic<int>* stop_requests = nullptr;
    Deadlines deadlines = {};
    /// Called with what is certainly wrong as soon as that is known, mostly within a second.
    std::function<void(const LiveFinding&)> on_finding = {};
    /// The run ends a second after the first violation that was found while it went on. Its results
    /// have that violation, and nothing that only a complete run can show.
    bool until_violation = false;
    /// Only a violation of the check of this name ends it; empty: any.
    std::string until_check = {};
    std::map<std::string, std::string> environment = {};  ///< Added to that of each node.
};

struct ProcessRun {
    RunRecord record;
    Results results;
    std::vector<NodeMessage> messages;  ///< Between nodes, where Squall carries and can read them.
    std::optional<NodeTraces> traces;   ///< Of a run that failed.
};

/// Writes plan.json and what the run leaves into the directory, which exists, and judges it. The
/// caller lives under a reaper. Throws Failure when nothing could be started.
/// The command of a node; `node_binary` as above.
[[nodiscard]] std::vector<std::string> node_command(const Plan& plan,
                                                    const std::string& node_binary);

[[nodiscard]] ProcessRun run_on_processes(const Plan& plan,
                                          const std::string& directory,
                                          const ProcessRunOptions& options);

/// realised.json, results and reports. Throws Failure.
void write_process_run(const std::string& directory, const ProcessRun& run);

}  // namespace squall::harness::experiment
