// What reports are made from beyond the results: the history itself, the traces of the nodes, and
// where somebody saw them, the messages between them.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checker/trace/trace.hpp"
#include "harness/run/log_line.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/node_names.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::report {

/// A line that a node logged about itself.
struct LogLine {
    NodeId node = 0;
    std::int64_t raw_time_ns = 0;  ///< CLOCK_MONOTONIC.
    std::string text;
    LogLevel level = LogLevel::other;
};

struct Material {
    std::span<const history::Event> events;
    /// Of all nodes, per node by incarnation and sequence. Times are raw, as the nodes wrote them.
    std::span<const checker::TraceRecord> traces;
    std::span<const LogLine> logs;  ///< Of all nodes, with raw times too.
    /// Of a simulated run; empty: nobody saw them. Times are the run's own.
    std::span<const NodeMessage> messages;
    /// Not empty: why there are no lanes of nodes, in words.
    std::string no_traces;
    NodeNames names = 0;  ///< Without: node 3 is n3.
    /// The events have every operation of their keys, and the objects began as their model does.
    bool whole = true;
};

}  // namespace squall::harness::report
