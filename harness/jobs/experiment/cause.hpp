// Says in the results of a failed run what caused the failure.
#pragma once

#include <span>
#include <string_view>

#include "checker/trace/trace.hpp"
#include "harness/run/node_message.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

/// Fills `results.cause` and `results.clues`, and puts the reason of its check first. `traces`: per
/// node in order; may be empty. `messages` may be empty, too. `only`: the check to state, if any.
void name_cause(Results& results,
                std::span<const history::Event> events,
                std::span<const checker::TraceRecord> traces,
                std::span<const NodeMessage> messages = {},
                std::string_view only = {});

/// Adds the classes of the remaining faults to the headline of a run whose shrinking was complete.
void name_necessary_faults(Results& results);

}  // namespace squall::harness::experiment
