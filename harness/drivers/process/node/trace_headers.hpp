// Reads and writes the beginnings of a real node's trace files.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>

#include "history/event.hpp"

namespace squall::harness::process {

/// Returns the node in the first line, such as `{"squall_trace":1,"node":2,"inc":1}`, of a trace.
[[nodiscard]] std::optional<history::NodeId> traced_number(const std::filesystem::path& file);

/// Returns the whole trace of an incarnation that has an empty disk and does nothing.
[[nodiscard]] std::string replacement_trace(history::NodeId number,
                                            std::uint64_t incarnation,
                                            std::chrono::nanoseconds now);

/// Adds an incarnation with an empty disk to the traces in the directory, if it has any. A restored
/// node cannot know that its earlier promises are void, but the trace checker must. Throws Failure.
void trace_replacement(const std::filesystem::path& directory);

}  // namespace squall::harness::process
