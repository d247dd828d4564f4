#include "harness/drivers/process/netns/node_network.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <memory>
#include <netinet/in.h>
#include <optional>
#include <poll.h>
#include <sched.h>
#include <string>
#include <sys/socket.h>
#include <thread>

#include <gtest/gtest.h>

#include "harness/drivers/process/link/link_thread.hpp"
#include "harness/drivers/process/netns/packet_switch.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/child.hpp"
#include "support.hpp"

namespace squall::harness::process::test {

namespace {

constexpr std::uint16_t port = 7003;

sockaddr_in address_of(history::NodeId member) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    ::inet_pton(AF_INET, NodeNetwork::host(member).c_str(), &address.sin_addr);
    return address;
}

/// Datagrams of one member.
class Mailbox {
  public:
    Mailbox(const NodeNetwork& network, history::NodeId member) {
        std::thread([&] {
            ASSERT_EQ(::setns(network.name_space(member), CLONE_NEWNET), 0);
            socket_ = os::Descriptor(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
            const sockaddr_in own = address_of(member);
            ASSERT_EQ(
                ::bind(socket_.number(), reinterpret_cast<const sockaddr*>(&own), sizeof(own)), 0);
        }).join();
    }

    void send(history::NodeId to, const std::string& text) const {
        const sockaddr_in address = address_of(to);
        ASSERT_EQ(::sendto(socket_.number(),
                           text.data(),
                           text.size(),
                           0,
                           reinterpret_cast<const sockaddr*>(&address),
                           sizeof(address)),
                  static_cast<ssize_t>(text.size()));
    }

    /// The next one; empty when none comes in time.
    [[nodiscard]] std::string next() const {
        pollfd waiting{socket_.number(), POLLIN, 0};
        constexpr int bound_ms = 10'000;
        std::array<char, 100> text{};
        if (::poll(&waiting, 1, bound_ms) != 1) {
            return {};
        }
        const ssize_t size = ::recv(socket_.number(), text.data(), text.size(), 0);
        return {text.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
    }

  private:
    os::Descriptor socket_;
};

TEST(PacketFrames, OnlyABareAcknowledgementEscapesDelays) {
    const auto is_bare = [](char protocol, char length, char flags) {
        std::string frame(14 + static_cast<std::size_t>(length), 0);
        frame[12] = 0x08;
        frame[14] = 0x45;
        frame[17] = length;
        frame[23] = protocol;
        frame[46] = 0x70;  // The TCP header has 28 bytes.
        frame[47] = flags;
        return is_bare_acknowledgement(frame);
    };

    EXPECT_TRUE(is_bare(IPPROTO_TCP, 48, 0x10));
    EXPECT_FALSE(is_bare(IPPROTO_TCP, 49, 0x10));
    EXPECT_FALSE(is_bare(IPPROTO_TCP, 48, 0x11));
    EXPECT_FALSE(is_bare(IPPROTO_UDP, 48, 0x10));
    EXPECT_FALSE(is_bare_acknowledgement("short"));
}

class PrivateNetwork : public ::testing::Test {
  protected:
    void SetUp() override {
        try {
            network = std::make_unique<NodeNetwork>(2);
        } catch (const Failure& failure) {
            GTEST_SKIP() << failure.what();
        }
        links = std::make_unique<LinkThread>(io, [this](boost::asio::io_context& thread) {
            return std::make_unique<PacketSwitch>(thread, *network, 2, 1);
        });
    }

    LinkReadings apply(const nemesis::LinkRule& rule) {
        std::optional<LinkReadings> readings;
        links->apply({{{1, 2}, rule}}, [&](LinkReadings before) { readings = std::move(before); });
        EXPECT_TRUE(run_until(io, [&] { return readings.has_value(); }));
        return *readings;
    }

    boost::asio::io_context io;
    std::unique_ptr<NodeNetwork> network;
    std::unique_ptr<LinkThread> links;
};

}  // namespace

TEST_F(PrivateNetwork, JoinsNodesAndClients) {
    const Mailbox one(*network, 1);
    const Mailbox two(*network, 2);
    const Mailbox clients(*network, NodeNetwork::clients);

    one.send(2, "to a peer");
    EXPECT_EQ(two.next(), "to a peer");
    clients.send(1, "a question");
    EXPECT_EQ(one.next(), "a question");
}

TEST_F(PrivateNetwork, ACutLosesOneDirectionUntilItIsHealed) {
    const Mailbox one(*network, 1);
    const Mailbox two(*network, 2);
    apply({.cut = true});

    one.send(2, "lost");
    two.send(1, "the other way");
    EXPECT_EQ(one.next(), "the other way");
    const LinkReadings readings = apply({});
    one.send(2, "after the cut");

    EXPECT_EQ(two.next(), "after the cut");
    EXPECT_EQ(readings.at({1, 2}).cut, 1U);
    EXPECT_EQ(readings.at({2, 1}).cut, 0U);
}

TEST_F(PrivateNetwork, ADelayHoldsPacketsBack) {
    const Mailbox one(*network, 1);
    const Mailbox two(*network, 2);
    constexpr auto delay = std::chrono::milliseconds(50);
    apply({.delay = delay});

    const auto sent = std::chrono::steady_clock::now();
    one.send(2, "late");

    EXPECT_EQ(two.next(), "late");
    EXPECT_GE(std::chrono::steady_clock::now() - sent, delay);
}

TEST_F(PrivateNetwork, ProcessesRunInIt) {
    const TemporaryDirectory directory;
    std::optional<int> exited;
    const os::Child child(io,
                          {.program = "/bin/sh",
                           .arguments = {"-c", "cat /proc/net/fib_trie"},
                           .log_file = directory / "log",
                           .network = network->name_space(2)},
                          [&](int status) { exited = status; });

    ASSERT_TRUE(run_until(io, [&] { return exited.has_value(); }));
    EXPECT_NE(read_file(directory / "log").find(NodeNetwork::host(2)), std::string::npos);
}

}  // namespace squall::harness::process::test
