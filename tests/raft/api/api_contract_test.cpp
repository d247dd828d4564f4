// Misuse and rare orders of calls in Broadcaster, Raft, commands and Election, which the random
// sequences of api_life_cycle_test.cpp do not produce.
#include <atomic>
#include <future>
#include <mutex>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/api/broadcaster.hpp"
#include "raft/api/commands.hpp"
#include "raft/api/memory_network.hpp"
#include "raft/api/named_election.hpp"
#include "raft/api/node_name.hpp"
#include "raft/api/raft.hpp"
#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api::api_contract_test {
namespace {

using namespace std::chrono_literals;
using node::test::eventually;
using replica::ReplyStatus;
using testing::ElementsAre;
using testing::HasSubstr;

replica::ReplicaConfig alone() {
    replica::ReplicaConfig config;
    config.core.id = 1;
    config.core.voters = {1};
    config.core.heartbeat_interval = 5ms;
    config.core.election_timeout_min = 20ms;
    config.core.election_timeout_max = 40ms;
    return config;
}

class Lines {
  public:
    [[nodiscard]] Logger logger() {
        return [this](LogLevel, std::string_view line) {
            const std::scoped_lock lock(mutex_);
            lines_.emplace_back(line);
        };
    }

    [[nodiscard]] std::ptrdiff_t count(std::string_view part) const {
        const std::scoped_lock lock(mutex_);
        return std::ranges::count_if(lines_, [part](const std::string& line) {
            return line.find(part) != std::string::npos;
        });
    }

  private:
    mutable std::mutex mutex_;
    std::vector<std::string> lines_;
};

TEST(BroadcasterContract, DeliveryEndsWhenTheNodeIsStoppedDirectly) {
    MemoryNetwork network;
    MemoryLogStore log;
    Lines lines;
    Broadcaster broadcaster(
        {.config = alone(), .log = log, .transport = network.at(1), .logger = lines.logger()});
    broadcaster.broadcast("a", nullptr);

    EXPECT_THROW(broadcaster.deliver(nullptr), std::invalid_argument);
    std::string received;
    broadcaster.deliver([&](const Delivery& message) {
        received += message.bytes;
        broadcaster.node().stop();
    });

    EXPECT_EQ(received, "a");
    EXPECT_EQ(lines.count("node 1: leader in term 1"), 1);
}

TEST(BroadcasterContract, TheConsumerMayDestroyIt) {
    MemoryNetwork network;
    MemoryLogStore log;
    auto broadcaster = std::make_unique<Broadcaster>(BroadcasterParts{alone(), log, network.at(1)});
    broadcaster->broadcast("a").wait();
    broadcaster->broadcast("b").wait();

    std::string received;
    broadcaster->deliver([&](const Delivery& message) {
        received += message.bytes;
        broadcaster.reset();
    });

    EXPECT_EQ(received, "ab");
}

class Stateless final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view) override { return replica::Outcome{}; }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override { return ""; }

    [[nodiscard]] std::string snapshot() const override { return {}; }

    [[nodiscard]] bool restore(std::string_view) override { return true; }
};

/// A node whose calls all fail, after `on_call`.
struct LoneRaft final : RaftNetwork {
    std::optional<std::string> append_entries(NodeId, const std::string&) override {
        return call();
    }

    std::optional<std::string> vote(NodeId, const std::string&) override { return call(); }

    std::optional<std::string> install_snapshot(NodeId, const std::string&) override {
        return call();
    }

    std::optional<std::string> call() {
        ++calls;
        on_call();
        return std::nullopt;
    }

    void lead() {
        ASSERT_TRUE(raft.initialize({1}).applied);
        ASSERT_TRUE(
            eventually([this] { return raft.client_write("").get().status == ReplyStatus::ok; }));
    }

    std::function<void()> on_call = [] {};
    std::atomic<int> calls = 0;
    Lines lines;
    MemoryLogStore log;
    Raft raft{1, alone(), *this, log, [] { return std::make_unique<Stateless>(); }, lines.logger()};
};

TEST(RaftContract, ANetworkCallMayShutItDownWhileAnotherThreadDoes) {
    LoneRaft node;
    std::atomic<bool> ended = false;
    node.on_call = [&] {
        EXPECT_FALSE(
            node.raft.wait_for([](const Metrics&) { return false; }, Raft::Patience::max()));
        node.raft.shutdown();
        ended = true;
    };
    node.raft.initialize({1, 2});
    ASSERT_TRUE(eventually([&] { return node.calls > 0; }));

    node.raft.shutdown();

    EXPECT_TRUE(ended);
}

