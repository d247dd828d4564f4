// The arguments that a node refuses, and the log lines for changes of its status. Pure functions.
#pragma once

#include "raft/api/node.hpp"

namespace squall::raft::api {

/// Throws std::invalid_argument, with the field and a remedy, unless a node can run on `parts`.
void check_node_parts(const NodeParts& parts);

/// The part of that which concerns the core.
void check_core_config(const CoreConfig& core);

/// Logs the differences that an operator would want to know of.
void log_changes(const Logger& logger, const NodeStatus& before, const NodeStatus& after);

}  // namespace squall::raft::api
