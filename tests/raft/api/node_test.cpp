// Three nodes of one process, with threads and real time: no test here depends on how long
// something takes, only on what comes in the end.
#include "raft/api/node.hpp"

#include <algorithm>
#include <future>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/api/memory_network.hpp"

namespace squall::raft::api {
namespace {

using replica::Reply;
using replica::ReplyStatus;

/// Keeps all commands in their order; answers with how many there are.
class Lines final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        if (command.empty()) {
            return std::nullopt;
        }
        text_ += std::string(command) + "\n";
        return replica::Outcome{true, std::to_string(++count_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return text_;
    }

    [[nodiscard]] std::string snapshot() const override { return text_; }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        text_ = bytes;
        count_ = std::count(text_.begin(), text_.end(), '\n');
        return true;
    }

  private:
    std::string text_;
    std::ptrdiff_t count_ = 0;
};

std::unique_ptr<replica::StateMachine> make_lines() {
    return std::make_unique<Lines>();
}

class Cluster {
  public:
    /// A test that needs the first leader to stay in office passes a long timeout.
    explicit Cluster(Duration election_timeout = std::chrono::milliseconds(100))
        : election_timeout_(election_timeout) {
        for (const NodeId id : {1U, 2U, 3U}) {
            start(id);
        }
    }

    void start(NodeId id) {
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = {1, 2, 3};
        config.core.heartbeat_interval = std::chrono::milliseconds(20);
        config.core.election_timeout_min = election_timeout_;
        config.core.election_timeout_max = 2 * election_timeout_;
        config.core.compaction_margin = 0;
        config.snapshot_interval = 10;
        nodes_[id] = std::make_unique<Node>(
            NodeParts{config, logs_[id], network.at(id), make_lines, {}, {}});
    }

    void stop(NodeId id) { nodes_[id].reset(); }

    Node& operator[](NodeId id) { return *nodes_.at(id); }

