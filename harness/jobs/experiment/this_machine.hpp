// The I/O behind a plan: finds programs and definitions, asks hosts, and probes this machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/jobs/request/request.hpp"
#include "harness/systems/machine.hpp"

namespace squall::harness::experiment {

/// It asks each host only once.
[[nodiscard]] const systems::Machine& this_machine();

/// Returns the names of the hosts that come with Squall, such as etcd-raft.
[[nodiscard]] std::vector<std::string> shipped_hosts();

/// Returns the script that builds a shipped host, or an empty string for any other name.
[[nodiscard]] std::string host_build_script(const std::string& name);

/// Returns the request's seed, or a random one that is short enough to be typed again.
[[nodiscard]] std::uint64_t fresh_seed(const request::Request& request = {});

}  // namespace squall::harness::experiment
