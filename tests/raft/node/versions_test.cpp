// Clusters of which some nodes run the last release: they serve together, nothing new is written
// before all know it, and until then going back works.
#include <csignal>
#include <filesystem>
#include <sys/wait.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/raft/node/test_client.hpp"

namespace squall::raft::node::test {
namespace {

using ::testing::HasSubstr;

class Versions : public ::testing::Test {
  protected:
    void SetUp() override {
        if (!std::filesystem::exists(RELEASED_NODE)) {
            GTEST_SKIP() << "the git history of this checkout does not contain the last release";
        }
    }

    /// `node` runs the released program from its next start on, or today's.
    static void use(TestCluster& cluster, NodeId node, bool released) {
        cluster.set_program(node, released ? RELEASED_NODE : "");
    }

    static bool writes(const TestCluster& cluster, const std::string& value) {
        return call_any(cluster, put("k", value)).has_value() &&
               call_any(cluster, get("k"))->value == value;
    }
};

TEST_F(Versions, OldAndNewNodesServeTogetherAndCanChangePlaces) {
    TestCluster cluster(3, {"--snapshot-interval", "20", "--compaction-margin", "5"});
    use(cluster, 1, true);
    use(cluster, 2, true);
    cluster.start_all();
    for (int i = 0; i < 40; ++i) {
        ASSERT_TRUE(writes(cluster, std::to_string(i)));
    }

    // One after the other is upgraded and goes back.
    for (const NodeId node : {NodeId{1}, NodeId{3}}) {
        cluster.kill(node);
        ASSERT_TRUE(writes(cluster, "without"));
        use(cluster, node, node == 3);
        cluster.start(node);
        for (int i = 0; i < 25; ++i) {
            ASSERT_TRUE(writes(cluster, std::to_string(i))) << cluster.process(node).stderr_text();
        }
    }
    EXPECT_EQ(status_of(cluster, 1)->at("members").at("level"), first_level);
    EXPECT_TRUE(eventually([&] {
        const auto old = status_of(cluster, 2);
        const auto fresh = status_of(cluster, 1);
        return old && fresh && old->at("applied") == fresh->at("applied") &&
               old->at("applied_hash") == fresh->at("applied_hash");
    }));
}

TEST_F(Versions, OnceAllAreNewTheOldOneIsRefusedWithASentence) {
    TestCluster cluster(3, {});
    use(cluster, 3, true);
    cluster.start_all();
    ASSERT_TRUE(writes(cluster, "old"));
    cluster.kill(3);
    use(cluster, 3, false);
    cluster.start(3);
    ASSERT_TRUE(eventually([&] {
        const auto status = durable_status_of(cluster, 3);
        return status && status->at("members").at("level") == determinism_level;
    }));

    cluster.kill(3);
    use(cluster, 3, true);
    cluster.start(3);

    const auto status = cluster.process(3).wait();
    ASSERT_TRUE(status && WIFEXITED(*status));
    EXPECT_EQ(WEXITSTATUS(*status), 3);
    EXPECT_THAT(cluster.process(3).stderr_text(), HasSubstr("neither votes nor acknowledges"));
    EXPECT_TRUE(writes(cluster, "new"));
}

}  // namespace
}  // namespace squall::raft::node::test