TEST(RaftContract, ANetworkCallAloneStopsIt) {
    LoneRaft node;
    node.on_call = [&] { node.raft.shutdown(); };

    node.raft.initialize({1, 2});

    EXPECT_TRUE(eventually(
        [&] { return node.raft.client_read("").get().message == "the node has stopped"; }));
}

TEST(RaftContract, CallsAfterAShutdownEndAtOnce) {
    LoneRaft node;

    node.raft.shutdown();

    EXPECT_EQ(node.raft.initialize({1}, 1h).status, ReplyStatus::unknown);
    EXPECT_EQ(node.raft.add_learner(2, "", 1h).message, "the node has stopped");
    EXPECT_EQ(node.raft.change_membership({2}, 1h).message, "the node has stopped");
}

TEST(RaftContract, ReportsMisuse) {
    LoneRaft node;
    EXPECT_EQ(node.raft.initialize({1, joining_mark}).status, ReplyStatus::malformed);
    node.lead();

    EXPECT_THROW(node.raft.wait_for(nullptr), std::invalid_argument);
    EXPECT_EQ(node.raft.add_learner(joining_mark, "").status, ReplyStatus::malformed);
    EXPECT_EQ(node.raft.change_membership({1, joining_mark}).status, ReplyStatus::malformed);
    node.raft.client_write("", nullptr);
    node.raft.client_write(
        "", [&](const replica::Reply&) { static_cast<void>(node.raft.add_learner(2, "", 1h)); });

    const auto failed =
        node.raft.wait_for([](const Metrics& now) { return !now.failure.empty(); }, 1min);
    EXPECT_THAT(failed.value().failure, HasSubstr("waits for its own node"));
}

TEST(RaftContract, AddLearnerKeepsTheRoleOfAFutureVoter) {
    LoneRaft node;
    node.lead();
    ASSERT_TRUE(eventually([&] {
        static_cast<void>(node.raft.change_membership({1, 2}, 10ms));
        return !node.raft.metrics().membership.joining.empty();
    }));

    for (const NodeId id : {1U, 2U, 3U}) {
        EXPECT_EQ(node.raft.add_learner(id, "there", Raft::Patience::max()).status,
                  ReplyStatus::ok);
    }

    const Membership members = node.raft.metrics().membership;
    EXPECT_THAT(members.voters, ElementsAre(1));
    EXPECT_THAT(members.joining, ElementsAre(2));
    EXPECT_THAT(members.learners, ElementsAre(3));
}

TEST(RaftContract, LogsAFailingPeerOnce) {
    LoneRaft node;
    node.lead();

    ASSERT_EQ(node.raft.add_learner(2, "", 1min).status, ReplyStatus::ok);
    ASSERT_TRUE(eventually([&] { return node.calls > 3; }));

    EXPECT_EQ(node.lines.count("node 1: append_entries to n2 returned nothing"), 1);
    EXPECT_EQ(node.lines.count("node 1: leader in term"), 1);
}

void commit(commands::Client& client) {
    ASSERT_TRUE(eventually(
        [&] { return std::holds_alternative<commands::Appended>(client.commit_cmd("a", 1min)); }));
}

TEST(CommandsContract, WorksWithExtremeSnapshotIntervals) {
    for (const Index interval : {Index{0}, ~Index{0}}) {
        MemoryNetwork network;
        MemoryLogStore log;
        for (const Index each : {Index{1}, interval}) {
            auto node = commands::run({.core = alone().core,
                                       .log = log,
                                       .transport = network.at(1),
                                       .snapshot_interval = each});
            commit(node.client);
        }
    }
}

TEST(CommandsContract, ReportsMisuse) {
    MemoryNetwork network;
    MemoryLogStore log;
    Lines lines;
    auto node = commands::run(
        {.core = alone().core, .log = log, .transport = network.at(1), .logger = lines.logger()});
    commit(node.client);
    const auto refusal = [&](std::vector<MemberChange> changes) {
        const auto error =
            std::get<commands::Error>(node.client.change_members(std::move(changes), 1min));
        EXPECT_FALSE(error.may_take_effect);
        return error.text;
    };

    EXPECT_THAT(refusal({{1, MemberChange::To::nobody}}), HasSubstr("no voter"));
    EXPECT_THAT(refusal({{2, MemberChange::To::nobody}, {2}}), HasSubstr("named twice"));
    EXPECT_TRUE(std::get<commands::Error>(node.client.change_members({{2}}, 20ms)).may_take_effect);
    EXPECT_THROW(commands::Client(nullptr).stop(), std::logic_error);
    EXPECT_EQ(lines.count("node 1: leader in term 1"), 1);
}

