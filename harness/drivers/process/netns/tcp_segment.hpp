// Reads the TCP segment in an Ethernet frame. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

namespace squall::harness::process {

struct TcpSegment {
    static constexpr std::uint32_t syn = 0x02;
    static constexpr std::uint32_t reset = 0x04;
    static constexpr std::uint32_t ack = 0x10;

    std::uint32_t source_port = 0;
    std::uint32_t destination_port = 0;
    std::uint32_t sequence = 0;
    std::uint32_t flags = 0;
    std::string_view data;  ///< Part of the frame.
};

/// Returns nothing unless the frame has a whole segment over IPv4.
[[nodiscard]] inline std::optional<TcpSegment> read_tcp_segment(std::string_view frame) {
    const auto number = [frame](std::size_t at, std::size_t size) {
        std::uint32_t value = 0;
        for (const char byte : frame.substr(std::min(at, frame.size()), size)) {
            value = value << 8U | static_cast<unsigned char>(byte);
        }
        return value;
    };
    // The offsets are those of RFC 791 and RFC 9293.
    constexpr std::size_t ip = 14;
    const std::size_t tcp = ip + std::size_t{4} * (number(ip, 1) & 0x0FU);
    const std::size_t data = tcp + std::size_t{4} * (number(tcp + 12, 1) >> 4U);
    const std::size_t end = ip + number(ip + 2, 2);
    if (number(ip - 2, 2) != 0x0800 || number(ip + 9, 1) != 6 || data > end || end > frame.size()) {
        return std::nullopt;
    }
    return TcpSegment{number(tcp, 2),
                      number(tcp + 2, 2),
                      number(tcp + 4, 4),
                      number(tcp + 13, 1),
                      frame.substr(data, end - data)};
}

}  // namespace squall::harness::process
