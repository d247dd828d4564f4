// One simulated run, kept like one on real processes.
#pragma once

#include <string>
#include <vector>

#include "harness/judge/results.hpp"
#include "harness/plan/plan.hpp"
#include "harness/sim/simulate.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

struct SimulatedRun {
    sim::Simulation simulation;
    Results results;
};

/// Puts the traces into the order in which files of them are read, and says what caused a failure.
void name_cause(SimulatedRun& run);

/// Everything about it, into a directory that exists. Throws Failure.
void write_simulated_run(const std::string& directory, const SimulatedRun& run);

}  // namespace squall::harness::experiment
