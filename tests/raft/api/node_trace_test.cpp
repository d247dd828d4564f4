// The traces that a Node writes when SQUALL_TRACE_DIR is set.
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <unistd.h>
#include <vector>

#include <gtest/gtest.h>

#include "checker/trace/trace.hpp"
#include "raft/api/memory_network.hpp"
#include "raft/api/node.hpp"

namespace squall::raft::api {
namespace {

class Stateless final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view) override { return replica::Outcome{}; }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override { return ""; }

    [[nodiscard]] std::string snapshot() const override { return {}; }

    [[nodiscard]] bool restore(std::string_view) override { return true; }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        return std::make_unique<Stateless>();
    }
};

/// Up to three nodes, each started with a trace directory of the test's choice.
class TracedNodes {
  public:
    TracedNodes() { std::filesystem::remove_all(root_); }

    ~TracedNodes() { std::filesystem::remove_all(root_); }

    TracedNodes(const TracedNodes&) = delete;
    TracedNodes& operator=(const TracedNodes&) = delete;

    Node& start(NodeId id, const std::string& directory, bool traces = true) {
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = {1, 2, 3};
        config.core.compaction_margin = 0;
        config.core.traces = traces;
        config.snapshot_interval = 10;
        // Destroying the previous node would stop the transport that both use.
        stopped_.push_back(std::move(nodes_[id]));
        ::setenv("SQUALL_TRACE_DIR", (root_ / directory).c_str(), 1);
        nodes_[id] = std::make_unique<Node>(NodeParts{
            config, logs_[id], network_.at(id), [] { return std::make_unique<Stateless>(); }});
        ::unsetenv("SQUALL_TRACE_DIR");
        return *nodes_[id];
    }

    Node& operator[](NodeId id) { return *nodes_.at(id); }

    /// Stops all nodes first.
    [[nodiscard]] std::vector<checker::TraceRecord> records(const std::string& directory) {
        nodes_.clear();
        std::filesystem::create_directories(root_ / directory);
        checker::LoadedTrace trace = checker::load_traces(root_ / directory);
        EXPECT_EQ(trace.error, std::nullopt);
        return std::move(trace.records);
    }

  private:
    std::filesystem::path root_ =
        std::filesystem::temp_directory_path() / ("node-traces-" + std::to_string(::getpid()));
    MemoryNetwork network_;
    std::map<NodeId, MemoryLogStore> logs_;
    std::vector<std::unique_ptr<Node>> stopped_;
    std::map<NodeId, std::unique_ptr<Node>> nodes_;
};

TEST(NodeTrace, SatisfiesTheInvariantsAcrossARestart) {
    TracedNodes nodes;
    for (const NodeId id : {1U, 2U, 3U}) {
        nodes.start(id, std::to_string(id));
    }

    nodes[3].submit("x").get();
    nodes[3].stop();
    for (int i = 0; i < 30; ++i) {
        nodes[1].submit("x").get();
    }
    nodes.start(3, "3").query("").get();

    checker::TraceChecker checker;
    for (const char* directory : {"1", "2", "3"}) {
        for (const checker::TraceRecord& record : nodes.records(directory)) {
            checker.add(record);
        }
    }
    for (const checker::Check& check : checker.results()) {
        EXPECT_EQ(check.verdict, checker::Verdict::valid) << check.name << ": " << check.reason;
    }
    EXPECT_EQ(nodes.records("3").back().incarnation, 2U);
}

TEST(NodeTrace, ASecondNodeLeavesTheDirectoryToTheFirst) {
    TracedNodes nodes;

    nodes.start(1, "shared");
    nodes.start(2, "shared").submit("x").get();

    const std::vector<checker::TraceRecord> records = nodes.records("shared");
    ASSERT_FALSE(records.empty());
    EXPECT_EQ(records.back().node, 1U);
    EXPECT_EQ(records.back().incarnation, 1U);
}

TEST(NodeTrace, CanBeTurnedOff) {
    TracedNodes nodes;

    nodes.start(1, "1", false);

    EXPECT_TRUE(nodes.records("1").empty());
}

}  // namespace
}  // namespace squall::raft::api
