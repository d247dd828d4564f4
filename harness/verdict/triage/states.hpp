// The state in which a property was violated, read off the history, the traces of the nodes and
// their messages: who answered in which role and whom it had asked, what was committed by then,
// whose log was where. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "checker/trace/trace.hpp"
#include "harness/run/node_message.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::triage {

/// What the nodes told of themselves, and what they were seen to say.
struct NodesSaid {
    std::span<const checker::TraceRecord> records;  ///< Per node by incarnation and sequence.
    std::span<const NodeMessage> messages;          ///< Of a simulated run.
};

struct Cause {
    std::string property;  ///< The violated one, or one that explains it.
    std::string state;     ///< In words; empty when nothing is known.
    /// Who did it, or whom it concerns; 0: nobody in particular.
    history::NodeId node = 0;
    std::optional<std::string> account{};  ///< See Evidence.
};

/// `violation`: of the results, the nearest to the cause.
[[nodiscard]] Cause cause_of(const Results& results,
                             const checker::Check& violation,
                             std::span<const history::Event> events,
                             const NodesSaid& nodes);

/// Returns null unless the check is violated.
[[nodiscard]] const checker::Check* violated_check(const Results& results, std::string_view name);

}  // namespace squall::harness::triage
