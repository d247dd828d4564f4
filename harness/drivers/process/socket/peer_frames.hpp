// The frames on a connection between two processes of raft-node (docs/reference/protocol.md). The
// first one from the dialler is its hello.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "harness/run/bytes.hpp"

namespace squall::harness::process {

inline constexpr std::size_t frame_header_bytes = 8;
inline constexpr std::size_t frame_bytes_max = (std::size_t{16} << 20U) + frame_header_bytes;
inline constexpr std::size_t hello_bytes = frame_header_bytes + 22;
inline constexpr std::size_t hello_from_offset = frame_header_bytes + 14;
inline constexpr std::size_t hello_to_offset = hello_from_offset + 4;

[[nodiscard]] inline std::uint32_t u32_at(std::string_view bytes, std::size_t offset) {
    return ByteReader(bytes.substr(offset)).get<std::uint32_t>();
}

/// Returns the first frame with its header, or nothing if that is incomplete. A frame whose length
/// no node may send is returned as far as it has come.
[[nodiscard]] inline std::string_view first_frame(std::string_view bytes) {
    if (bytes.size() < frame_header_bytes) {
        return {};
    }
    const std::size_t length = frame_header_bytes + u32_at(bytes, 0);
    return length <= bytes.size() || length > frame_bytes_max ? bytes.substr(0, length)
                                                              : std::string_view();
}

}  // namespace squall::harness::process
