#include "harness/drivers/process/link/addresses.hpp"

#include <fstream>
#include <set>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>

#include "harness/support/failure.hpp"

namespace squall::harness::process {

namespace {

using boost::asio::ip::tcp;

std::set<std::string> all_addresses(const Subnet& subnet, history::NodeId nodes) {
    std::set<std::string> addresses;
    for (history::NodeId node = 1; node <= nodes; ++node) {
        addresses.insert(to_string(subnet.client(node)));
        for (std::uint32_t address = 0; address < 10; ++address) {
            addresses.insert(to_string(subnet.peer(node, address)));
            addresses.insert(to_string(subnet.proxy(node, address)));
        }
    }
    return addresses;
}

}  // namespace

TEST(Subnet, GivesEveryNodeItsOwnAddresses) {
    const Subnet subnet(nodes_max);

    EXPECT_EQ(all_addresses(subnet, nodes_max).size(), nodes_max * 21);
}

TEST(Subnet, TwoAtOnceDoNotMeet) {
    const Subnet one(5);
    const Subnet other(5);

    EXPECT_NE(one.peer(1).host, other.peer(1).host);
}

TEST(Subnet, PortsLieOutsideTheEphemeralRange) {
    unsigned low = 0;
    unsigned high = 0;
    std::ifstream("/proc/sys/net/ipv4/ip_local_port_range") >> low >> high;
    const Subnet subnet(nodes_max);

    for (const Endpoint& endpoint :
         {subnet.peer(1), subnet.client(1), subnet.proxy(nodes_max, 9)}) {
        EXPECT_TRUE(endpoint.port < low || endpoint.port > high) << to_string(endpoint);
    }
}

TEST(Subnet, AddressesCanBeBoundAndSurviveAMove) {
    Subnet subnet(3);
    const Subnet moved(std::move(subnet));
    boost::asio::io_context io;

    for (const Endpoint& endpoint : {moved.peer(3), moved.client(3), moved.proxy(3)}) {
        EXPECT_NO_THROW(
            tcp::acceptor(io, {boost::asio::ip::make_address(endpoint.host), endpoint.port}));
    }
}

TEST(Subnet, LeavesAPortThatSomebodyHasOnAllAddresses) {
    boost::asio::io_context io;
    const std::uint16_t usual = Subnet(3).peer(1).port;
    boost::system::error_code error;
    tcp::acceptor everywhere(io);
    everywhere.open(tcp::v4());
    everywhere.set_option(tcp::acceptor::reuse_address(true));  // Earlier runs leave TIME_WAIT.
    everywhere.bind({tcp::v4(), usual}, error);
    if (error) {
        GTEST_SKIP() << "another run has port " << usual << " just now";
    }
    everywhere.listen();

    EXPECT_NE(Subnet(3).peer(1).port, usual);
}

TEST(Subnet, RefusesMoreNodesThanItHasRoomFor) {
    EXPECT_THROW(Subnet{nodes_max + 1}, Failure);
}

}  // namespace squall::harness::process
