// Connections from n1 to n2 under faults of links and nodes.
#include "harness/drivers/lockstep/connections.hpp"

#include <array>
#include <utility>

#include <gtest/gtest.h>

#include "harness/drivers/lockstep/host.hpp"

namespace squall::harness::lockstep {
namespace {

struct TwoKernels {
    void write(NodeId from, const std::string& type, const char* name = "a") {
        const auto ticket = connections.write(
            from, Connections::control(from, 3 - from, name, type.c_str()), nullptr);
        connections.send(ticket.value_or(Connections::Ticket{}));
    }

    /// Lets time pass, and returns the types that the node has read since the last such call.
    std::string read(NodeId node, Duration time = std::chrono::seconds(20)) {
        const Time end = now + time;
        while (!events.empty() && events.next_time() <= end) {
            now = events.next_time();
            const sim::Happening event = events.pop();
            if (const auto* alarm = std::get_if<sim::HostAlarm>(&event)) {
                if (const auto reset = connections.retransmit(alarm->subject)) {
                    got.at(reset->to) += "timeout ";
                }
                continue;
            }
            for (const auto& segment : connections.arrive(std::get<sim::SegmentArrives>(event))) {
                got.at(segment.message.to) += segment.message.type + " ";
            }
        }
        now = end;
        return std::exchange(got.at(node), {});
    }

    void establish() {
        write(1, "connect");
        EXPECT_EQ(read(2), "connect ");
        EXPECT_EQ(read(1), "connected ");
    }

    void harm(const nemesis::LinkRule& rule) { network.set_rule({1, 2}, rule, true); }

    Time now{};
    sim::VirtualNetwork network{1, 2};
    sim::EventQueue<sim::Happening> events;
    sim::MessageLog messages{true};
    std::array<Connections::Peer, 3> peers{{{}, {.listener = 1}, {.listener = 2}}};
    std::array<std::string, 3> got;
    Connections connections{
        Plan{}, {now, network, events, messages, [this](NodeId id) { return peers.at(id); }}};
};

TEST(HostedConnection, DeliversInOrderAndOnceOverAnyLink) {
    TwoKernels net;
    std::string sent;
    std::string received;

    for (int i = 0; i <= 300; ++i) {
        net.harm({.cut = i % 20 > 15, .drop = 0.3, .duplicate = 0.3, .reorder = 0.3});
        const std::string type = i == 0 ? "connect" : i == 300 ? "close" : std::to_string(i);
        net.write(1, type);
        sent += type + " ";
        received += net.read(2, std::chrono::milliseconds(i % 5));
    }
    received += net.read(2);
    net.write(2, "late");
    net.write(2, "close");

    EXPECT_EQ(received, sent);
    EXPECT_EQ(net.read(1), "connected late close ");
    EXPECT_EQ(net.connections.bytes(), 0U);
    net.establish();  // The name is free again.
}

TEST(HostedConnection, ADroppedTypeHoldsUpOnlyItsOwnStream) {
    TwoKernels net;
    net.establish();
    net.harm({.message = {.effect = nemesis::MessageRule::Effect::drop, .type = "x"}});
    net.write(1, "x");
    net.write(1, "y");
    net.write(1, "connect", "b");

    EXPECT_EQ(net.read(2), "connect ");
    net.harm({});
    EXPECT_EQ(net.read(2), "x y ");
}

TEST(HostedConnection, ASenderGivesUpOnlyAfterItsPatience) {
    using std::chrono::seconds;
    TwoKernels net;
    net.establish();
    net.connections.set_patience(1, "a", seconds(5));
    net.harm({.cut = true});
    net.write(1, "x");
    EXPECT_EQ(net.read(1, seconds(4)), "");
    net.harm({});
    EXPECT_EQ(net.read(2), "x ");

    net.harm({.cut = true});
    net.write(1, "y");
    EXPECT_EQ(net.read(1, seconds(6)), "timeout ");
    EXPECT_EQ(net.read(2), "");
    net.harm({});
    EXPECT_EQ(net.read(2), "reset ");
    EXPECT_EQ(net.connections.bytes(), 0U);
}

TEST(HostedConnection, AKillResetsAfterTheDataAndAPowerLossAtTheNextStart) {
    for (const bool unpowered : {false, true}) {
        TwoKernels net;
        net.establish();
        net.harm({.cut = true});
        net.write(1, "x");
        net.connections.node_ended(1, unpowered);
        net.write(2, "unread");

        EXPECT_EQ(net.read(2), "");
        net.harm({});
        EXPECT_EQ(net.read(2), unpowered ? "" : "x reset ");
        net.connections.node_started(1);
        EXPECT_EQ(net.read(2), unpowered ? "reset " : "");
        EXPECT_EQ(net.read(1), "");
        EXPECT_EQ(net.connections.bytes(), 0U);
    }
}

TEST(HostedConnection, ADialWaitsForTheMachineAndIsRefusedWithoutAProcess) {
    TwoKernels net;
    net.peers.at(2) = {.reachable = false};
    net.write(1, "connect");

    EXPECT_EQ(net.read(1), "");
    net.peers.at(2) = {};
    EXPECT_EQ(net.read(1), "reset ");
    EXPECT_EQ(net.read(2), "");
}

TEST(HostedConnection, AMisuseIsRefused) {
    TwoKernels net;
    net.write(1, "connect");
    net.write(1, "close");

    EXPECT_THROW(net.write(1, "connect"), HostFailure);
    EXPECT_THROW(net.write(1, "data"), HostFailure);
    EXPECT_THROW(net.write(2, "data"), HostFailure);
    EXPECT_THROW(net.write(2, "connected"), HostFailure);
}

}  // namespace
}  // namespace squall::harness::lockstep
