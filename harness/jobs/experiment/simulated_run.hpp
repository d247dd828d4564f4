// One simulated run, kept like one on real processes.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/lockstep/transcript.hpp"
#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

struct SimulatedRun {
    sim::Simulation simulation;
    Results results;
    std::shared_ptr<const lockstep::Transcript> transcript =
        {};  ///< Of a host, if it failed or that was asked for.
};

/// Puts the traces into the order in which files of them are read, and says what caused a failure.
/// With a transcript, it also names the lines of the tested code. `only`: the check to state.
void name_cause(SimulatedRun& run, std::string_view only = {});

/// Everything about it, into a directory that exists. Throws Failure.
void write_simulated_run(const std::string& directory, const SimulatedRun& run);

}  // namespace squall::harness::experiment
