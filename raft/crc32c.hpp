// CRC-32C (Castagnoli), the checksum of frames, snapshots and the write-ahead log.
#pragma once

#include <cstdint>
#include <string_view>

namespace squall::raft {

[[nodiscard]] std::uint32_t crc32c(std::string_view bytes);

/// The checksum of some bytes whose checksum is `before`, followed by `bytes`.
[[nodiscard]] std::uint32_t extend_crc32c(std::uint32_t before, std::string_view bytes);

}  // namespace squall::raft
