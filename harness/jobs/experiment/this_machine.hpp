// The I/O behind a plan: finds programs and definitions, asks hosts, and probes this machine.
#pragma once

#include <cstdint>

#include "harness/jobs/request/request.hpp"
#include "harness/systems/machine.hpp"

namespace squall::harness::experiment {

/// It asks each host only once.
[[nodiscard]] const systems::Machine& this_machine();

/// Returns the request's seed, or a random one that is short enough to be typed again.
[[nodiscard]] std::uint64_t fresh_seed(const request::Request& request = {});

}  // namespace squall::harness::experiment
