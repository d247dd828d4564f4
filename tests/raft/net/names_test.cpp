// Host names, with a resolver that the test controls. No query leaves the process.
#include <future>

#include <gtest/gtest.h>

#include "raft/net/ask.hpp"
#include "tests/raft/net/test_peer.hpp"

namespace squall::raft::net::test {
namespace {

using boost::asio::ip::make_address;

[[nodiscard]] PeerNetwork::Config dialling(const Address& second, Resolver::LookUp function) {
    auto config = TestPeer::config(1);
    config.peers[2] = second;
    config.resolver = std::make_shared<Resolver>(std::move(function));
    return config;
}

TEST(HostNames, ANameMayAppearLateAndMove) {
    auto second = std::make_unique<TestPeer>(TestPeer::config(2, {"127.0.0.2", 0}));
    const std::uint16_t port = second->address().port;
    const auto host = std::make_shared<std::atomic<int>>(0);
    TestPeer first(dialling({"second", port}, [host](const std::string&) {
        const int number = *host;
        return number == 0 ? Resolved{{}, "unknown name"}
                           : Resolved{{make_address("127.0.0." + std::to_string(number))}};
    }));
    EXPECT_TRUE(first.logs("node 2 at second:" + std::to_string(port) + ": unknown name"));

    *host = 2;
    EXPECT_TRUE(first.reaches(*second));

    second = std::make_unique<TestPeer>(TestPeer::config(2, {"127.0.0.3", port}));
    *host = 3;
    EXPECT_TRUE(first.reaches(*second));
}

TEST(HostNames, EveryAddressOfANameIsTried) {
    const TestPeer second(TestPeer::config(2, {"127.0.0.2", 0}));

    TestPeer first(dialling({"second", second.address().port}, [](const std::string&) {
        return Resolved{{make_address("127.0.0.4"), make_address("127.0.0.2")}};
    }));

    EXPECT_TRUE(first.reaches(second));
}

TEST(HostNames, AHangingResolverBlocksNeitherOtherLinksNorDestruction) {
    std::promise<void> release;
    const TestPeer third(TestPeer::config(3));
    auto config =
        dialling({"second", 1}, [released = release.get_future().share()](const std::string&) {
            released.wait();
            return Resolved{{}, "too late"};
        });
    config.peers[3] = third.address();

    EXPECT_TRUE(TestPeer(config).reaches(third));

    release.set_value();
    EXPECT_TRUE(soon([&] { return config.resolver.use_count() == 1; }));
}

TEST(HostNames, ALaterRequestSharesTheLookupOfAnAbandonedOne) {
    std::promise<void> release;
    std::atomic<int> lookups = 0;
    std::atomic<int> calls = 0;
    const auto resolver = std::make_shared<Resolver>(
        [&lookups, released = release.get_future().share()](const std::string&) {
            ++lookups;
            released.wait();
            return Resolved{};
        });

    static_cast<void>(resolver->resolve("name", [&calls](const Resolved&) { calls += 10; }));
    auto request = resolver->resolve("name", [&calls](const Resolved&) { ++calls; });
    release.set_value();

    EXPECT_TRUE(soon([&] { return calls > 0; }));
    request = nullptr;
    EXPECT_EQ(calls, 1);
    EXPECT_EQ(lookups, 1);
}

TEST(HostNames, LocalhostServesForListeningAndAsking) {
    const TestPeer node(TestPeer::config(1, {"localhost", 0}));

    EXPECT_EQ(node.address().host, "localhost");
    EXPECT_EQ(ask(node.address(), 1, "x", std::chrono::seconds(30)).payload, "re: x");
    EXPECT_THROW(TestPeer(TestPeer::config(2, node.address())), std::runtime_error);
}

TEST(HostNames, Ipv6ServesForListeningAndDialling) {
    std::optional<TestPeer> second;
    try {
        second.emplace(TestPeer::config(2, {"::1", 0}));
    } catch (const std::runtime_error& error) {
        GTEST_SKIP() << "no IPv6 here: " << error.what();
    }
    auto config = TestPeer::config(1);
    config.peers[2] = second->address();

    EXPECT_TRUE(TestPeer(config).reaches(*second));
    EXPECT_EQ(ask(second->address(), 1, "x", std::chrono::seconds(30)).payload, "re: x");
}

TEST(Ask, DistinguishesARefusalFromAnAbsentNode) {
    std::optional<TestPeer> node(TestPeer::config(1));
    const Address address = node->address();

    const Answer refused = ask(address, 7, "x", std::chrono::seconds(30));
    node.reset();
    const Answer absent = ask(address, 1, "x", std::chrono::seconds(30));

    EXPECT_TRUE(refused.reached && !refused.payload);
    EXPECT_FALSE(absent.reached || absent.payload);
}

}  // namespace
}  // namespace squall::raft::net::test