/// Its `write` can be made to block, or to wait for the node.
struct GatedStore final : LogStore {
    [[nodiscard]] Recovered recover() override { return {}; }

    void write(std::span<const Persist>) override {
        blocked.wait(true);
        if (commands::Client* const own = waits_for) {
            static_cast<void>(own->append_cmd(""));
        }
    }

    std::atomic<bool> blocked = false;
    std::atomic<commands::Client*> waits_for = nullptr;
};

TEST(CommandsContract, RefusesCommandsInsteadOfQueuingThemForAHangingDisk) {
    MemoryNetwork network;
    GatedStore log;
    auto node = commands::run({alone().core, log, network.at(1)});
    commit(node.client);
    const std::string command(longest_message_bytes, 'x');

    log.blocked = true;
    bool refused = false;
    for (int i = 0; i < 200 && !refused; ++i) {
        const auto response = node.client.commit_cmd(command, 0ms);
        const auto* error = std::get_if<commands::Error>(&response);
        refused = error == nullptr || !error->may_take_effect;
    }
    log.blocked = false;
    log.blocked.notify_all();

    EXPECT_TRUE(refused);
}

TEST(CommandsContract, AStoreThatWaitsForItsOwnNodeStopsIt) {
    MemoryNetwork network;
    GatedStore log;
    auto node = commands::run({alone().core, log, network.at(1)});
    commit(node.client);

    log.waits_for = &node.client;
    const auto response = node.client.commit_cmd("b", 1min);

    EXPECT_THAT(std::get<commands::Error>(response).text, HasSubstr("waits for its own node"));
    node.client.stop();
}

NamedElectionParts lone_candidate(std::string id) {
    return {.id = std::move(id),
            .min_node = 0,
            .election_timeout = 30ms,
            .heartbeat_interval = 5ms,
            .send = [](const std::string&, std::string_view) {}};
}

TEST(ElectionContract, AnExceptionFromEveryCallOfOnChangeEndsOnlyTheElection) {
    Lines lines;
    NamedElectionParts parts = lone_candidate("anna");
    parts.on_change = [](const NamedElectionStatus&) { throw std::runtime_error("always"); };
    parts.logger = lines.logger();
    NamedElection election(std::move(parts));

    ASSERT_TRUE(eventually([&] { return election.status().ended; }));
    election.stop();

    EXPECT_EQ(election.status().failure, "always");
    EXPECT_EQ(lines.count("node anna: leader anna in term"), 1);
    EXPECT_EQ(lines.count("node anna: stopped: always"), 1);
}

TEST(ElectionContract, OnChangeMayDestroyItAndIsNotCalledAgain) {
    std::promise<std::unique_ptr<NamedElection>> handed;
    auto received = handed.get_future();
    std::atomic<int> calls = 0;
    auto alive = std::make_shared<int>();
    const std::weak_ptr<int> callback = alive;
    NamedElectionParts parts = lone_candidate("anna");
    parts.on_change = [&, alive = std::move(alive)](const NamedElectionStatus&) {
        if (++calls == 1) {
            received.get().reset();
        }
    };

    handed.set_value(std::make_unique<NamedElection>(std::move(parts)));

    ASSERT_TRUE(eventually([&] { return callback.expired(); }));
    EXPECT_EQ(calls, 1);
}

TEST(ElectionContract, RefusesIdsThatCollide) {
    const std::string one = "127.0.0.1:333";
    const std::string other = "127.0.2.1:19786";
    ASSERT_EQ(node_id_of(one), node_id_of(other));
    NamedElection same(lone_candidate(one));
    NamedElection third(lone_candidate("third"));
    third.add_node(one);
    third.remove_node(one);

    EXPECT_THROW(same.add_node(other), std::invalid_argument);
    EXPECT_THROW(third.add_node(other), std::invalid_argument);
    third.add_node(one);
    same.remove_node(other);
    EXPECT_TRUE(eventually([&] { return same.status().leader == one; }));
}

TEST(ElectionContract, RefusesATimeoutThatOverflows) {
    NamedElectionParts parts = lone_candidate("anna");
    parts.election_timeout = Duration::max();

    EXPECT_THROW(NamedElection(std::move(parts)).stop(), std::invalid_argument);
}

}  // namespace
}  // namespace squall::raft::api::api_contract_test
