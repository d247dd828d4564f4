// A pair of network devices, such that each receives what the other one sends.
#pragma once

namespace squall::harness::process {

/// Puts `near` into the network namespace of the calling thread and `far` into another one, given
/// by its descriptor. They go with either namespace. Returns 0, or an errno.
[[nodiscard]] int make_cable(const char* near, const char* far, int far_namespace);

}  // namespace squall::harness::process
