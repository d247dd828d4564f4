// Nodes over sockets of the loopback interface, on ports that the system chooses.
#include "raft/api/tcp_transport.hpp"

#include <atomic>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>

#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>

#include "raft/api/node.hpp"
#include "raft/net/ask.hpp"

namespace squall::raft::api {
namespace {

/// Counts its commands.
class Count final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view) override {
        return replica::Outcome{true, std::to_string(++count_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return std::to_string(count_);
    }

    [[nodiscard]] std::string snapshot() const override { return std::to_string(count_); }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        count_ = std::stoi(std::string(bytes));
        return true;
    }

  private:
    int count_ = 0;
};

class TcpNodes {
  public:
    TcpNodes() {
        for (const NodeId id : everybody_.voters) {
            listen(id, "127.0.0.1:0");
            everybody_.addresses[id] = transports_[id]->address();
        }
        for (const NodeId id : everybody_.voters) {
            run(id);
        }
    }

    [[nodiscard]] const std::string& address(NodeId id) { return everybody_.addresses[id]; }

    TcpTransport& transport(NodeId id) { return *transports_.at(id); }

    Node& operator[](NodeId id) { return *nodes_.at(id); }

    void stop(NodeId id) {
        nodes_.erase(id);
        transports_.erase(id);
    }

    void start_again(NodeId id) {
        listen(id, address(id));
        run(id);
    }

  private:
    void listen(NodeId id, const std::string& address) {
        transports_[id] = std::make_unique<TcpTransport>(id, address);
    }

    void run(NodeId id) {
        // The ports are known only now, so they cannot be given when the transport is made.
        transports_[id]->know(everybody_);
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = everybody_.voters;
        config.core.heartbeat_interval = std::chrono::milliseconds(20);
        config.core.election_timeout_min = std::chrono::milliseconds(150);
        config.core.election_timeout_max = std::chrono::milliseconds(300);
        nodes_[id] = std::make_unique<Node>(NodeParts{
            config, logs_[id], *transports_[id], [] { return std::make_unique<Count>(); }});
    }

    Membership everybody_{1, 2, 3};
    std::map<NodeId, MemoryLogStore> logs_;
    std::map<NodeId, std::unique_ptr<TcpTransport>> transports_;
    std::map<NodeId, std::unique_ptr<Node>> nodes_;
};

TEST(TcpTransport, ThreeNodesApplyWhatEachOfThemIsGiven) {
    TcpNodes cluster;

    EXPECT_EQ(cluster[1].submit("x").get().value, "1");
    EXPECT_EQ(cluster[2].submit("x").get().value, "2");
    EXPECT_EQ(cluster[3].submit("x").get().value, "3");
    EXPECT_EQ(cluster[1].query("").get().value, "3");
}

TEST(TcpTransport, ANodeThatComesBackAtItsAddressIsFoundAgain) {
    TcpNodes cluster;
    EXPECT_EQ(cluster[1].submit("x").get().value, "1");

    cluster.stop(3);
    while (cluster.transport(1).reachable().contains(3)) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    EXPECT_EQ(cluster[1].submit("x").get().value, "2");
    cluster.start_again(3);

    EXPECT_EQ(cluster[3].submit("x").get().value, "3");
    while (!cluster.transport(1).reachable().contains(3)) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

TEST(TcpTransport, AMemberThatMovedIsFoundAtItsNewAddress) {
    std::atomic<int> heard = 0;  // It outlives the threads that count.
    TcpTransport first(1, "127.0.0.1:0");
    const TcpTransport before(2, "127.0.0.1:0");
    TcpTransport after(2, "127.0.0.1:0");
    Membership members{1, 2};
    members.addresses[2] = before.address();
    first.know(members);
    first.start([](const Envelope&) {});
    while (!first.reachable().contains(2)) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }

    members.addresses[2] = after.address();
    after.know(members);
    after.start([&heard](const Envelope&) { ++heard; });
    first.know(members);

    while (heard == 0) {
        first.send({1, 2, Heartbeat{1, 0, 0}});
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

TEST(TcpTransport, WhoeverSpeaksSomethingElseDisturbsNobody) {
    TcpNodes cluster;
    const net::Address port = *net::parse_address(cluster.address(1));

    for (const std::string& garbage : {std::string("GET / HTTP/1.1\r\n\r\n"),
                                       std::string(1000, '\0'),
                                       std::string(limits::peer_frame_bytes, 'x')}) {
        boost::asio::ip::tcp::iostream stream(port.host, std::to_string(port.port));
        stream << garbage << std::flush;
        // The node ends the connection.
        EXPECT_EQ(stream.get(), std::char_traits<char>::eof());
    }
    EXPECT_FALSE(net::ask(port, 7, "", std::chrono::seconds(5)).payload) << "another cluster";

    EXPECT_EQ(cluster[1].submit("x").get().value, "1");
    EXPECT_EQ(cluster[3].submit("x").get().value, "2");
}

TEST(TcpTransport, AnAddressThatIsNoneOrTakenIsSaidToBeSo) {
    const TcpTransport first(1, "127.0.0.1:0");

    EXPECT_THROW(TcpTransport(2, first.address()), std::runtime_error);
    EXPECT_THROW(TcpTransport(2, "local host:7000"), std::runtime_error);
    EXPECT_THROW(TcpTransport(2, "127.0.0.1:0", {{1, "127.0.0.1:0"}}), std::runtime_error);
}

}  // namespace
}  // namespace squall::raft::api
