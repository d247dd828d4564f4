// What a Node does on its log thread and on its snapshot thread. Each test holds one of them and
// shows that the node's own thread goes on.
#include <atomic>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>

#include <gtest/gtest.h>

#include "raft/api/memory_network.hpp"
#include "raft/api/node.hpp"

namespace squall::raft::api {
namespace {

/// Holds the first thread that passes after `close`, until `open`.
class Gate {
  public:
    void close() { closed_ = true; }

    void open() { opened_.set_value(); }

    void pass() {
        if (closed_.exchange(false)) {
            reached_.set_value();
            opened_.get_future().wait();
        }
    }

    void await_arrival() { reached_.get_future().wait(); }

  private:
    std::atomic<bool> closed_ = false;
    std::promise<void> reached_;
    std::promise<void> opened_;
};

/// Counts its commands. Its snapshots pass a gate.
class GatedCount final : public replica::StateMachine {
  public:
    explicit GatedCount(Gate& gate) : gate_(gate) {}

    std::optional<replica::Outcome> apply(std::string_view command) override {
        if (command == "throw") {
            throw std::runtime_error("a bad command");
        }
        return replica::Outcome{true, std::to_string(++count_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return std::to_string(count_);
    }

    [[nodiscard]] std::string snapshot() const override {
        gate_.pass();
        return std::to_string(count_);
    }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        count_ = std::stoi(std::string(bytes));
        return true;
    }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        return std::make_unique<GatedCount>(*this);
    }

  private:
    Gate& gate_;
    int count_ = 0;
};

/// The only voter of a cluster, with a log store whose writes pass a gate.
struct SoleVoter final : LogStore {
    [[nodiscard]] Recovered recover() override { return stored; }

    void write(std::span<const Persist> batch) override {
        writes.pass();
        for (const Persist& one : batch) {
            keep(stored, one);
            if (one.compact_to && !std::exchange(was_compacted, true)) {
                compacted.set_value();
            }
        }
    }

    [[nodiscard]] NodeParts parts() {
        replica::ReplicaConfig config;
        config.core.id = 1;
        config.core.voters = {1};
        config.core.compaction_margin = 0;
        config.snapshot_interval = 10;
        return {config, *this, network.at(1), [this] {
                    return std::make_unique<GatedCount>(snapshots);
                }};
    }

    MemoryNetwork network;
    Gate writes;
    Gate snapshots;
    Recovered stored;
    bool was_compacted = false;
    std::promise<void> compacted;
};

TEST(NodeThreads, CommandsAreAppliedWhileASnapshotIsTakenFromACopy) {
    SoleVoter voter;
    voter.snapshots.close();
    Node node(voter.parts());

    for (int i = 0; i < 10; ++i) {
        node.submit("x").get();
    }
    voter.snapshots.await_arrival();

    EXPECT_EQ(node.submit("x").get().value, "11");
    EXPECT_EQ(node.status().core.snapshot, 0U);
    voter.snapshots.open();
}

TEST(NodeThreads, ASnapshotFromACopyCompactsTheLogAndIsRecovered) {
    SoleVoter voter;
    {
        Node node(voter.parts());
        for (int i = 0; i < 15; ++i) {
            node.submit("x").get();
        }
        voter.compacted.get_future().wait();
    }

    ASSERT_TRUE(voter.stored.snapshot);
    EXPECT_LT(voter.stored.entries.size(), 10U);
    EXPECT_EQ(Node(voter.parts()).query("").get().value, "15");
}

TEST(NodeThreads, QueriesAreAnsweredWhileTheLogStoreWrites) {
    SoleVoter voter;
    Node node(voter.parts());
    node.submit("x").get();

    voter.writes.close();
    std::future<replica::Reply> second = node.submit("x");
    voter.writes.await_arrival();

    EXPECT_EQ(node.query("", replica::Freshness::stale).get().value, "1");
    EXPECT_EQ(second.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
    voter.writes.open();
    EXPECT_EQ(second.get().value, "2");
}

TEST(NodeThreads, StopWaitsForTheWriteInProgress) {
    SoleVoter voter;
    Node node(voter.parts());
    const Index first = node.submit("x").get().position.index;
    voter.writes.close();
    std::future<replica::Reply> second = node.submit("x");
    voter.writes.await_arrival();

    const std::jthread opener([&] {
        EXPECT_EQ(second.get().status, replica::ReplyStatus::unknown);
        voter.writes.open();
    });
    node.stop();

    EXPECT_GT(voter.stored.entries.back().index, first);
}

TEST(NodeThreads, AnExceptionOfTheStateMachineStopsTheNode) {
    SoleVoter voter;
    Node node(voter.parts());

    EXPECT_EQ(node.submit("throw").get().status, replica::ReplyStatus::unknown);
    EXPECT_EQ(node.status().failure, "a bad command");
}

}  // namespace
}  // namespace squall::raft::api
