// A cluster of real processes as somebody operates it: `raft-node admin`, nodes that leave by
// themselves, metrics, and a node whose disk is gone.
#include <csignal>
#include <filesystem>
#include <sys/wait.h>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/raft/node/test_client.hpp"

namespace squall::raft::node::test {
namespace {

using server::ReplyStatus;
using ::testing::HasSubstr;

/// What `raft-node admin` says to this on its errors' stream, and its exit code.
std::pair<int, std::string> admin(const TestCluster& cluster,
                                  const std::vector<std::string>& wishes) {
    const TemporaryDirectory directory;
    std::string members;
    for (NodeId id = 1; id <= cluster.size(); ++id) {
        members +=
            fmt::format("{}{}:{}", id == 1 ? "" : ",", cluster.host(id), TestCluster::client_port);
    }
    std::vector<std::string> arguments{"admin", members};
    arguments.insert(arguments.end(), wishes.begin(), wishes.end());
    NodeProcess process(arguments, directory.path() / "stderr");
    const auto status = process.wait();
    return {status && WIFEXITED(*status) ? WEXITSTATUS(*status) : -1, process.stderr_text()};
}

bool await_members(const TestCluster& cluster, NodeId node, const char* field, const auto& value) {
    return eventually([&] {
        const auto status = durable_status_of(cluster, node);
        return status && status->at("members").at(field) == value;
    });
}

/// All know of changes from then on.
bool await_cluster_level(const TestCluster& cluster) {
    for (NodeId id = 1; id <= cluster.size(); ++id) {
        if (!await_members(cluster, id, "level", determinism_level)) {
            return false;
        }
    }
    return true;
}

TEST(Admin, ChangesMembersSettingsAndTheLeader) {
    TestCluster cluster(3, steady_leader());
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));

    EXPECT_EQ(admin(cluster, {"--set", "lease-ms=200"}), std::pair(0, std::string()));
    EXPECT_TRUE(eventually([&] {
        auto status = status_of(cluster, 1);
        return status && (*status)["members"]["settings"]["lease-ms"] == 200;
    }));
    const NodeId leader = await_leader(cluster);
    const NodeId next = leader % 3 + 1;
    EXPECT_EQ(admin(cluster, {"--leader", std::to_string(next)}).first, 0);
    EXPECT_EQ(await_leader(cluster), next);
    EXPECT_EQ(admin(cluster, {"--remove", std::to_string(leader)}).first, 0);
    EXPECT_TRUE(call_any(cluster, put("k", "v")));

    const auto [code, problem] = admin(cluster, {"--set", "heartbeat-ms=5", "--timeout-s", "5"});
    EXPECT_EQ(code, 1);
    EXPECT_THAT(problem, HasSubstr("settings"));
    EXPECT_EQ(admin(cluster, {"--set", "speed=5"}).first, 64);
}