    /// As soon as somebody leads.
    NodeId leader() {
        while (true) {
            for (const auto& [id, node] : nodes_) {
                if (node && node->status().core.role == Role::leader) {
                    return id;
                }
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    }

    MemoryNetwork network;

  private:
    Duration election_timeout_;
    std::map<NodeId, MemoryLogStore> logs_;
    std::map<NodeId, std::unique_ptr<Node>> nodes_;
};

TEST(Node, WhatIsSubmittedAnywhereTakesEffectOnceAndInOrder) {
    Cluster cluster;
    std::vector<std::future<Reply>> replies;
    std::string expected;

    for (int i = 0; i < 100; ++i) {
        replies.push_back(cluster[2].submit(std::to_string(i)));
        expected += std::to_string(i) + "\n";
    }

    for (int i = 0; i < 100; ++i) {
        EXPECT_EQ(replies[static_cast<std::size_t>(i)].get().value, std::to_string(i + 1));
    }
    EXPECT_EQ(cluster[1].query("").get().value, expected);
    EXPECT_EQ(cluster[3].query("").get().value, expected);
}

TEST(Node, SubmissionsOutliveALeaderThatIsCutOff) {
    Cluster cluster;
    EXPECT_EQ(cluster[1].submit("a").get().status, ReplyStatus::ok);
    const NodeId old = cluster.leader();

    cluster.network.isolate(old);
    std::future<Reply> of_the_old = cluster[old].submit("b");
    const NodeId other = old % 3 + 1;
    EXPECT_EQ(cluster[other].submit("c").get().value, "2");
    cluster.network.heal();

    EXPECT_EQ(of_the_old.get().value, "3");
    EXPECT_EQ(cluster[other].query("").get().value, "a\nc\nb\n");
}

TEST(Node, ComesBackWithWhatItsLogStoreHolds) {
    Cluster cluster;
    for (int i = 0; i < 50; ++i) {
        cluster[1].submit(std::to_string(i)).get();
    }

    for (const NodeId id : {1U, 2U, 3U}) {
        cluster.stop(id);
    }
    for (const NodeId id : {1U, 2U, 3U}) {
        cluster.start(id);
    }

    EXPECT_EQ(cluster[3].submit("more").get().value, "51");
}

TEST(Node, OnlyALeaderTakesAProposal) {
    Cluster cluster(std::chrono::seconds(1));
    const NodeId leader = cluster.leader();

    const Reply refused = cluster[leader % 3 + 1].propose("x").get();
    const Reply taken = cluster[leader].propose("x").get();

    EXPECT_EQ(refused.status, ReplyStatus::not_leader);
    // Its first entry may not be committed yet, which a proposal does not need.
    EXPECT_EQ(taken.status, ReplyStatus::ok);
    EXPECT_EQ(taken.value, "1");
}

TEST(Node, ALeaderTellsHowFarTheOthersAre) {
    Cluster cluster;
    const Index written = cluster[1].submit("x").get().position.index;

    NodeId leader = no_node;
    std::map<NodeId, Index> replicated;
    while (replicated.size() != 2 ||
           std::ranges::any_of(replicated, [&](auto& peer) { return peer.second < written; })) {
        leader = cluster.leader();
        replicated = cluster[leader].status().replicated;
    }

    EXPECT_FALSE(replicated.contains(leader));
}

TEST(Node, ACommandThatTheStateMachineCannotReadIsSaidToBeSo) {
    Cluster cluster;

    EXPECT_EQ(cluster[1].submit("").get().status, ReplyStatus::malformed);
    EXPECT_EQ(cluster[1].submit("x").get().value, "1");
}

TEST(Node, MembersChange) {
    Cluster cluster(std::chrono::seconds(1));

    EXPECT_EQ(cluster[2].submit("x").get().status, ReplyStatus::ok);

    // A leader that has just been elected is busy until its first entry is committed.
    Reply changed;
    do {
        changed = cluster[2].change_members({{3, MemberChange::To::nobody}}).get();
    } while (changed.status == ReplyStatus::overloaded);
    EXPECT_EQ(changed.status, ReplyStatus::ok);
    cluster.stop(3);

    EXPECT_EQ(cluster[2].submit("x").get().value, "2");
}

// Without a majority nothing is answered, and a program may go on submitting for hours.
TEST(Node, WhatWaitsForALeaderIsBounded) {
    MemoryNetwork network;
    MemoryLogStore log;
    replica::ReplicaConfig config;
    config.core.id = 1;
    config.core.voters = {1, 2, 3};
    Node node({config, log, network.at(1), make_lines, {}, {}});
    const std::string large(limits::inbox_bytes / 16, 'x');

    int refused = 0;
    for (int i = 0; i < 32; ++i) {
        const std::future<Reply> reply = node.submit(large);
        refused += reply.wait_for(std::chrono::seconds(0)) == std::future_status::ready ? 1 : 0;
    }

    EXPECT_EQ(refused, 32 - 15);
}

/// Takes so many writes.
class FailingLogStore final : public LogStore {
  public:
    [[nodiscard]] Recovered recover() override { return {}; }

    void write(std::span<const Persist>) override {
        if (left_-- == 0) {
            throw std::runtime_error("the disk is gone");
        }
    }

  private:
    int left_ = 3;
};

TEST(Node, StopsWhenItsLogStoreFails) {
    MemoryNetwork network;
    FailingLogStore log;
    replica::ReplicaConfig config;
    config.core.id = 1;
    config.core.voters = {1};
    std::promise<std::string> told;
    const auto on_status = [&told](const NodeStatus& status) {
        if (!status.failure.empty()) {
            told.set_value(status.failure);
        }
    };
    Node node({config, log, network.at(1), make_lines, on_status, {}});

    Reply reply;
    do {
        reply = node.submit("x").get();
    } while (reply.status == ReplyStatus::ok);

    EXPECT_EQ(told.get_future().get(), "the disk is gone");
    EXPECT_EQ(node.status().failure, "the disk is gone");
    EXPECT_EQ(node.submit("x").get().status, ReplyStatus::overloaded);
}

}  // namespace
}  // namespace squall::raft::api
