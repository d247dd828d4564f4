// Three nodes of one process, with threads and real time: no test here depends on how long
// something takes, only on what comes in the end.
#include "raft/api/commands.hpp"

#include <future>
#include <map>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "raft/api/memory_network.hpp"

namespace squall::raft::api::commands {
namespace {

constexpr auto patience = std::chrono::seconds(60);

class Nodes {
  public:
    /// A test that needs the first leader to stay in office passes a long timeout.
    explicit Nodes(KeepLimits keep = {}, Duration election_timeout = std::chrono::milliseconds(100))
        : keep_(keep), election_timeout_(election_timeout) {
        for (const NodeId id : {1U, 2U, 3U}) {
            start(id, 1);
        }
    }

    void start(NodeId id, Index first) {
        CoreConfig core;
        core.id = id;
        core.voters = {1, 2, 3};
        core.heartbeat_interval = std::chrono::milliseconds(20);
        core.election_timeout_min = election_timeout_;
        core.election_timeout_max = 2 * election_timeout_;
        core.compaction_margin = 0;
        nodes_.emplace(id,
                       run({core,
                            logs_[id],
                            network.at(id),
                            first,
                            keep_,
                            {{1, "one:1"}, {2, "two:2"}, {3, "three:3"}},
                            10}));
    }

    void stop(NodeId id) { nodes_.erase(id); }

    Client& client(NodeId id) { return nodes_.at(id).client; }

    Committed& committed(NodeId id) { return nodes_.at(id).committed; }

