// Selects from the stacks of a node the few lines that tell why it does not proceed. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/run/stack.hpp"

namespace squall::harness::triage {

struct Blockage {
    /// A predicate for the node, such as "is blocked at raft.go:300 while it holds a lock". It is
    /// empty unless a task has waited for a lock for `long_wait`.
    std::string summary;
    std::vector<std::string> lines;
};

[[nodiscard]] Blockage blockage_of(std::span<const Task> tasks, history::Duration long_wait);

/// Returns the innermost frames of tested code, each with its source if that is known.
[[nodiscard]] std::vector<std::string> stack_lines(const Stack& stack, std::size_t frames_max);

}  // namespace squall::harness::triage
