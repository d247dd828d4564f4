// The arguments that a node refuses, its warnings, and the log lines for changes of its status.
#pragma once

#include "raft/api/node.hpp"

namespace squall::raft::api {

/// Throws std::invalid_argument, with the field and a remedy, unless a node can run on `parts`.
void check_node_parts(const NodeParts& parts);

/// The part of that which concerns the core.
void check_core_config(const CoreConfig& core);

/// Warns if the store declares no threading or no identity; without a logger, on standard error.
void warn_of_incomplete_store(const Logger& logger, NodeId id, const LogStore& log);

/// Warns that the transport prevents a new disk id at a move.
void warn_of_single_disk(const Logger& logger, NodeId id);

/// Warns that a command which timed out is still retried. Without a logger, the warning goes to
/// standard error, unless the program has chosen the timeout and therefore expects it.
void warn_of_submit_timeout(const NodeParts& parts);

/// Logs the differences that an operator would want to know of.
void log_changes(const Logger& logger, const NodeStatus& before, const NodeStatus& after);

}  // namespace squall::raft::api
