// Runs a plan in virtual time: the same core, server, storage, Run, workloads, faults and checkers
// as on real processes; only clock, network and disk are simulated. Single-threaded and
// deterministic: equal plans give byte-identical histories.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checker/trace/trace.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"

namespace squall::harness::sim {

class Application;

struct SimulationOptions {
    /// And the messages. A run is the same without them.
    bool keep_traces = false;
    /// Nodes do not check themselves, for what the other detectors find alone (SQUALL_ZOO only).
    bool assertions_off = false;
    /// More virtual events than this end the run as void: something spins.
    std::uint64_t events_max = 500'000'000;
    /// If not null, the nodes replicate this instead of the key-value store. It outlives the run.
    Application* application = nullptr;
    bool keep_messages = true;  ///< If traces are kept.
    /// If set, it is polled with the record so far before each event. True ends the run as after a
    /// violation, and may be returned only once. To abandon the run, it throws Failure.
    std::function<bool(RunRecord&)> ends_early = {};
};

struct Simulation {
    RunRecord record;
    std::vector<checker::TraceRecord> traces;  ///< When kept.
    std::vector<NodeMessage> messages;         ///< When kept: the latest `messages_max`.
    std::uint64_t steps = 0;                   ///< Virtual events handled.
    std::uint64_t core_steps = 0;              ///< Batches of input that the Raft cores handled.
    std::uint64_t messages_sent = 0;           ///< That nodes sent one another.
    std::uint64_t payload_bytes = 0;           ///< Of the commands and snapshot chunks in them.
    std::uint64_t syncs = 0;                   ///< Of all nodes.
    std::uint64_t digest = 0;                  ///< Of a host's output.
    /// Further files of the run's directory, by their relative paths.
    std::map<std::string, std::string> files;
};

[[nodiscard]] Simulation simulate(const Plan& plan, const SimulationOptions& options = {});

class MessageLog;
class TraceFeed;
class VirtualWorld;
using MakeWorld = std::function<std::unique_ptr<VirtualWorld>(TraceFeed&, MessageLog&)>;

/// The same with the nodes of another Raft.
[[nodiscard]] Simulation simulate(const Plan& plan,
                                  const SimulationOptions& options,
                                  const MakeWorld& make_world);

}  // namespace squall::harness::sim
