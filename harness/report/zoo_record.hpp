// What the scorecard measured, as docs/results.md has it: how many runs it took until a documented
// bug was found.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string_view>

namespace squall::harness::report {

inline constexpr std::uint32_t not_measured = std::numeric_limits<std::uint32_t>::max();

/// Medians of several tries; 0: not found.
struct RecordedBug {
    std::string_view name;
    std::uint32_t usual = not_measured;  ///< squall sim without flags.
    std::uint32_t swarm = not_measured;  ///< squall sim --swarm.
    std::uint32_t swarm_on_processes = not_measured;
};

[[nodiscard]] std::span<const RecordedBug> recorded_bugs();

}  // namespace squall::harness::report
