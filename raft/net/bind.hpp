// Opens a listening socket, in the same way for every port of the library and of raft-node.
#pragma once

#include <string_view>

#include <boost/asio/ip/tcp.hpp>

#include "raft/logger.hpp"
#include "raft/net/address.hpp"

namespace squall::raft::net {

/// Listens on `address` and returns it with the actual port. A host name is resolved once, which
/// may block, and stands for its first address that this machine has; IPv4 is preferred. Throws
/// std::runtime_error, which calls the port `name`.
[[nodiscard]] Address listen_on(boost::asio::ip::tcp::acceptor& acceptor,
                                const Address& address,
                                std::string_view name);

/// Logs the address `ip` on which a host name listens. It warns of a loopback address for a name
/// other than localhost, because Debian gives a machine's own name such an address.
void report_resolution(const Logger& logger,
                       const Address& address,
                       const boost::asio::ip::address& ip,
                       std::string_view name);

}  // namespace squall::raft::net
