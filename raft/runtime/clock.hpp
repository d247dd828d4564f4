// The two clocks of a node. They differ only under a clock fault.
#pragma once

#include <chrono>
#include <ctime>
#include <sys/syscall.h>
#include <unistd.h>

#include "raft/types.hpp"

namespace squall::raft::runtime {

/// The node's monotonic clock: CLOCK_MONOTONIC, as a clock fault may bend it.
[[nodiscard]] inline Time monotonic_now() {
    return std::chrono::steady_clock::now().time_since_epoch();
}

/// The kernel's CLOCK_MONOTONIC: no clock fault reaches the system call. For trace and log, whose
/// times are compared with those of other nodes.
[[nodiscard]] inline Time true_now() {
    timespec now{};
    ::syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

}  // namespace squall::raft::runtime
