// The place of a change in the order of all changes on one disk, as Journal assigns it.
#pragma once

#include <cstdint>
#include <limits>

namespace squall::harness::disk {

/// Positions start at 1. Without Rules::ordered_journal, every change has the position 0.
using Position = std::uint64_t;

inline constexpr Position end_of_journal = std::numeric_limits<Position>::max();

}  // namespace squall::harness::disk
