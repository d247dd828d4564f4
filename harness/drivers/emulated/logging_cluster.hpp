// What the clusters of Maelstrom programs and services share. As on real processes, the log of each
// node is scanned for roles and failures, its trace files are checked after the run, and a restart
// asks it to stop.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/emulated/launch.hpp"
#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/drivers/process/link/wiring.hpp"
#include "harness/drivers/process/node/node_versions.hpp"
#include "harness/drivers/process/service/service_logs.hpp"

namespace squall::harness::emulated {

class LoggingCluster : public lockstep::HostedCluster {
  public:
    using HostedCluster::HostedCluster;

    void conclude(RunRecord& record, std::span<const NodeId> without) override;

  protected:
    /// Call it once, from the constructor. `logs` must outlive all events.
    void scan_logs_with(process::ServiceLogs& logs);

    /// Begins the node's next life with this program.
    void launch(lockstep::HostedNode& node, Launch program);

    /// Handles events while `why` returns what is still missing, and throws that as a Failure at
    /// the deadline. A crash or a limit ends the wait with its finding.
    void await(Time deadline, const std::function<std::string()>& why);

    /// The node is no member any more, and loses its disk.
    void take_away(NodeId id);
    void bring_back(NodeId id);

    /// Gives a node from `empty_` the disk for its next start.
    virtual void prepare(lockstep::HostedNode& node) = 0;

    /// These are as in process::Wiring.
    [[nodiscard]] virtual process::Wiring::Stop stop_method() { return {}; }

    [[nodiscard]] virtual bool any_exit_code() const { return false; }

    virtual void run_stop_hook(NodeId /*id*/) {}

    void hear(NodeId id, const lockstep::ProgramOutput& output) override;
    void node_ended(NodeId id) override;
    void exited(Member& owner, lockstep::CaughtPanic&& end) override;
    bool begin_own_fault(FaultId id, const nemesis::Fault& fault) override;
    bool heal_own_fault(FaultId id, const nemesis::Action& action) override;

    process::NodeVersions versions_{plan_};
    std::set<NodeId> away_;   ///< They must not start.
    std::set<NodeId> empty_;  ///< They start next with an empty disk.

  private:
    /// It holds its nodes down until it is healed and all of them have ended.
    struct Restart {
        std::vector<NodeId> nodes;
        std::map<std::string, std::int64_t> effect;
        std::set<NodeId> awaited{};
        std::vector<Time> stopped_at{};
        bool healed = false;
    };

    void start_node(NodeId id) final;
    void ask_to_stop(Member& owner);
    void end_restarts();
    void check_trace_files(RunRecord& record);

    struct TraceFile {
        std::string text;
        std::vector<Time> line_times;  ///< When each line was written.
    };

    void restored(NodeId id) override;

    process::ServiceLogs* logs_ = nullptr;
    std::map<NodeId, std::map<std::string, TraceFile>> trace_files_;  ///< By name.
    std::map<FaultId, Restart> restarts_;
    std::set<NodeId> stopping_;
    std::map<NodeId, std::string> excused_exits_;
    std::map<NodeId, int> stops_overdue_;
    bool crashed_ = false;
};

}  // namespace squall::harness::emulated
