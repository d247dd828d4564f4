// A node of the library moves to another address with a copy of its directory.
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/api/commands.hpp"
#include "raft/api/tcp_transport.hpp"
#include "tests/raft/api/node_cluster.hpp"
#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api {
namespace {

class IgnoringMachine final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view) override {
        return replica::Outcome{true, ""};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override { return ""; }

    [[nodiscard]] std::string snapshot() const override { return ""; }

    [[nodiscard]] bool restore(std::string_view) override { return true; }
};

class DiskNotingTransport final : public Transport {
  public:
    /// Each `place` is another address, even if the system reuses a port.
    DiskNotingTransport(NodeId id, int place)
        : tcp(id, "127.0.0." + std::to_string(place) + ":0") {}

    void start(Receive receive) override { tcp.start(std::move(receive)); }

    void send(const Envelope& message) override { tcp.send(message); }

    void stop() override { tcp.stop(); }

    void know(const Membership& members) override { tcp.know(members); }

    void know_disk(DiskId disk) override {
        ++single_calls;
        tcp.know_disk(disk);
    }

    bool know_disks(const std::vector<DiskId>& all) override {
        disks = all;
        return takes_several ? tcp.know_disks(all) : Transport::know_disks(all);
    }

    TcpTransport tcp;
    bool takes_several = true;  ///< False: it behaves as if written before `know_disks` existed.
    int single_calls = 0;
    std::vector<DiskId> disks;
};

/// A `Node` or a command log. Node 1 is the only voter.
class MovableNode {
  public:
    MovableNode(bool is_command_log, NodeId id, LogStore& log, int place, bool several = true)
        : transport(id, place) {
        transport.takes_several = several;
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = id == 1 ? std::vector{id} : std::vector<NodeId>{};
        config.core.heartbeat_interval = std::chrono::milliseconds(5);
        config.core.election_timeout_min = std::chrono::milliseconds(30);
        config.core.election_timeout_max = std::chrono::milliseconds(60);
        if (is_command_log) {
            commands_.emplace(commands::run({config.core, log, transport}));
        } else {
            node_ = std::make_unique<Node>(NodeParts{
                config, log, transport, [] { return std::make_unique<IgnoringMachine>(); }});
        }
    }

    /// Tells this leader and node 2 each other's addresses.
    void point_to(MovableNode& learner) {
        Membership leader{1};
        leader.addresses[1] = transport.tcp.address();
        learner.transport.tcp.know(leader);
        const MemberChange change{2, MemberChange::To::learner, learner.transport.tcp.address()};
        await_condition([&] {
            return node_ ? node_->change_members({change}).get().status == replica::ReplyStatus::ok
                         : std::holds_alternative<Membership>(
                               commands_->client.change_members({change}, std::chrono::minutes(1)));
        });
    }

    [[nodiscard]] Membership members() const {
        return node_ ? node_->status().members : commands_->client.members();
    }

    [[nodiscard]] Status status() const {
        return node_ ? node_->status().core : commands_->client.status();
    }

    /// Returns node 2's disk id once the cluster has recorded it and `learner` has all entries.
    [[nodiscard]] DiskId settled_disk(const MovableNode& learner) const {
        Membership now;
        await_condition([&] {
            now = members();
            return now.disks.contains(2) && now.moving.empty() && learner.members() == now &&
                   now.addresses.at(2) == learner.transport.tcp.address() &&
                   learner.status().durable == status().last;
        });
        return now.disks.at(2);
    }

    void stop() { node_ ? node_->stop() : commands_->client.stop(); }

    DiskNotingTransport transport;

  private:
    std::unique_ptr<Node> node_;
    std::optional<commands::Commands> commands_;
};

class LibraryMoves : public testing::TestWithParam<bool> {
  protected:
    MemoryLogStore leader_log_;
    MovableNode leader_{GetParam(), 1, leader_log_, 1};
};

TEST_P(LibraryMoves, TheCopyGetsANewIdAndTheOriginalIsRefused) {
    const node::test::TemporaryDirectory directory;
    DiskLogStore original_log(directory.path() / "original", 2);
    {
        MovableNode original(GetParam(), 2, original_log, 1);
        leader_.point_to(original);
        ASSERT_EQ(leader_.settled_disk(original), original_log.disk());
    }
    std::filesystem::copy(directory.path() / "original", directory.path() / "copy");
    std::vector<DiskId> ids{original_log.disk()};
    {
        DiskLogStore log(directory.path() / "copy", 2);
        MovableNode copy(GetParam(), 2, log, 2);
        leader_.point_to(copy);
        ids.push_back(leader_.settled_disk(copy));
        copy.stop();
        ASSERT_NE(ids.back(), ids.front());
        EXPECT_EQ(copy.transport.disks, ids);
    }
    EXPECT_EQ(DiskLogStore(directory.path() / "copy", 2).disks(), ids);

    MovableNode original(GetParam(), 2, original_log, 1);
    const Index held = original.status().last;
    leader_.point_to(original);

    await_condition([&] { return original.status().refusals.other_disk > 0; });
    EXPECT_EQ(original.status().last, held);
    EXPECT_EQ(leader_.members().disks.at(2), ids.back());
}

TEST_P(LibraryMoves, AStoreInMemoryKeepsTheIdOfEveryMove) {
    MemoryLogStore log;
    std::vector<DiskId> ids;
    for (const int place : {1, 2, 3}) {
        MovableNode learner(GetParam(), 2, log, place);
        leader_.point_to(learner);
        ids.push_back(leader_.settled_disk(learner));
    }

    EXPECT_EQ(log.disks(), ids);
}

TEST_P(LibraryMoves, ATransportThatKnowsOneDiskKeepsItsId) {
    MemoryLogStore leader_log;
    MemoryLogStore log;
    testing::internal::CaptureStderr();
    MovableNode leader(GetParam(), 1, leader_log, 1, false);
    EXPECT_NE(testing::internal::GetCapturedStderr().find("override Transport::know_disks"),
              std::string::npos);
    for (const int place : {1, 2}) {
        MovableNode learner(GetParam(), 2, log, place, false);
        leader.point_to(learner);

        EXPECT_EQ(leader.settled_disk(learner), log.disk());
        learner.stop();
        EXPECT_EQ(learner.transport.single_calls, 1);
    }
}

TEST_P(LibraryMoves, ARefusedNodeLeavesTheTransportOfAnotherAlone) {
    MemoryLogStore log;
    replica::ReplicaConfig config;
    config.core.id = 2;
    const auto make = [] { return std::make_unique<IgnoringMachine>(); };

    EXPECT_THROW(Node(NodeParts{config, log, leader_.transport, make}), std::logic_error);

    leader_.stop();
    EXPECT_EQ(leader_.transport.single_calls, 1);
    EXPECT_EQ(leader_.transport.disks, leader_log_.disks());
}

TEST(TransportDefaults, ATransportThatIgnoresDisksAcceptsAllIds) {
    struct Plain final : Transport {
        void start(Receive /*receive*/) override {}

        void send(const Envelope& /*message*/) override {}

        void stop() override {}
    } transport;

    transport.know_disk(1);

    EXPECT_TRUE(transport.know_disks({1, 2}));
}

INSTANTIATE_TEST_SUITE_P(Apis,
                         LibraryMoves,
                         testing::Bool(),
                         [](const testing::TestParamInfo<bool>& api) {
                             return api.param ? "CommandLog" : "Node";
                         });

}  // namespace
}  // namespace squall::raft::api
