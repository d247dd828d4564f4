// Mutual TLS between peers, and for requests to their ports.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/net/ask.hpp"
#include "tests/raft/net/certificates.hpp"
#include "tests/raft/net/test_peer.hpp"

namespace squall::raft::net::test {
namespace {

using boost::asio::ip::tcp;
using ::testing::HasSubstr;

constexpr auto ask_timeout = std::chrono::seconds(30);

[[nodiscard]] PeerNetwork::Config secured(NodeId id,
                                          const std::optional<TlsFiles>& files,
                                          std::map<NodeId, Address> peers = {}) {
    auto config = TestPeer::config(id);
    config.listener.tls = load_tls(files);
    config.peers = std::move(peers);
    return config;
}

TEST(Tls, CarriesLargeMessagesAndRequests) {
    Authority authority;
    const TestPeer second(secured(2, authority.issue()));
    TestPeer first(secured(1, authority.issue(), {{2, second.address()}}));
    ASSERT_TRUE(soon([&] { return first.linked.load(); }));
    SnapshotChunk chunk;
    chunk.members = Membership{1, 2};
    chunk.data = std::string(limits::mib(3), 'x');
    const Envelope message{1, 2, chunk};

    first.send(message);
    first.send(message);

    EXPECT_TRUE(soon([&] { return second.received_bytes == 2 * encode(message).size(); }));
    EXPECT_EQ(ask(second.address(), 1, "x", ask_timeout, authority.issue()).payload, "re: x");
}

TEST(Tls, APeerWithAForeignCertificateOrNoTlsIsRefusedAndLogged) {
    Authority authority;
    Authority foreign;
    TestPeer node(secured(1, authority.issue()));
    TestPeer stranger(secured(2, foreign.issue(authority), {{1, node.address()}}));
    TestPeer plain(secured(3, std::nullopt, {{1, node.address()}}));

    EXPECT_TRUE(soon([&] {
        stranger.send({2, 1, Heartbeat{1, 0, 0}});
        plain.send({3, 1, Heartbeat{1, 0, 0}});
        return node.traffic.handshakes_failed.value() >= 6;
    }));

    EXPECT_TRUE(node.logs("from 127.0.0.1 (test): TLS: its certificate is not trusted"));
    EXPECT_TRUE(node.logs("does not use TLS"));
    EXPECT_EQ(node.received_bytes, 0U);
    EXPECT_TRUE(TestPeer(secured(4, authority.issue(), {{1, node.address()}})).reaches(node));
}

TEST(Tls, ARequestNeedsAValidCertificate) {
    Authority authority;
    Authority foreign;
    TestPeer node(secured(1, authority.issue()));

    EXPECT_FALSE(served_without_certificate(node.address(), "x"));
    EXPECT_FALSE(ask(node.address(), 1, "x", ask_timeout).payload);
    EXPECT_FALSE(ask(node.address(), 1, "x", ask_timeout, foreign.issue(authority)).payload);
    EXPECT_FALSE(ask(node.address(), 1, "x", ask_timeout, authority.issue(authority, -1)).payload);

    EXPECT_TRUE(node.logs("did not return a certificate"));
    EXPECT_TRUE(node.logs("expired"));
}

TEST(Tls, AnIntermediateCaAdmitsOnlyItsOwnCertificates) {
    Authority root;
    Authority cluster(&root);
    Authority sibling(&root);
    const TestPeer node(secured(1, cluster.issue()));

    EXPECT_EQ(ask(node.address(), 1, "x", ask_timeout, cluster.issue()).payload, "re: x");
    EXPECT_FALSE(ask(node.address(), 1, "x", ask_timeout, root.issue(cluster)).payload);
    EXPECT_FALSE(ask(node.address(), 1, "x", ask_timeout, sibling.issue(cluster)).payload);
    // raft-node uses this to refuse a client CA whose certificates could act as members.
    EXPECT_TRUE(load_tls(cluster.issue())->trusts(cluster.ca()));
    EXPECT_FALSE(load_tls(cluster.issue())->trusts(sibling.ca()));
}

TEST(Tls, TheDiallerRefusesAForeignOrPlainNode) {
    Authority authority;
    Authority foreign;
    const TestPeer impostor(secured(2, foreign.issue(authority)));
    const TestPeer plain(secured(3, std::nullopt));

    TestPeer node(secured(1, authority.issue(), {{2, impostor.address()}, {3, plain.address()}}));

    EXPECT_TRUE(node.logs("its certificate is not trusted"));
    EXPECT_TRUE(node.logs("check that this port uses TLS"));
    EXPECT_EQ(node.traffic.dials.value(), 0U);
}

TEST(Tls, AnUnfinishedHandshakeTakesAPlaceAndIsEvicted) {
    Authority authority;
    auto config = secured(1, authority.issue());
    config.listener.max_connections = 1;
    const TestPeer node(config);
    const tcp::iostream silent("127.0.0.1", std::to_string(node.address().port));

    EXPECT_EQ(ask(node.address(), 1, "x", ask_timeout, authority.issue()).payload, "re: x");
    EXPECT_EQ(node.traffic.connections_evicted.value(), 1U);
}

TEST(Tls, HandshakesTimeOutAtBothEnds) {
    Authority authority;
    boost::asio::io_context io;
    const tcp::acceptor mute(io, {boost::asio::ip::address_v4::loopback(), 0});
    auto config = secured(1, authority.issue(), {{2, {"127.0.0.1", mute.local_endpoint().port()}}});
    config.listener.stall_timeout = std::chrono::milliseconds(100);
    TestPeer node(config);

    tcp::iostream silent("127.0.0.1", std::to_string(node.address().port));

    EXPECT_EQ(silent.get(), std::char_traits<char>::eof());
    EXPECT_TRUE(node.logs("(test): the TLS handshake timed out"));
    EXPECT_TRUE(node.logs(to_string(config.peers[2]) + ": the TLS handshake timed out"));
}

TEST(Tls, AnUnusableFileIsNamed) {
    Authority authority;
    const TlsFiles good = authority.issue();
    const std::string other_key = authority.issue().key;
    const auto problem = [](const TlsFiles& files) -> std::string {
        try {
            return load_tls(files) ? "accepted" : "no context";
        } catch (const std::runtime_error& error) {
            return error.what();
        }
    };

    EXPECT_EQ(problem(good), "accepted");
    EXPECT_THAT(problem({}), HasSubstr("CA"));
    EXPECT_THAT(problem({good.ca + "x", good.certificate, good.key}), HasSubstr("No such file"));
    EXPECT_THAT(problem({good.ca, good.key, good.key}), HasSubstr("program's certificate"));
    EXPECT_THAT(problem({good.ca, good.certificate, other_key}), HasSubstr(other_key));
}

}  // namespace
}  // namespace squall::raft::net::test
