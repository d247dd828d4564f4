// Clusters of real processes whose members change, and such whose members know different versions.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/raft/node/test_client.hpp"

namespace squall::raft::node::test {
namespace {

using nlohmann::json;
using server::ReplyStatus;
using To = MemberChange::To;

/// Asks whoever leads until the change is accepted.
bool change_members(const TestCluster& cluster, const std::vector<MemberChange>& changes) {
    return eventually([&] {
        for (const NodeId id : cluster.all_nodes()) {
            TestClient client(cluster.host(id), TestCluster::client_port);
            const auto reply = client.change(changes);
            if (reply && reply->status == ReplyStatus::ok) {
                return true;
            }
        }
        return false;
    });
}

/// The node goes by these voters, and no change is under way.
bool await_voters(const TestCluster& cluster, NodeId node, const std::vector<NodeId>& voters) {
    return eventually([&] {
        const auto status = durable_status_of(cluster, node);
        return status && status->at("members").at("voters") == voters &&
               status->at("members").at("outgoing").empty() &&
               (status->at("role") != "leader" || status->at("members").at("settled"));
    });
}

bool await_level(const TestCluster& cluster, NodeId node, Level level) {
    return eventually([&] {
        const auto status = durable_status_of(cluster, node);
        return status && status->at("members").at("level") == level;
    });
}

bool await_same_state(const TestCluster& cluster, NodeId one, NodeId other) {
    return eventually([&] {
        const auto first = status_of(cluster, one);
        const auto second = status_of(cluster, other);
        return first && second && first->at("applied") == second->at("applied") &&
               first->at("applied_hash") == second->at("applied_hash");
    });
}

server::Request get_by(server::Operation operation, const std::string& key) {
    server::Request request = get(key);
    request.operation = operation;
    return request;
}

TEST(Members, ANodeThatKnowsSomeAddressesJoinsAndFindsItsPlaceAgain) {
    TestCluster cluster(3, {"--snapshot-interval", "20", "--compaction-margin", "5"});
    cluster.start_all();
    for (int i = 0; i < 60; ++i) {
        ASSERT_TRUE(call_any(cluster, put(fmt::format("k{}", i), "v")));
    }

    cluster.join(4);

    ASSERT_TRUE(await_voters(cluster, 4, {1, 2, 3, 4})) << cluster.process(4).stderr_text();
    EXPECT_TRUE(await_same_state(cluster, 4, 1));
    cluster.kill(4);
    cluster.kill(1);
    cluster.join(4);
    ASSERT_TRUE(call_any(cluster, put("after", "1"))) << "two of the three others are not enough";
    EXPECT_TRUE(await_same_state(cluster, 4, 2)) << cluster.process(4).stderr_text();
}

TEST(Members, ADeadNodeIsReplacedByANewOne) {
    TestCluster cluster(3, {});
    cluster.start_all();
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    ASSERT_TRUE(await_level(cluster, 1, determinism_level));

    cluster.kill(3);
    ASSERT_TRUE(change_members(cluster, {{3, To::nobody}}));
    cluster.join(5);

    ASSERT_TRUE(await_voters(cluster, 5, {1, 2, 5})) << cluster.process(5).stderr_text();
    EXPECT_TRUE(await_same_state(cluster, 5, 1));
}

TEST(Members, ALeaderThatIsRemovedLeavesTheOthersServing) {
    TestCluster cluster(3, {});
    cluster.start_all();
    const NodeId leader = await_leader(cluster);
    ASSERT_NE(leader, no_node);
    ASSERT_TRUE(await_level(cluster, leader, determinism_level));

    ASSERT_TRUE(change_members(cluster, {{leader, To::nobody}}));

    const NodeId other = leader == 1 ? 2 : 1;
    ASSERT_NE(await_leader(cluster, leader), no_node);
    EXPECT_EQ(status_of(cluster, other)->at("members").at("voters").size(), 2U);
    EXPECT_TRUE(call_any(cluster, put("k", "v")));
}

TEST(Members, LeadershipGoesWhereItIsAsked) {
    TestCluster cluster(3, steady_leader());
    cluster.start_all();
    const NodeId leader = await_leader(cluster);
    ASSERT_NE(leader, no_node);
    ASSERT_TRUE(await_level(cluster, leader, determinism_level));
    const NodeId successor = leader == 3 ? 1 : 3;

    ASSERT_TRUE(change_members(cluster, {{successor, To::leader}}));

    EXPECT_TRUE(eventually([&] { return leader_of(cluster) == successor; }));
}

TEST(Members, FollowersServeReadsWhereTheCallerAllowsIt) {
    TestCluster cluster(3, steady_leader());
    cluster.start_all();
    const NodeId leader = await_leader(cluster);
    ASSERT_NE(leader, no_node);
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    const NodeId follower = leader == 1 ? 2 : 1;
    ASSERT_TRUE(await_level(cluster, follower, determinism_level));
    TestClient client(cluster.host(follower), TestCluster::client_port);

    const auto refused = client.call(get("k"));
    const auto read = client.call(get_by(server::Operation::get_anywhere, "k"));
    const auto stale = client.call(get_by(server::Operation::get_stale, "k"));

    ASSERT_TRUE(refused && read && stale);
    EXPECT_EQ(refused->status, ReplyStatus::not_leader);
    EXPECT_EQ(read->status, ReplyStatus::ok);
    EXPECT_EQ(read->value, "v");
    EXPECT_EQ(stale->status, ReplyStatus::ok);
}

TEST(Members, StayAsTheyAreWhileOneKnowsNoChanges) {
    TestCluster cluster(3, steady_leader());
    cluster.start(1);
    cluster.start(2);
    cluster.start(3, {"--keep-level-1"});
    ASSERT_TRUE(call_any(cluster, put("k", "v")));
    const NodeId leader = await_leader(cluster);
    ASSERT_NE(leader, no_node);
    TestClient client(cluster.host(leader), TestCluster::client_port);

    const auto refused = client.change({{leader == 1 ? 2U : 1U, To::nobody}});

    ASSERT_TRUE(refused);
    EXPECT_EQ(refused->status, ReplyStatus::malformed) << refused->message;
    EXPECT_EQ(status_of(cluster, leader)->at("members").at("level"), first_level);
    cluster.kill(3);
    cluster.start(3);
    EXPECT_TRUE(await_level(cluster, 3, determinism_level));
}

}  // namespace
}  // namespace squall::raft::node::test
