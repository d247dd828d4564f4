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

void report_resolution(const Logger& logger,
                       const Address& address,
                       const boost::asio::ip::address& ip,
                       std::string_view name) {
    boost::system::error_code not_numeric;
    boost::asio::ip::make_address(address.host, not_numeric);
    if (!not_numeric || address.host == "localhost" || address.host.ends_with(".localhost")) {
        return;
    }
    report(logger,
           ip.is_loopback() ? LogLevel::warning : LogLevel::info,
           fmt::format("{} ({}) resolves to {}{}",
                       to_string(address),
                       name,
                       ip.to_string(),
                       ip.is_loopback() ? ", which other machines cannot reach; listen on an IP "
                                          "address and advertise the name"
                                        : ""));
}

}  // namespace squall::raft::net
