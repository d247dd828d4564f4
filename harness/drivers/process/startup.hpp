// Starts the nodes of a run, and explains why a cluster did not become ready.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/drivers/process/teardown.hpp"

namespace squall::harness::process {

/// The handlers of the io_context update these while `start_nodes` waits.
struct StartingNodes {
    const std::set<NodeId>& away;  ///< They are not members, and stay down.
    const std::map<NodeId, Observed>& observed;
    const std::map<NodeId, std::string>& died;
};

/// Runs `io` until every member responds and, where leaders are visible, one leads. Throws Failure
/// when `bound` has passed, a node has ended, or a stop is requested.
void start_nodes(boost::asio::io_context& io,
                 const RunningNodes& nodes,
                 const StartingNodes& state,
                 Duration bound);

}  // namespace squall::harness::process
