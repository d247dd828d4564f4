// Clusters that are configured from addresses alone, over loopback, and typed commands on them.
#include "raft/api/tcp_cluster.hpp"

#include <arpa/inet.h>
#include <array>
#include <filesystem>
#include <sys/socket.h>
#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/api/broadcaster.hpp"
#include "raft/api/memory_network.hpp"
#include "raft/api/node_name.hpp"
#include "raft/api/typed_commands.hpp"
#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api::tcp_cluster_test {
namespace {

using namespace std::chrono_literals;
using node::test::eventually;
using node::test::TemporaryDirectory;
using testing::HasSubstr;

/// A port that the system gives to no other test. The socket never listens, so a node can.
class ReservedPort {
  public:
    ReservedPort() {
        const int on = 1;
        sockaddr_in bound{};
        bound.sin_family = AF_INET;
        bound.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof(bound);
        auto* const generic = reinterpret_cast<sockaddr*>(&bound);
        if (::setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
            ::bind(socket_, generic, size) != 0 || ::getsockname(socket_, generic, &size) != 0) {
            throw std::runtime_error("cannot reserve a port");
        }
        address = "localhost:" + std::to_string(ntohs(bound.sin_port));
    }

    ~ReservedPort() { ::close(socket_); }

    ReservedPort(const ReservedPort&) = delete;
    ReservedPort& operator=(const ReservedPort&) = delete;

    std::string address;

