// Asks a real node for the stacks of all its threads, where its runtime offers that.
#pragma once

#include <string>

#include "harness/drivers/process/node/node_process.hpp"

namespace squall::harness::process {

/// Python prints its stacks only if it was started with this variable.
inline constexpr const char* python_stacks_variable = "PYTHONFAULTHANDLER";

/// Ends a running Go, Python or Java process, and returns what it printed then, which is removed
/// from its log. Returns nothing for any other node, and leaves it alone. Blocks, boundedly.
[[nodiscard]] std::string end_with_stacks(NodeProcess& process);

}  // namespace squall::harness::process
