// Ends the nodes of a run, and tells crashes from orderly exits.
#pragma once

#include <map>
#include <memory>

#include "harness/drivers/process/link/wiring.hpp"
#include "harness/drivers/process/node/node_disks.hpp"
#include "harness/drivers/process/node/node_logs.hpp"
#include "harness/drivers/process/node/node_process.hpp"
#include "harness/drivers/process/process_cluster.hpp"

namespace squall::harness::process {

struct RunningNodes {
    const std::map<NodeId, std::unique_ptr<NodeProcess>>& processes;
    Wiring& wiring;
    NodeDisks& disks;
    NodeLogs& logs;
    const std::atomic<int>* stop_requests = nullptr;
};

/// Stops each node gracefully, and kills it after the timeout. Blocks, boundedly.
[[nodiscard]] ProcessCluster::Teardown end_nodes(const RunningNodes& nodes);

/// The time for a graceful restart's stop, unless the wiring gives one.
inline constexpr auto restart_grace = std::chrono::seconds(5);

/// Adds what was unusual about a node's graceful restarts.
void remark_on_restarts(NodeId node,
                        const std::string& excused_exit,
                        int overdue,
                        std::vector<std::string>& remarks);

}  // namespace squall::harness::process