  private:
    int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

struct Put {
    std::string key;
    int value = 0;
    NLOHMANN_DEFINE_TYPE_INTRUSIVE(Put, key, value)
};

TEST(TcpCluster, IdsNeverChange) {
    EXPECT_EQ(node_id_of("localhost:10624"), 3657136487U);
}

TEST(TcpCluster, TheOrderOfTheListDoesNotMatter) {
    const std::array<ReservedPort, 2> ports;
    TcpCluster one({ports[0].address, {ports[0].address, ports[1].address}});
    TcpCluster two({ports[1].address, {ports[1].address, ports[0].address}});
    std::array<MemoryLogStore, 2> logs;
    Broadcaster first({one.config(), logs[0], one.transport()});
    Broadcaster second({two.config(), logs[1], two.transport()});

    first.broadcast("a");

    EXPECT_EQ(second.next(1min).value().bytes, "a");
    EXPECT_EQ(one.addresses(), two.addresses());
}

TEST(TcpCluster, NodesWithDifferentListsDoNotConnect) {
    const std::array<ReservedPort, 3> ports;
    std::atomic<int> same_list = 0;
    std::atomic<int> other_list = 0;
    const std::vector<std::string> all{ports[0].address, ports[1].address, ports[2].address};
    TcpCluster sender({all[0], all});
    TcpCluster stranger({all[1], {all[0], all[1]}});
    TcpCluster member({all[2], all});
    stranger.transport().start([&](const Envelope&) { ++other_list; });
    member.transport().start([&](const Envelope&) { ++same_list; });
    sender.transport().start([](const Envelope&) {});

    ASSERT_TRUE(eventually([&] {
        sender.transport().send({sender.id(), stranger.id(), Heartbeat{}});
        sender.transport().send({sender.id(), member.id(), Heartbeat{}});
        return same_list > 50;
    }));

    EXPECT_EQ(other_list, 0);
}

std::string refusal_of(const TcpClusterConfig& config) {
    try {
        const TcpCluster cluster(config);
    } catch (const std::invalid_argument& error) {
        return error.what();
    }
    return "it started";
}

TEST(TcpCluster, RefusesListsThatCannotWork) {
    const ReservedPort port;
    const std::string& self = port.address;
    const std::string one = "127.0.0.1:333";
    const std::string same_id = "127.0.2.1:19786";
    Membership members;
    members.addresses[node_id_of(one)] = one;

    EXPECT_THAT(refusal_of({self, {}}), HasSubstr("0 addresses"));
    EXPECT_THAT(refusal_of({self, {self, self}}), HasSubstr("twice"));
    EXPECT_THAT(refusal_of({self, {one}}), HasSubstr("not among the founders"));
    EXPECT_THAT(refusal_of({self, {self, one, same_id}}), HasSubstr("the same node id"));
    EXPECT_THROW(static_cast<void>(TcpCluster::change(same_id, MemberChange::To::voter, members)),
                 std::invalid_argument);
    EXPECT_EQ(TcpCluster::change(one, MemberChange::To::voter, members).node, node_id_of(one));
}

TEST(CommandsOverTcp, ATakenPortLeavesNoDirectoryAndAStopFreesBoth) {
    const ReservedPort port;
    const TemporaryDirectory directory;
    const TcpClusterConfig cluster{port.address, {port.address}};
    auto first = commands::run<Put>(cluster, directory.path() / "a");
    ASSERT_TRUE(eventually([&] {
        return std::holds_alternative<commands::Appended>(first.client.commit_cmd({"x", 5}, 1min));
    }));

    EXPECT_THROW(static_cast<void>(commands::run(cluster, directory.path() / "b")),
                 std::runtime_error);
    EXPECT_FALSE(std::filesystem::exists(directory.path() / "b"));
    first.client.stop();
    auto [client, committed] = commands::run<Put>(cluster, directory.path() / "a");

    EXPECT_EQ(committed.next(1min).value().command.value, 5);
}

TEST(CommandsOverTcp, ANodeIsReplacedAfterLosingItsDiskAndAnotherJoins) {
    using To = MemberChange::To;
    const std::array<ReservedPort, 4> ports;
    const TemporaryDirectory directory;
    std::map<std::size_t, commands::TypedCommands<Put>> nodes;
    const auto start = [&](std::size_t node, bool joins, const std::string& name) {
        nodes.emplace(node,
                      commands::run<Put>({ports.at(node).address,
                                          {ports[0].address, ports[1].address, ports[2].address},
                                          joins},
                                         directory.path() / name));
    };
    const auto on_leader = [&](const auto& request) {
        ASSERT_TRUE(eventually([&] {
            return std::ranges::any_of(
                nodes, [&](auto& node) { return request(node.second.client).index() == 0; });
        }));
    };
    const auto change = [&](std::size_t node, To role) {
        on_leader([&](auto& client) {
            return client.change_members(
                {TcpCluster::change(ports.at(node).address, role, client.members())}, 5s);
        });
    };
    for (const std::size_t node : {0U, 1U, 2U}) {
        start(node, false, std::to_string(node));
    }
    on_leader([](auto& client) { return client.commit_cmd({"x", 5}, 1min); });

    nodes.erase(2);
    change(2, To::nobody);
    start(2, true, "new disk");
    change(2, To::voter);
    start(3, true, "3");
    change(3, To::voter);

    EXPECT_EQ(nodes.at(2).committed.next(1min).value().command.key, "x");
    EXPECT_EQ(nodes.at(3).committed.next(1min).value().command.key, "x");
    EXPECT_TRUE(eventually([&] {
        change(3, To::leader);
        const auto response = nodes.at(0).client.append_cmd({});
        const auto* refusal = std::get_if<commands::NotLeader>(&response);
        return refusal != nullptr && refusal->address == ports[3].address;
    }));
}

TEST(TypedCommands, ACommandOfAnotherTypeIsReportedAndNotLost) {
    MemoryNetwork network;
    MemoryLogStore log;
    CoreConfig core;
    core.id = 1;
    core.voters = {1};
    commands::Commands bytes = commands::run({core, log, network.at(1)});
    auto [client, committed] = commands::TypedCommands<Put>(bytes);
    ASSERT_TRUE(eventually(
        [&] { return std::holds_alternative<commands::Appended>(bytes.client.append_cmd("[")); }));
    ASSERT_TRUE(std::holds_alternative<commands::Appended>(client.append_cmd({"y", 6})));

    EXPECT_THROW(static_cast<void>(client.append_cmd({"\xff", 0})), std::invalid_argument);
    try {
        static_cast<void>(committed.next(1min));
        ADD_FAILURE() << "the command was decoded";
    } catch (const commands::Undecodable& error) {
        EXPECT_EQ(error.delivery().bytes, "[");
    }
    const auto second = committed.next(1min).value();
    EXPECT_EQ(second.command.value, 6);
    client.stop();
    auto again = commands::run<Put>({core, log, network.at(1), second.position});
    EXPECT_EQ(again.committed.next(1min).value().command.key, "y");
}

}  // namespace
}  // namespace squall::raft::api::tcp_cluster_test
