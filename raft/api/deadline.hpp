// Turns a caller's timeout into a point in time without overflowing the clock.
#pragma once

#include <algorithm>
#include <chrono>

namespace squall::raft::api {

/// A negative timeout counts as none, and one above a year as a year.
template <class Rep, class Period>
[[nodiscard]] std::chrono::steady_clock::time_point deadline_after(
    std::chrono::duration<Rep, Period> timeout) {
    using Timeout = std::chrono::duration<Rep, Period>;
    constexpr Timeout longest = std::chrono::hours(24 * 365);
    return std::chrono::steady_clock::now() + std::clamp(timeout, Timeout::zero(), longest);
}

}  // namespace squall::raft::api
