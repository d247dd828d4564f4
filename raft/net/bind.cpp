#include "raft/net/bind.hpp"

#include <algorithm>
#include <stdexcept>
#include <string>

#include <fmt/format.h>

#include "raft/net/resolver.hpp"

namespace squall::raft::net {

using boost::asio::ip::tcp;

Address listen_on(tcp::acceptor& acceptor, const Address& address, std::string_view name) {
    Resolved host = look_up(address.host);
    std::ranges::stable_partition(host.addresses, &boost::asio::ip::address::is_v4);
    for (const auto& ip : host.addresses) {
        const tcp::endpoint endpoint(ip, address.port);
        try {
            acceptor.open(endpoint.protocol());
            // A restarted node must get its address back although old connections linger in
            // TIME_WAIT.
            acceptor.set_option(tcp::acceptor::reuse_address(true));
            acceptor.bind(endpoint);
            acceptor.listen();
            return {address.host, acceptor.local_endpoint().port()};
        } catch (const boost::system::system_error& error) {
            boost::system::error_code ignored;
            acceptor.close(ignored);
            host.problem = error.code().message();
            if (error.code() == boost::asio::error::address_in_use) {
                break;  // On its next address, two programs would share the name and the port.
            }
        }
    }
    throw std::runtime_error(
        fmt::format("cannot listen on {} ({}): {}; choose another address or port",
                    to_string(address),
                    name,
                    host.problem));
}

}  // namespace squall::raft::net