TEST(Admin, ThePreferredNodeLeads) {
    TestCluster cluster(3, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    const NodeId other = await_leader(cluster) % 3 + 1;

    EXPECT_EQ(admin(cluster, {"--priority", fmt::format("{}=1", other)}).first, 0);

    EXPECT_TRUE(eventually([&] { return leader_of(cluster) == other; }));
}

TEST(Node, LeavesTheClusterWhenItIsToldTo) {
    TestCluster cluster(3, {"--leave-on-stop"});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    const NodeId leader = await_leader(cluster);

    cluster.process(leader).signal(SIGTERM);

    ASSERT_TRUE(cluster.process(leader).wait());
    EXPECT_THAT(cluster.process(leader).stderr_text(), HasSubstr("left the cluster"));
    EXPECT_TRUE(eventually([&] {
        const auto status = status_of(cluster, leader % 3 + 1);
        return status && status->at("members").at("voters").size() == 2;
    }));
    EXPECT_TRUE(call_any(cluster, put("k", "v")));
}

TEST(Node, WhoseDiskIsGoneTakesNoPartUntilItJoinsAgain) {
    TestCluster cluster(3, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    cluster.kill(3);
    std::filesystem::remove_all(cluster.data_directory(3));

    cluster.start(3);

    EXPECT_TRUE(eventually([&] {
        return cluster.process(3).stderr_text().find("another disk") != std::string::npos;
    })) << cluster.process(3).stderr_text();
    EXPECT_EQ(status_of(cluster, 3)->at("last"), 0);
    const auto reply = TestClient(cluster.host(3), TestCluster::client_port).call(put("k", "v"));
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->status, ReplyStatus::not_leader);
    cluster.kill(3);
    ASSERT_EQ(admin(cluster, {"--remove", "3"}).first, 0);
    cluster.join(3);
    EXPECT_TRUE(await_members(cluster, 3, "voters", std::vector<NodeId>{1, 2, 3}))
        << cluster.process(3).stderr_text();
}

bool await_log(TestCluster& cluster, NodeId node, const std::string& words) {
    return eventually(
        [&] { return cluster.process(node).stderr_text().find(words) != std::string::npos; });
}

TEST(Node, ThatFoundedAloneAndWasWipedServesNothing) {
    TestCluster cluster(1, {});
    cluster.start(1);
    for (const NodeId node : {2U, 3U}) {
        cluster.join(node);
    }
    for (const NodeId node : {2U, 3U}) {
        ASSERT_TRUE(await_members(cluster, node, "voters", std::vector<NodeId>{1, 2, 3}));
        // In the joint configuration, the two could not elect a leader without the founder.
        ASSERT_TRUE(await_members(cluster, node, "outgoing", std::vector<NodeId>{}));
    }
    cluster.kill(1);
    std::filesystem::remove_all(cluster.data_directory(1));

    cluster.start(1);

    ASSERT_TRUE(await_log(cluster, 1, "another disk"));
    const auto reply = TestClient(cluster.host(1), TestCluster::client_port).call(put("k", "v"));
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->status, ReplyStatus::not_leader);
}

