// Turns the flags about a host of the lock-step protocol, and the host's offer, into a plan.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/experiment/make_plan.hpp"

namespace squall::harness::experiment {

/// Returns the names of the hosts that come with Squall, such as etcd-raft.
[[nodiscard]] std::vector<std::string> shipped_hosts();

/// Replaces the name of a shipped host by system "host" and its program, and leaves other systems
/// unchanged. Throws UsageError with the build command if that program is missing.
void resolve_shipped_host(std::string& system, ProgramOptions& program);

/// Starts the host to ask for its offer. Throws UsageError and Failure.
[[nodiscard]] HostOffer ask_host(const ProgramOptions& program);

/// Gives a new plan the host's program and defaults, and applies the flags to any hosted plan.
/// Throws UsageError.
void apply_host_options(const PlanOptions& options, Plan& plan);

/// Returns the JSON values of NAME=VALUE words, in which a string needs no quotes. Throws
/// UsageError unless `plan` has those settings.
[[nodiscard]] std::map<std::string, std::string> read_host_settings(
    const std::vector<std::string>& words, const Plan& plan);

/// Returns the swarm's plan of a seed for the host of `options`, which must have its offer.
[[nodiscard]] Plan hosted_swarm_plan(const PlanOptions& options, std::uint64_t seed);

}  // namespace squall::harness::experiment