    /// As soon as somebody leads.
    NodeId leader() {
        while (true) {
            for (const auto& [id, node] : nodes_) {
                if (node.client.status().role == Role::leader) {
                    return id;
                }
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    }

    struct Commit {
        NodeId node = no_node;  ///< Led. Its channel has the command by now.
        Index index = 0;
    };

    /// Commits it on whichever node leads.
    Commit commit(const std::string& command) {
        while (true) {
            const NodeId node = leader();
            const AppendResponse response = client(node).commit_cmd(command, patience);
            if (const auto* appended = std::get_if<Appended>(&response)) {
                return {node, appended->index};
            }
        }
    }

    /// The next commands of this node.
    std::vector<std::string> take(NodeId id, std::size_t count) {
        std::vector<std::string> commands;
        Index last = 0;
        while (commands.size() < count) {
            if (std::optional<Delivery> command = committed(id).next(patience)) {
                EXPECT_GT(command->position, last);
                last = command->position;
                commands.push_back(std::move(command->bytes));
            }
        }
        return commands;
    }

    MemoryNetwork network;

  private:
    KeepLimits keep_;
    Duration election_timeout_;
    std::map<NodeId, MemoryLogStore> logs_;
    std::map<NodeId, Commands> nodes_;
};

TEST(Commands, EveryNodeYieldsACommandAtTheIndexThatTheClientWasTold) {
    Nodes nodes({}, std::chrono::seconds(1));

    AppendResponse response;
    do {
        response = nodes.client(nodes.leader()).append_cmd("a");
    } while (!std::holds_alternative<Appended>(response));

    for (const NodeId id : {1U, 2U, 3U}) {
        const std::optional<Delivery> command = nodes.committed(id).next(patience);
        ASSERT_TRUE(command);
        EXPECT_EQ(command->position, std::get<Appended>(response).index);
        EXPECT_EQ(command->bytes, "a");
    }
}

TEST(Commands, OthersNameTheLeader) {
    Nodes nodes({}, std::chrono::seconds(1));
    const std::map<NodeId, std::string> addresses{{1, "one:1"}, {2, "two:2"}, {3, "three:3"}};

    NodeId leader = no_node;
    std::optional<std::string> named;
    do {
        leader = nodes.leader();
        const AppendResponse response = nodes.client(leader % 3 + 1).append_cmd("a");
        if (const auto* not_leader = std::get_if<NotLeader>(&response)) {
            named = not_leader->address;
        }
    } while (!named);

    EXPECT_EQ(named, addresses.at(leader));
}

TEST(Commands, ACommandOfALeaderThatIsCutOffIsDropped) {
    Nodes nodes;
    AppendResponse dropped;

    // A leader that has noticed that it is alone refuses the command at once.
    do {
        const NodeId old = nodes.leader();
        const Index last = nodes.client(old).status().last;
        nodes.network.isolate(old);
        std::future<AppendResponse> answer =
            std::async(std::launch::async, [client = nodes.client(old)]() mutable {
                return client.commit_cmd("x", std::chrono::hours(2));
            });
        while (nodes.client(old).status().last == last &&
               nodes.client(old).status().role == Role::leader) {
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
        // The others elect a leader and go on without it.
        AppendResponse other = NotLeader{};
        for (NodeId id = old; !std::holds_alternative<Appended>(other);) {
            id = id % 3 + 1;
            other = id == old ? other : nodes.client(id).commit_cmd("y", patience);
        }
        nodes.network.heal();
        dropped = answer.get();
    } while (std::holds_alternative<NotLeader>(dropped));

    ASSERT_TRUE(std::holds_alternative<Error>(dropped));
    EXPECT_EQ(std::get<Error>(dropped).text,
              "another leader has dropped the command: append it again");
    EXPECT_FALSE(std::get<Error>(dropped).may_take_effect);
}

TEST(Commands, ACommandThatIsNotCommittedInTimeMayStillBe) {
    Nodes nodes;

    AppendResponse response;
    do {
        response = nodes.client(nodes.leader()).commit_cmd("x", {});
    } while (!std::holds_alternative<Error>(response));

    EXPECT_TRUE(std::get<Error>(response).may_take_effect);
}

TEST(Commands, CurrentNamesWhatAStateHasToContain) {
    Nodes nodes;
    const Index index = nodes.commit("a").index;

    for (const NodeId id : {1U, 2U, 3U}) {
        CurrentResponse current;
        do {
            current = nodes.client(id).current(patience);
        } while (!std::holds_alternative<Index>(current));
        EXPECT_EQ(std::get<Index>(current), index);
        // It is in the channel already.
        EXPECT_EQ(nodes.committed(id).next({})->position, index);
    }
}

TEST(Commands, AConsumerResumesAtAnIndexAlthoughItsNodeNeedsASnapshot) {
    Nodes nodes;
    const Index first = nodes.commit("0").index;
    EXPECT_EQ(nodes.take(3, 1).front(), "0");
    nodes.stop(3);
    NodeId leader = no_node;
    for (int i = 1; i <= 60; ++i) {
        leader = nodes.commit(std::to_string(i)).node;
    }
    // The leader has no entry left of those that the node has missed.
    while (nodes.client(leader).status().base <= first + 1) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }

    nodes.start(3, first + 1);

    const std::vector<std::string> missed = nodes.take(3, 60);
    EXPECT_EQ(missed.front(), "1");
    EXPECT_EQ(missed.back(), "60");
}

TEST(Commands, AClusterComesBackWithItsCommands) {
    Nodes nodes;
    for (int i = 0; i < 25; ++i) {
        nodes.commit(std::to_string(i));
    }

    for (const NodeId id : {1U, 2U, 3U}) {
        nodes.stop(id);
    }
    for (const NodeId id : {1U, 2U, 3U}) {
        nodes.start(id, 1);
    }

    nodes.commit("more");
    EXPECT_EQ(nodes.take(2, 26).back(), "more");
}

TEST(Commands, AConsumerThatIsTooLateLearnsWhereItCanGoOn) {
    Nodes nodes({.messages = 5});
    NodeId node = no_node;
    for (int i = 0; i < 20; ++i) {
        node = nodes.commit(std::to_string(i)).node;
    }

    try {
        static_cast<void>(nodes.committed(node).next(patience));
        FAIL() << "the first command was neither yielded nor reported";
    } catch (const Forgotten& forgotten) {
        nodes.committed(node).skip_to(forgotten.first_left());
    }

    EXPECT_EQ(nodes.take(node, 5).back(), "19");
}

TEST(Commands, AfterAStopTheChannelYieldsWhatIsLeft) {
    Nodes nodes;
    const NodeId node = nodes.commit("a").node;

    nodes.client(node).stop();

    EXPECT_FALSE(nodes.committed(node).ended());
    EXPECT_EQ(nodes.committed(node).next({})->bytes, "a");
    EXPECT_TRUE(nodes.committed(node).ended());
    EXPECT_FALSE(nodes.committed(node).next(patience));
    EXPECT_TRUE(std::holds_alternative<Error>(nodes.client(node).append_cmd("late")));
}

/// Appends commands to the store of a stopped only voter, and runs it until they are applied.
/// Returns the index of its snapshot then.
Index snapshot_after(MemoryLogStore& log,
                     std::size_t count,
                     std::size_t bytes,
                     std::optional<Index> interval = std::nullopt) {
    const Recovered stored = log.recover();
    const Index last = stored.entries.empty() ? 0 : stored.entries.back().index;
    const Term term = stored.hard_state.term + 1;
    Persist write;
    write.hard_state = HardState{term, no_node};
    for (Index index = last + 1; index <= last + count; ++index) {
        write.append.push_back({term, index, EntryKind::command, std::string(bytes, 'x')});
    }
    log.adopt(std::move(write));
    MemoryNetwork network;
    Config config{{}, log, network.at(1)};
    config.core.id = 1;
    config.core.voters = {1};
    config.core.heartbeat_interval = std::chrono::milliseconds(2);
    config.core.election_timeout_min = std::chrono::milliseconds(10);
    config.core.election_timeout_max = std::chrono::milliseconds(20);
    config.snapshot_interval = interval.value_or(config.snapshot_interval);
    Client client = run(config).client;
    // The second command is written after any snapshot that the first has made due.
    for (int committed = 0; committed < 2;) {
        committed += std::holds_alternative<Appended>(client.commit_cmd("x", patience)) ? 1 : 0;
    }
    client.stop();
    return log.recover().snapshot.value_or(Snapshot{}).last.index;
}

TEST(Commands, ASnapshotWaitsUntilTheLogIsAsLargeAsThePreviousOne) {
    MemoryLogStore log;
    const Index first = snapshot_after(log, 10'000, 200);
    ASSERT_GE(first, 10'000U);

    EXPECT_EQ(snapshot_after(log, 10'100, 1), first);
    const Index second = snapshot_after(log, 1, 2'000'000);
    EXPECT_GT(second, first);
    EXPECT_GT(snapshot_after(log, 10, 1, 10), second);
}

class SlowLogStore final : public LogStore {
  public:
    [[nodiscard]] Recovered recover() override { return {}; }

    void write(std::span<const Persist>) override {
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
};

TEST(Commands, AppendsWaitForASlowDiskAndAreNotRefused) {
    MemoryNetwork network;
    SlowLogStore log;
    CoreConfig core;
    core.id = 1;
    core.voters = {1};
    core.max_uncommitted_bytes = 3000;
    auto [client, committed] = run({core, log, network.at(1)});
    while (!std::holds_alternative<Appended>(client.commit_cmd("x", patience))) {
        std::this_thread::yield();
    }

    for (int i = 0; i < 10; ++i) {
        EXPECT_TRUE(std::holds_alternative<Appended>(client.append_cmd(std::string(1000, 'x'))));
    }
}

/// Takes so many writes.
class FullLogStore final : public LogStore {
  public:
    [[nodiscard]] Recovered recover() override { return {}; }

    void write(std::span<const Persist>) override {
        if (left_-- == 0) {
            throw std::runtime_error("no space left");
        }
    }

  private:
    int left_ = 3;
};

TEST(Commands, ANodeWhoseLogStoreFailsSaysSoToBothEnds) {
    MemoryNetwork network;
    FullLogStore log;
    CoreConfig core;
    core.id = 1;
    core.voters = {1};
    auto [client, committed] = run({core, log, network.at(1)});

    AppendResponse response;
    do {
        response = client.commit_cmd("x", patience);
    } while (!std::holds_alternative<Error>(response));

    const auto drain = [&channel = committed] {
        while (channel.next(patience)) {
        }
    };
    EXPECT_THROW(drain(), std::runtime_error);
}

}  // namespace
}  // namespace squall::raft::api::commands
