// Which messages between nodes are worth keeping with a failing run: those that were under way
// while it went wrong.
#pragma once

#include <span>
#include <vector>

#include "harness/run/node_message.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::report {

/// From shortly before the first operation or quoted message of the first violation to the
/// violation, or to the end of an outage. Empty if nobody knows when that was.
[[nodiscard]] std::vector<NodeMessage> messages_of_story(
    const Results& results,
    std::span<const history::Event> events,
    std::span<const NodeMessage> messages,
    std::span<const checker::TraceRecord> traces = {});

}  // namespace squall::harness::report
