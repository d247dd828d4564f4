// Names the lines of the tested code that belong to a failure. In the simulator, it repeats one
// node up to the step in question, and asks for stacks there (docs/reference/lockstep.md).
#pragma once

#include <map>
#include <span>
#include <string>

#include "harness/drivers/lockstep/transcript.hpp"
#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/triage/states.hpp"

namespace squall::harness::experiment {

/// Both add clues to results whose cause has been named, and nothing if they find no stacks.
void inspect_simulated(Results& results,
                       std::span<const history::Event> events,
                       const triage::NodesSaid& nodes,
                       const lockstep::Transcript& transcript);
void inspect_real(Results& results, const RunRecord& record, const triage::NodesSaid& nodes);

}  // namespace squall::harness::experiment
