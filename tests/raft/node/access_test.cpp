// Who may administer real processes: with --no-client-admin, and with mutual TLS.
#include <sys/wait.h>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "raft/net/ask.hpp"
#include "tests/raft/net/certificates.hpp"
#include "tests/raft/node/test_client.hpp"

namespace squall::raft::node::test {
namespace {

using Arguments = std::vector<std::string>;
using net::test::Authority;
using server::ReplyStatus;
using ::testing::HasSubstr;
using ::testing::Not;

[[nodiscard]] Arguments operator+(Arguments first, const Arguments& second) {
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

[[nodiscard]] Arguments flags_of(const net::TlsFiles& files) {
    return {"--tls-ca", files.ca, "--tls-cert", files.certificate, "--tls-key", files.key};
}

/// Returns the exit code and stderr.
[[nodiscard]] std::pair<int, std::string> run_to_end(const Arguments& arguments) {
    const TemporaryDirectory directory;
    NodeProcess process(arguments, directory.path() / "stderr");
    const auto status = process.wait();
    return {status && WIFEXITED(*status) ? WEXITSTATUS(*status) : -1, process.stderr_text()};
}

[[nodiscard]] std::string port_of(const TestCluster& cluster, NodeId id, std::uint16_t port) {
    return fmt::format("{}:{}", cluster.host(id), port);
}

[[nodiscard]] bool logs(const NodeProcess& process, const std::string& text) {
    return eventually([&] { return process.stderr_text().find(text) != std::string::npos; });
}

[[nodiscard]] bool has_voters(const TestCluster& cluster, const std::vector<NodeId>& voters) {
    return eventually([&] {
        const auto status = status_of(cluster, 1);
        return status && status->at("members").at("voters") == voters &&
               status->at("members").at("settled") == true;
    });
}

TEST(Access, TheFlagMovesAllAdministrationToThePeerPort) {
    TestCluster cluster(2, {"--no-client-admin", "--begin-at-level-2"});
    cluster.start_all();
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    const Arguments on_client_port{"admin", port_of(cluster, 1, TestCluster::client_port)};
    const Arguments on_peer_port{"admin", port_of(cluster, 1, TestCluster::peer_port)};

    for (const Arguments& change :
         std::vector<Arguments>{{"--set", "lease-ms=100"}, {"--leader", "1"}, {"--remove", "2"}}) {
        EXPECT_THAT(run_to_end(on_client_port + change),
                    testing::Pair(1, HasSubstr("use its peer port")));
        EXPECT_TRUE(has_voters(cluster, {1, 2}));
        EXPECT_EQ(run_to_end(on_peer_port + change), std::pair(0, std::string()));
    }

    EXPECT_TRUE(has_voters(cluster, {1}));
    EXPECT_TRUE(logs(cluster.process(1), "refused an administration request"));
}

TEST(Access, WithTlsOnlyTheClustersCertificatesJoinAndAdminister) {
    Authority authority;
    Authority foreign;
    TestCluster cluster(2, flags_of(authority.issue()) + Arguments{"--begin-at-level-2"});
    cluster.start_all();
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    const std::string peer_port = port_of(cluster, 1, TestCluster::peer_port);
    const TemporaryDirectory directory;
    const auto joiner = [&](const std::string& id, const net::TlsFiles& files) {
        return NodeProcess(flags_of(files) + Arguments{"--id",
                                                       id,
                                                       "--data",
                                                       directory.path() / id,
                                                       "--join",
                                                       peer_port,
                                                       "--advertise",
                                                       "localhost:0"},
                           directory.path() / ("stderr-" + id));
    };
    const Arguments removal{"admin", peer_port, "--remove", "2", "--timeout-s", "1"};

    const NodeProcess stranger = joiner("4", foreign.issue(authority));
    EXPECT_EQ(run_to_end(removal).first, 1);
    EXPECT_EQ(run_to_end(removal + flags_of(foreign.issue(authority))).first, 1);
    EXPECT_EQ(
        run_to_end({"admin", port_of(cluster, 1, TestCluster::client_port), "--remove", "2"}).first,
        1);
    EXPECT_FALSE(net::test::served_without_certificate(*net::parse_address(peer_port), "x"));

    EXPECT_TRUE(logs(cluster.process(1), "its certificate is not trusted"));
    EXPECT_TRUE(logs(cluster.process(1), "does not use TLS"));
    EXPECT_TRUE(logs(cluster.process(1), "did not return a certificate"));
    EXPECT_TRUE(logs(stranger, "not admitted yet"));
    EXPECT_TRUE(call_any(cluster, put("k", "w")));
    const NodeProcess newcomer = joiner("3", authority.issue());
    ASSERT_TRUE(has_voters(cluster, {1, 2, 3}));
    EXPECT_THAT(status_of(cluster, 1).value().at("members").at("addresses").dump(),
                HasSubstr("localhost:"));
    EXPECT_EQ(
        run_to_end(Arguments{"admin", peer_port, "--remove", "3"} + flags_of(authority.issue()))
            .first,
        0);
}

TEST(Access, AClientsCertificateReadsAndWritesButDoesNotAdminister) {
    Authority authority;
    Authority clients;
    TestCluster cluster(1,
                        flags_of(authority.issue()) + Arguments{"--tls-client-ca", clients.ca()});
    cluster.start_all();
    const net::TlsFiles client = clients.issue(authority);
    const auto status = [&](std::uint16_t port,
                            const server::ClientRequest& request,
                            const std::optional<net::TlsFiles>& files) {
        const net::Answer answer =
            net::ask({cluster.host(1), port}, 0, encode(request), patience, files);
        return answer.payload
                   ? std::optional(server::decode_response(*answer.payload).value().reply.status)
                   : std::nullopt;
    };
    server::ClientRequest write;
    write.request = put("k", "v");
    server::ClientRequest change;
    change.kind = server::MessageKind::members;
    change.changes = {{2, MemberChange::To::learner}};

    EXPECT_TRUE(eventually(
        [&] { return status(TestCluster::client_port, write, client) == ReplyStatus::ok; }));
    EXPECT_EQ(status(TestCluster::client_port, write, std::nullopt), std::nullopt);
    EXPECT_EQ(status(TestCluster::client_port, change, client), ReplyStatus::malformed);
    EXPECT_EQ(status(TestCluster::peer_port, change, client), std::nullopt);
    EXPECT_EQ(status(TestCluster::peer_port, write, authority.issue()), ReplyStatus::malformed);
}

TEST(Access, UnsafeTlsFlagsStopTheStart) {
    Authority authority;
    const TemporaryDirectory directory;
    const Arguments node{"--id", "1", "--data", directory.path()};

    EXPECT_EQ(run_to_end(node + Arguments{"--tls-ca", authority.ca()}).first, 64);
    EXPECT_THAT(run_to_end(node + flags_of({})), testing::Pair(1, HasSubstr("for TLS")));
    EXPECT_THAT(run_to_end(Arguments{"admin", "127.0.0.1:1"} + flags_of({})),
                testing::Pair(1, HasSubstr("for TLS")));
    EXPECT_THAT(run_to_end(node + flags_of(authority.issue()) +
                           Arguments{"--tls-client-ca", authority.ca()}),
                testing::Pair(1, HasSubstr("independent CA")));
}

TEST(Access, OnlyAnUnprotectedPortBeyondLoopbackIsAWarning) {
    Authority authority;
    const auto log_of = [](const Arguments& more) {
        const TemporaryDirectory directory;
        const NodeProcess node(more + Arguments{"--id", "1", "--data", directory.path() / "data"},
                               directory.path() / "stderr");
        EXPECT_TRUE(logs(node, "leader"));
        return node.stderr_text();
    };
    const Arguments open{"--listen-client", "0.0.0.0:0"};

    EXPECT_THAT(log_of(open), HasSubstr("warning: listening beyond loopback"));
    EXPECT_THAT(log_of({"--listen-peer", "0.0.0.0:0"}), HasSubstr("warning"));
    EXPECT_THAT(log_of({"--listen-client", "localhost:0"}), Not(HasSubstr("warning")));
    EXPECT_THAT(log_of(open + Arguments{"--no-client-admin"}), Not(HasSubstr("warning")));
    EXPECT_THAT(log_of(open + flags_of(authority.issue())), Not(HasSubstr("warning")));
}

}  // namespace
}  // namespace squall::raft::node::test
