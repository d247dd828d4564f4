// Ranges of bytes in a file, and the units in which they reach the disk.
#pragma once

#include <cstdint>
#include <vector>

#include "history/event.hpp"

namespace squall::harness::disk {

using history::ByteRange;

inline constexpr std::uint64_t sector_bytes = 512;

/// The unit of writeback, and the size of an ext4 block.
inline constexpr std::uint64_t page_bytes = 4096;

/// Returns the smallest range of whole pages that contains `range`.
[[nodiscard]] constexpr ByteRange pages_of(ByteRange range) {
    return {range.begin / page_bytes * page_bytes,
            (range.end + page_bytes - 1) / page_bytes * page_bytes};
}

/// Returns the smallest range of whole sectors that contains `range`.
[[nodiscard]] constexpr ByteRange sectors_of(ByteRange range) {
    return {range.begin / sector_bytes * sector_bytes,
            (range.end + sector_bytes - 1) / sector_bytes * sector_bytes};
}

/// Sorts the ranges, joins those that touch, and drops empty ones.
[[nodiscard]] std::vector<ByteRange> merged(std::vector<ByteRange> ranges);

}  // namespace squall::harness::disk