TEST(Node, ThatMissedAReplacementElectsTheNewcomer) {
    TestCluster cluster(3, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    cluster.kill(3);
    cluster.join(4);
    ASSERT_TRUE(await_members(cluster, 4, "voters", std::vector<NodeId>{1, 2, 3, 4}));
    ASSERT_EQ(admin(cluster, {"--remove", "1"}).first, 0);
    ASSERT_TRUE(await_members(cluster, 4, "voters", std::vector<NodeId>{2, 3, 4}));
    ASSERT_TRUE(await_members(cluster, 4, "outgoing", std::vector<NodeId>{}));
    cluster.kill(1);
    cluster.kill(2);

    cluster.start(3);

    EXPECT_TRUE(call_any(cluster, put("k", "v")));
}

TEST(Node, FallsBackToItsPeersFlagWhenTheAddressInTheLogIsDead) {
    TestCluster cluster(2, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    const auto dead = [&](NodeId node) {
        return fmt::format("{}={}:7009", node, cluster.host(node));
    };

    ASSERT_EQ(admin(cluster, {"--voter", dead(1) + "," + dead(2)}).first, 0);
    cluster.start_all();

    EXPECT_TRUE(call_any(cluster, put("k", "v")));
}

TEST(Admin, APriorityChangesNoRoleAndAnAbsentJoinerBlocksNothing) {
    TestCluster cluster(3, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));

    const auto [code, problem] = admin(cluster, {"--priority", "33=5"});
    EXPECT_EQ(code, 1);
    EXPECT_THAT(problem, HasSubstr("node 33 is not a member"));
    EXPECT_EQ(admin(cluster, {"--voter", "9", "--timeout-s", "3"}).first, 1);
    ASSERT_EQ(admin(cluster, {"--learner", "3"}).first, 0);
    ASSERT_EQ(admin(cluster, {"--priority", "3=5"}).first, 0);

    EXPECT_TRUE(await_members(cluster, 3, "priorities", nlohmann::json{{"3", 5}}));
    EXPECT_TRUE(await_members(cluster, 3, "learners", std::vector<NodeId>{3}));
}

TEST(Node, ThatWasAddedAsALearnerJoinsAsOne) {
    TestCluster cluster(1, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    ASSERT_EQ(admin(cluster, {"--learner", "2"}).first, 0);

    cluster.join(2);

    EXPECT_TRUE(await_members(cluster, 2, "learners", std::vector<NodeId>{2}));
    cluster.join(3);
    EXPECT_TRUE(await_members(cluster, 3, "voters", std::vector<NodeId>{1, 3}));
}

TEST(Node, TellsPrometheusHowItIs) {
    TestCluster cluster(1, {"--listen-metrics", "127.0.0.1:0"});
    cluster.start(1);
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    const std::string log = cluster.process(1).stderr_text();
    const std::size_t at = log.find("metrics=127.0.0.1:");
    ASSERT_NE(at, std::string::npos) << log;
    const auto port = static_cast<std::uint16_t>(std::stoi(log.substr(at + 18)));

    const auto ask = [port](const std::string& request) {
        const Socket socket("127.0.0.1", port);
        std::string page;
        if (socket.send(request)) {
            for (auto chunk = socket.receive(); chunk; chunk = socket.receive()) {
                page += *chunk;
            }
        }
        return page;
    };

    const std::string page = ask("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n");
    EXPECT_THAT(page, HasSubstr("200 OK"));
    EXPECT_THAT(page, HasSubstr("raft_node_role{role=\"leader\"} 1\n"));
    EXPECT_THAT(page, HasSubstr("# TYPE raft_node_proposals_total counter\n"));
    EXPECT_THAT(ask("GET / HTTP/1.1\r\nHost: x\r\n\r\n"), HasSubstr("404"));
    EXPECT_EQ(ask("nonsense\r\n\r\n").find("200"), std::string::npos);
}

TEST(Node, HandsOnWritesWhereTheCallerAllowsIt) {
    TestCluster cluster(3, steady_leader());
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    const NodeId follower = await_leader(cluster) % 3 + 1;
    TestClient client(cluster.host(follower), TestCluster::client_port);
    server::Request request = put("k", "v");
    request.session = 5;
    request.sequence = 1;

    EXPECT_EQ(client.call(request)->status, ReplyStatus::not_leader);
    request.forward = true;
    EXPECT_EQ(client.call(request)->status, ReplyStatus::ok);
    request.session = 0;
    EXPECT_EQ(client.call(request)->status, ReplyStatus::malformed);
}

TEST(Recover, RestoresServiceAfterAForcedRemoval) {
    TestCluster cluster(3, {});
    cluster.start_all();
    ASSERT_TRUE(await_cluster_level(cluster));
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    // No later leader hears from node 3.
    for (const NodeId id : {3U, 2U, 1U}) {
        cluster.kill(id);
    }
    cluster.start(1);
    cluster.start(2);
    EXPECT_THAT(admin(cluster, {"--remove", "2"}).second, HasSubstr("--force"));
    ASSERT_TRUE(eventually([&] {
        admin(cluster, {"--remove", "2", "--force", "--timeout-s", "1"});
        const auto status = durable_status_of(cluster, 1);
        return status && !status->at("members").at("outgoing").empty();
    }));
    const auto recover = [&cluster] {
        const TemporaryDirectory directory;
        return NodeProcess({"recover", "--data", cluster.data_directory(1), "--accept-data-loss"},
                           directory.path() / "stderr")
            .wait();
    };
    EXPECT_NE(recover(), 0) << "the node is running";

    cluster.kill(1);
    EXPECT_EQ(recover(), 0);
    cluster.start(1);
    cluster.join(4);

    EXPECT_TRUE(await_members(cluster, 4, "voters", std::vector{1, 4}));
    EXPECT_EQ(call_any(cluster, get("k")).value().value, "v");
}

}  // namespace
}  // namespace squall::raft::node::test
