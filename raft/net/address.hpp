// Where to listen or dial: a host and a port. Nothing here resolves a name.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace squall::raft::net {

struct Address {
    std::string host;  ///< A name, or an IPv4 or IPv6 address without brackets.
    std::uint16_t port = 0;
    friend bool operator==(const Address&, const Address&) = default;
};

/// Text form, "node1:7000", "127.0.0.1:7000" or "[::1]:7000".
[[nodiscard]] std::string to_string(const Address& address);
[[nodiscard]] std::optional<Address> parse_address(const std::string& text);

/// The same for what a program was given; throws std::runtime_error, in words. `dialled`: it needs
/// a port.
[[nodiscard]] Address given_address(const std::string& text, bool dialled);

/// Like `given_address`, for an address that other nodes are to dial: the host is no wildcard. Port
/// 0 stands for the listening port.
[[nodiscard]] Address advertised_address(const std::string& text);

/// Returns the address that other nodes are to dial.
[[nodiscard]] Address effective_address(const std::optional<Address>& advertised,
                                        const Address& listening);

}  // namespace squall::raft::net
