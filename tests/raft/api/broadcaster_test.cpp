// Three nodes of one process, with threads and real time: no test here depends on how long
// something takes, only on what comes in the end.
#include "raft/api/broadcaster.hpp"

#include <map>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "raft/api/memory_network.hpp"

namespace squall::raft::api {
namespace {

class Broadcasters {
  public:
    explicit Broadcasters(KeepLimits keep = {}) : keep_(keep) {
        for (const NodeId id : {1U, 2U, 3U}) {
            start(id, 1);
        }
    }

    void start(NodeId id, Position first) {
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = {1, 2, 3};
        config.core.heartbeat_interval = std::chrono::milliseconds(20);
        config.core.election_timeout_min = std::chrono::milliseconds(100);
        config.core.election_timeout_max = std::chrono::milliseconds(200);
        config.core.compaction_margin = 0;
        config.snapshot_interval = 10;
        nodes_[id] = std::make_unique<Broadcaster>(
            BroadcasterParts{config, logs_[id], network.at(id), first, keep_});
    }

    void stop(NodeId id) { nodes_[id].reset(); }

    Broadcaster& operator[](NodeId id) { return *nodes_.at(id); }

    MemoryNetwork network;

  private:
    KeepLimits keep_;
    std::map<NodeId, MemoryLogStore> logs_;
    std::map<NodeId, std::unique_ptr<Broadcaster>> nodes_;
};

/// The next messages, whose positions have to begin at `first` and to have no gaps.
std::vector<std::string> take_messages(Broadcaster& node, Position first, std::size_t count) {
    std::vector<std::string> messages;
    while (messages.size() < count) {
        if (std::optional<Delivery> message = node.next(std::chrono::seconds(10))) {
            EXPECT_EQ(message->position, first + messages.size());
            messages.push_back(std::move(message->bytes));
        }
    }
    return messages;
}

TEST(Broadcaster, EveryNodeDeliversTheSameOrder) {
    Broadcasters nodes;

    for (int i = 0; i < 50; ++i) {
        for (const NodeId id : {1U, 2U, 3U}) {
            nodes[id].broadcast(std::to_string(id) + ":" + std::to_string(i));
        }
    }

    const std::vector<std::string> order = take_messages(nodes[1], 1, 150);
    EXPECT_EQ(take_messages(nodes[2], 1, 150), order);
    EXPECT_EQ(take_messages(nodes[3], 1, 150), order);
    for (const std::string sender : {"1:", "2:", "3:"}) {
        int next = 0;
        for (const std::string& message : order) {
            next += message == sender + std::to_string(next) ? 1 : 0;
        }
        EXPECT_EQ(next, 50) << "messages of node " << sender << " are lost or out of order";
    }
}

TEST(Broadcaster, TellsTheSenderThePosition) {
    Broadcasters nodes;

    EXPECT_EQ(nodes[1].broadcast("a").get().position, 1U);
    const Broadcast second = nodes[2].broadcast("").get();

    EXPECT_EQ(second.outcome, Broadcast::Outcome::ordered);
    EXPECT_EQ(second.position, 2U);
    EXPECT_EQ(take_messages(nodes[3], 1, 2), (std::vector<std::string>{"a", ""}));
}

TEST(Broadcaster, AConsumerResumesWhereItWasAlthoughItsNodeNeedsASnapshot) {
    Broadcasters nodes;
    for (int i = 1; i <= 5; ++i) {
        nodes[1].broadcast(std::to_string(i)).get();
    }
    EXPECT_EQ(take_messages(nodes[3], 1, 5).back(), "5");

    nodes.stop(3);
    for (int i = 6; i <= 60; ++i) {
        nodes[1].broadcast(std::to_string(i)).get();
    }
    // The others have no entry left of those that the node has missed.
    while (nodes[1].node().status().core.base <= 20) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    nodes.start(3, 6);

    const std::vector<std::string> missed = take_messages(nodes[3], 6, 55);
    EXPECT_EQ(missed.front(), "6");
    EXPECT_EQ(missed.back(), "60");
}

TEST(Broadcaster, AConsumerThatIsTooLateLearnsWhereItCanGoOn) {
    Broadcasters nodes({.messages = 10});
    nodes.stop(3);
    for (int i = 1; i <= 60; ++i) {
        nodes[1].broadcast(std::to_string(i)).get();
    }

    nodes.start(3, 1);
    Position first_left = 0;
    while (first_left != 51) {
        try {
            EXPECT_FALSE(nodes[3].next(std::chrono::milliseconds(1)));
        } catch (const Forgotten& forgotten) {
            first_left = forgotten.first_left();
        }
    }
    nodes[3].skip_to(first_left);

    EXPECT_EQ(take_messages(nodes[3], 51, 10).back(), "60");
}

TEST(Broadcaster, DeliversToACallbackUntilItIsStopped) {
    Broadcasters nodes;
    std::vector<std::string> received;
    std::thread consumer([&] {
        nodes[2].deliver([&](const Delivery& message) {
            received.push_back(message.bytes);
            if (message.position == 1) {
                // A callback may wait for the broadcaster.
                EXPECT_EQ(nodes[2].broadcast("answer").get().position, 2U);
            } else {
                nodes[2].stop();
            }
        });
    });

    nodes[1].broadcast("question").get();
    consumer.join();

    EXPECT_EQ(received, (std::vector<std::string>{"question", "answer"}));
    EXPECT_EQ(nodes[2].broadcast("late").get().outcome, Broadcast::Outcome::refused);
}

TEST(Broadcaster, RefusesWhatIsTooLongToBeSent) {
    Broadcasters nodes;

    const Broadcast told = nodes[1].broadcast(std::string(longest_message_bytes + 1, 'x')).get();

    EXPECT_EQ(told.outcome, Broadcast::Outcome::refused);
    EXPECT_EQ(told.reason,
              "the message has 1048577 bytes, 1048576 are possible: broadcast it in parts");
}

/// Three guests each propose a dish: what is delivered first is eaten, wherever one asks.
TEST(Broadcaster, GuestsAgreeOnADishAlthoughOneIsAwayInBetween) {
    Broadcasters nodes;
    nodes.stop(3);
    nodes[1].broadcast("soup");
    nodes[2].broadcast("pizza");
    const std::string choice = take_messages(nodes[1], 1, 2).front();
    nodes.start(3, 1);

    nodes[3].broadcast("noodles");

    EXPECT_EQ(take_messages(nodes[2], 1, 1).front(), choice);
    EXPECT_EQ(take_messages(nodes[3], 1, 3).front(), choice);
}

}  // namespace
}  // namespace squall::raft::api
