// Runs a plan on real processes in real time. Everything that it starts is gone when it returns or
// throws, and also when the calling process dies in any way.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/run/deadlines.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/run/run.hpp"

namespace squall::harness::process {

/// For reports of runs on the loopback network.
inline constexpr const char* loopback_remark =
    "the nodes shared the loopback network, so link faults were not possible (partition, packet, "
    "ramp); --network netns gives each node a network of its own";

struct ProcessOptions {
    std::string run_directory =
        {};  ///< Exists. history.jsonl and nodes/<id>/{log,trace,data} go here.
    std::string node_binary = {};  ///< Path of raft-node.
    /// For clock faults; empty: libsquall_clock.so beside this program.
    std::string clock_shim = {};
    bool show_logs = false;  ///< Nodes' errors also go to ours; systems on standard I/O.
    /// Called about twice a second with the run's progress, and at every change of phase.
    std::function<void(Time, const Progress&)> on_progress = {};
    /// What the user should know at once; the record's remarks say it again.
    std::function<void(const std::string&)> on_remark = [](const std::string&) {};
    /// Called at the end with what nodes said to each other, where Squall carries and can read it.
    std::function<void(std::vector<NodeMessage>)> on_messages = {};
    /// Called by experiment::run_on_processes when the nodes are gone and the judging begins.
    std::function<void()> on_judging = [] {};
    /// Set from a signal handler: heal, settle, finish early.
    const std::atomic<int>* stop_requests = nullptr;
    Deadlines deadlines = {};
    /// Called with what is certainly wrong as soon as that is known, mostly within a second. Empty:
    /// the run is followed only for `until_violation`.
    std::function<void(const LiveFinding&)> on_finding = {};
    /// The run ends a second after the first violation that was found while it went on.
    bool until_violation = false;
    /// Only a violation of the check of this name ends it; empty: any.
    std::string until_check = {};
    std::map<std::string, std::string> environment = {};  ///< Added to that of each node.
};

/// The record's trace checks are over the trace files. A harness failure after the start makes the
/// record void
/// (`void_reason`) instead of throwing; one before (missing binary, no address) throws Failure.
[[nodiscard]] RunRecord run_processes(const Plan& plan, const ProcessOptions& options);

/// Why services cannot get network namespaces here, with the remedy; empty if they can. The first
/// call builds a small network in a child process.
[[nodiscard]] const std::string& obstacle_to_node_networks();

}  // namespace squall::harness::process
