// What is said of a system whose program is the user's own, and how it becomes part of a plan.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/systems/system.hpp"

namespace squall::harness::experiment {

struct ProgramOptions {
    std::string program;
    std::vector<std::string> arguments;  ///< After `--`.
    double latency_ms = 0;
    double election_timeout_s = 0;  ///< 0: not given.
    std::optional<double> operation_timeout_s;
    std::optional<double> init_timeout_s;
    std::string availability;  ///< "total" or a fraction; empty: not given.
    std::string leader_pattern;
    std::string version_command;
    std::vector<std::string> remarks;  ///< On flags that do nothing here, a line each.
};

/// What all timings of faults go by. Nodes of the user's own have timings of their own.
[[nodiscard]] NodeTiming timing_for(Duration election_timeout);

/// Puts them into the plan. Throws UsageError when the system does not take them, or needs one that
/// is not given. A plan that has a program keeps it, and every field without an option.
void apply_program_options(const ProgramOptions& options,
                           const systems::System& system,
                           Plan& plan);

/// The same for a service, whose description in `file` says what is not given here. Throws
/// UsageError for what only the description can say.
void apply_service_options(const ProgramOptions& options, const std::string& file, Plan& plan);

/// Applies --upgrade-from and --rollback to a plan that has its system. Throws UsageError.
void apply_upgrade(const std::string& command, const std::string& rollback, Plan& plan);

/// Takes `clock` from the fault classes of a program whose clocks cannot be ruled, and says so.
void leave_out_clocks_out_of_reach(Plan& plan);

/// "12", or "2n" for twice the number of nodes. Throws UsageError.
[[nodiscard]] std::uint32_t read_concurrency(const std::string& text, std::uint32_t nodes);

}  // namespace squall::harness::experiment
