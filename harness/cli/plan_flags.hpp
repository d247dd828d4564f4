// The flags that describe a system and its workload, for every command that starts one.
#pragma once

#include "harness/experiment/make_plan.hpp"
#include "harness/tier.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace squall::harness::cli {

/// How the user's program or service runs.
void add_system_options(CLI::App& command, experiment::PlanOptions& options);

/// The above and the workload, for a suite, whose file has the defaults.
void add_suite_overrides(CLI::App& command, experiment::PlanOptions& options);

/// The system, the workload, the timing of faults, and --like, which is returned.
CLI::Option* add_description_options(CLI::App& command, experiment::PlanOptions& options);

/// All flags of a plan.
void add_plan_options(CLI::App& command, experiment::PlanOptions& options, Tier tier);

}  // namespace squall::harness::cli
