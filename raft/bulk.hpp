// Large messages on narrow links. A link delivers in order, so nothing else arrives while a large
// message crosses it. The sender therefore announces the size first, and timeouts grow with it.
//
// An announcement is a heartbeat, or a response to one, whose round is beyond all real ones. Any
// follower echoes it, and leaders of earlier releases ignore such a round.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "raft/limits.hpp"
#include "raft/types.hpp"

namespace squall::raft::bulk {

/// A link is expected to carry this much within the shortest election timeout.
inline constexpr std::size_t bytes_per_timeout = limits::kib(256);
/// A smaller message fits into the usual timeouts.
inline constexpr std::size_t large_bytes = bytes_per_timeout / 4;
/// Of smaller appends, only the number in flight is limited.
inline constexpr std::size_t counted_bytes = limits::kib(8);
/// A timeout is doubled at most this often.
inline constexpr unsigned doublings_max = 3;

inline constexpr std::uint64_t first_announcement = std::uint64_t{1} << 52U;

[[nodiscard]] constexpr std::uint64_t announcement(std::size_t bytes) {
    return first_announcement + bytes;
}

/// Returns 0 for a real round.
[[nodiscard]] constexpr std::size_t announced_bytes(std::uint64_t round) {
    return round > first_announcement ? round - first_announcement : 0;
}

/// Returns the time that is added to a timeout while these bytes cross a link. It is bounded,
/// whatever a peer announces.
[[nodiscard]] constexpr Duration transfer_time(std::size_t bytes, Duration election_timeout_min) {
    const std::size_t units = std::min(bytes, limits::peer_frame_bytes / 2) / large_bytes;
    return election_timeout_min * static_cast<Duration::rep>(units) /
           static_cast<Duration::rep>(bytes_per_timeout / large_bytes);
}

}  // namespace squall::raft::bulk
