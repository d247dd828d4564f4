// Flags for systems whose program is the user's: those that Maelstrom's users know, and hints.
#pragma once

#include "harness/experiment/make_plan.hpp"
#include "harness/experiment/program.hpp"

namespace CLI {
class App;
}

namespace squall::harness::cli {

/// The program and its arguments, and Maelstrom's flags that have no effect.
void add_program_options(CLI::App& command, experiment::ProgramOptions& options);

/// Timeouts, latency, leader pattern and version command.
void add_program_hints(CLI::App& command, experiment::ProgramOptions& options);

/// The flags of `squall sim` about a host.
void add_host_options(CLI::App& command, experiment::PlanOptions& plan);

}  // namespace squall::harness::cli
