#include "raft/net/address.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <string_view>

#include <boost/asio/ip/address.hpp>
#include <fmt/format.h>

#include "raft/membership.hpp"

namespace squall::raft::net {

namespace {

/// Accepts DNS names, and the underscores of container names. A numeric last label indicates a
/// mistyped IPv4 address, which the system's resolver might accept.
[[nodiscard]] bool is_host_name(std::string_view host) {
    // With a final dot and a port, it must fit into a membership.
    constexpr std::size_t longest_name = max_address_bytes - std::string_view(".:65535").size();
    if (host.ends_with('.')) {
        host.remove_suffix(1);
    }
    const auto allowed = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '-' || c == '_' || c == '.';
    };
    const std::string_view last_label = host.substr(host.rfind('.') + 1);
    return host.size() <= longest_name && std::ranges::all_of(host, allowed) &&
           !host.starts_with('.') && !host.starts_with('-') &&
           host.find("..") == std::string_view::npos &&
           last_label.find_first_not_of("0123456789") != std::string_view::npos;
}

}  // namespace

std::string to_string(const Address& address) {
    const bool v6 = address.host.find(':') != std::string::npos;
    return v6 ? fmt::format("[{}]:{}", address.host, address.port)
              : fmt::format("{}:{}", address.host, address.port);
}

std::optional<Address> parse_address(const std::string& text) {
    const std::size_t colon = text.rfind(':');
    if (colon == std::string::npos) {
        return std::nullopt;
    }
    Address address;
    address.host = text.substr(0, colon);
    const bool bracketed =
        address.host.size() > 2 && address.host.front() == '[' && address.host.back() == ']';
    if (bracketed) {
        address.host = address.host.substr(1, address.host.size() - 2);
    }
    boost::system::error_code error;
    const auto ip = boost::asio::ip::make_address(address.host, error);
    const char* end = text.data() + text.size();
    const auto [stop, problem] = std::from_chars(text.data() + colon + 1, end, address.port);
    const bool valid_host =
        error ? !bracketed && is_host_name(address.host) : ip.is_v6() == bracketed;
    if (!valid_host || problem != std::errc{} || stop != end) {
        return std::nullopt;
    }
    return address;
}

Address given_address(const std::string& text, bool dialled) {
    const std::optional<Address> address = parse_address(text);
    if (!address || (dialled && address->port == 0)) {
        throw std::runtime_error(
            fmt::format("'{}' is not HOST:PORT{}; write node1:7000, 127.0.0.1:7000 or [::1]:7000",
                        text,
                        dialled ? " with a port from 1" : ""));
    }
    return *address;
}

Address advertised_address(const std::string& text) {
    Address address = given_address(text, false);
    boost::system::error_code is_name;
    if (boost::asio::ip::make_address(address.host, is_name).is_unspecified() && !is_name) {
        throw std::runtime_error(fmt::format(
            "other nodes cannot dial '{}'; advertise a name or an address of this host", text));
    }
    return address;
}

Address effective_address(const std::optional<Address>& advertised, const Address& listening) {
    if (!advertised) {
        return listening;
    }
    return {advertised->host, advertised->port == 0 ? listening.port : advertised->port};
}

}  // namespace squall::raft::net
