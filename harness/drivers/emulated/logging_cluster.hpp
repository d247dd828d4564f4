// What the clusters of Maelstrom programs and services share. As on real processes, the log of each
// node is scanned for roles and failures, and its trace files are checked after the run.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/drivers/emulated/launch.hpp"
#include "harness/drivers/lockstep/hosted_cluster.hpp"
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

    void hear(NodeId id, const lockstep::ProgramOutput& output) override;

  private:
    void check_trace_files(RunRecord& record);

    struct TraceFile {
        std::string text;
        std::vector<Time> line_times;  ///< When each line was written.
    };

    process::ServiceLogs* logs_ = nullptr;
    std::map<NodeId, std::map<std::string, TraceFile>> trace_files_;  ///< By name.
};

}  // namespace squall::harness::emulated
