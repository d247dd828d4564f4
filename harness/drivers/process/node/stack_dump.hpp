// Asks a real node for the stacks of all its threads, where its runtime offers that.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/drivers/process/node/node_process.hpp"

namespace squall::harness::process {

/// Python prints its stacks only if it was started with this variable.
inline constexpr const char* python_stacks_variable = "PYTHONFAULTHANDLER";

/// Tells a running Go, Python or Java process to print its stacks and to end. Returns the size of
/// its log before that, or nothing for any other node, which is left alone.
[[nodiscard]] std::optional<std::uintmax_t> ask_for_stacks(NodeProcess& process);

/// Returns what the process has printed since its log had that size, and removes it from the log.
/// Blocks, boundedly.
[[nodiscard]] std::string collect_stacks(NodeProcess& process, std::uintmax_t size);

}  // namespace squall::harness::process
