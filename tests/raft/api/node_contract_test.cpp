// The contracts in raft/api/node.hpp: misuse, exceptions from user code, and calls that must
// complete.
#include <atomic>
#include <future>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/api/commands.hpp"
#include "raft/api/member.hpp"
#include "raft/membership.hpp"
#include "tests/raft/api/node_cluster.hpp"
#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api {
namespace {

using replica::Reply;
using replica::ReplyStatus;
using testing::HasSubstr;

/// Adds numbers, and throws on other text. Each result is padded with the command's trailing
/// spaces.
class StrictSum : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        if (command == "throw an int") {
            throw 7;  // NOLINT(hicpp-exception-baseclass)
        }
        std::size_t digits = 0;
        sum_ += std::stol(std::string(command), &digits);
        return replica::Outcome{true, std::to_string(sum_) + std::string(command.substr(digits))};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view plus) const override {
        return std::to_string(sum_ + std::stol(std::string(plus)));
    }

    [[nodiscard]] std::string snapshot() const override { return std::to_string(sum_); }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        sum_ = std::stol(std::string(bytes));
        return true;
    }

  private:
    long sum_ = 0;
};

class NodeContract : public testing::Test {
  protected:
    Node& start_alone() { return cluster_.start(cluster_.parts(1, {1})); }

    void expect_failure(const std::string& text) {
        await_condition([&] { return cluster_[1].status().stopped; });
        EXPECT_THAT(cluster_[1].status().failure, HasSubstr(text));
        EXPECT_THAT(cluster_[1].submit("1").get().message, HasSubstr(text));
    }

    node::test::TemporaryDirectory directory_;
    NodeCluster cluster_{[] { return std::make_unique<StrictSum>(); }};
};

TEST_F(NodeContract, UnusableArgumentsThrowAndLeaveThePartsUsable) {
    const std::vector<std::function<void(NodeParts&)>> mistakes{
        [](NodeParts& parts) { parts.config.core.id = 0; },
        [](NodeParts& parts) {
            parts.config.core.voters = {0, 1};
        },
        [](NodeParts& parts) {
            parts.config.core.voters = {1, 1};
        },
        [](NodeParts& parts) { parts.config.core.voters.resize(500, 1); },
        [](NodeParts& parts) { parts.config.core.heartbeat_interval = {}; },
        [](NodeParts& parts) { parts.config.core.election_timeout_max = {}; },
        [](NodeParts& parts) { parts.config.max_sessions = 0; },
        [](NodeParts& parts) { parts.request_timeout = {}; },
        [](NodeParts& parts) { parts.make_state_machine = nullptr; },
        [](NodeParts& parts) { parts.make_state_machine = [] { return nullptr; }; }};
    for (const auto& mistake : mistakes) {
        NodeParts parts = cluster_.parts(1, {1});
        mistake(parts);
        EXPECT_THROW(Node{parts}, std::invalid_argument);
    }
    EXPECT_EQ(start_alone().submit("1").get().value, "1");
}

TEST_F(NodeContract, AStoreServesOneNodeAtATimeAndRecoversForTheNext) {
    cluster_.logs[1] = std::make_unique<DiskLogStore>(directory_.path(), 1);
    Node& first = start_alone();
    ASSERT_EQ(first.submit("42").get().value, "42");
    EXPECT_THROW(Node{cluster_.parts(1, {1})}, std::logic_error);
    first.stop();
    {
        Node second(cluster_.parts(1, {1}));
        EXPECT_EQ(second.submit("1").get().value, "43");
    }
    cluster_.nodes.clear();
    cluster_.logs[1].reset();
    cluster_.logs[1] = std::make_unique<DiskLogStore>(directory_.path(), 1);
    EXPECT_EQ(start_alone().query("0").get().value, "43");
}

TEST_F(NodeContract, DestroyingAStoppedNodeLeavesItsTransportToTheNext) {
    cluster_.start_with_learners({2});
    std::unique_ptr<Node> old = std::move(cluster_.nodes[2]);
    old->stop();
    cluster_.start(cluster_.parts(2, {}));
    old.reset();
    EXPECT_EQ(cluster_[2].submit("3").get().value, "3");
}

TEST_F(NodeContract, AFailedQueryDoesNotStopTheNode) {
    const Reply reply = start_alone().query("five").get();
    EXPECT_EQ(reply.status, ReplyStatus::malformed);
    EXPECT_THAT(reply.message, HasSubstr("stol"));
    EXPECT_EQ(cluster_[1].query("5").get().value, "5");
}

TEST_F(NodeContract, AFailedApplyStopsTheNodeAgainAfterARestart) {
    EXPECT_EQ(start_alone().submit("five").get().status, ReplyStatus::unknown);
    expect_failure("stol");
    start_alone();
    expect_failure("stol");
}

TEST_F(NodeContract, AFatalCommandCompletesOnTheFollowerThatSubmittedIt) {
    cluster_.start_with_learners({2});
    EXPECT_THAT(cluster_[2].submit("five").get().message, HasSubstr("stol"));
}

TEST_F(NodeContract, AnExceptionOfAnyTypeStopsOnlyTheNode) {
    EXPECT_EQ(start_alone().submit("throw an int").get().status, ReplyStatus::unknown);
    expect_failure("not a std::exception");
}

TEST_F(NodeContract, ThrowingCallbacksStopTheNodeAndEveryRequestCompletes) {
    NodeParts parts = cluster_.parts(1, {1});
    parts.on_status = [](const NodeStatus& status) {
        if (status.stopped) {
            throw std::runtime_error("again");
        }
    };
    Node& node = cluster_.start(parts);
    std::atomic<int> completed = 0;
    node.query("0", [&](const Reply&) {
        for (int i = 0; i < 10; ++i) {
            node.submit("1", [&](const Reply&) {
                ++completed;
                throw std::runtime_error("a bad callback");
            });
        }
    });
    expect_failure("a bad callback");
    node.stop();
    EXPECT_EQ(completed, 10);
}

TEST_F(NodeContract, StopsFromSeveralThreadsAndFromACallback) {
    Node& node = start_alone();
    EXPECT_EQ(node.status().core.id, 1U);
    node.submit("1", nullptr);
    node.submit("1", [&](const Reply&) { node.stop(); });
    await_condition([&] { return node.status().stopped; });
    {
        const std::jthread one([&] { node.stop(); });
        const std::jthread two([&] { node.stop(); });
    }
    EXPECT_EQ(node.status().core.role, Role::follower);
    EXPECT_EQ(node.status().core.leader, no_node);
    EXPECT_EQ(node.status().failure, "");
}

TEST_F(NodeContract, ACallbackMayDestroyTheNodeAndItsStore) {
    Node& node = start_alone();
    std::promise<void> submitted;
    node.submit("1", [&, ready = submitted.get_future().share()](const Reply&) {
        ready.wait();
        cluster_.nodes.clear();
        cluster_.logs.clear();
    });
    const std::future<Reply> later = node.submit("1");
    submitted.set_value();
    later.wait();
    EXPECT_TRUE(cluster_.logs.empty());
    EXPECT_EQ(start_alone().submit("5").get().value, "5");
}

TEST_F(NodeContract, RequestsTimeOutWithoutAMajorityAndCommandsKeepTheirOrder) {
    NodeParts parts = cluster_.parts(1, {1, 2});
    parts.request_timeout = std::chrono::milliseconds(50);
    Node& node = cluster_.start(parts);
    EXPECT_EQ(node.submit("1").get().status, ReplyStatus::unknown);
    EXPECT_EQ(node.submit("10").get().status, ReplyStatus::unknown);
    EXPECT_EQ(node.query("0").get().status, ReplyStatus::not_leader);

    Node& other = cluster_.start(cluster_.parts(2, {1, 2}));
    await_condition([&] { return other.query("0").get().value == "11"; });
}

TEST_F(NodeContract, TheFirstTimeoutOfACommandWarnsAndTheMaximumNeverExpires) {
    std::atomic<int> warnings = 0;
    const auto start = [&](NodeId id, Duration timeout) -> Node& {
        NodeParts parts = cluster_.parts(id, {1, 2, 3, 4});
        parts.request_timeout = timeout;
        parts.logger = [&](LogLevel, std::string_view line) {
            warnings += line.find("applies it twice") != std::string_view::npos ? 1 : 0;
        };
        return cluster_.start(parts);
    };
    std::future<Reply> unlimited = start(1, Duration::max()).submit("1");
    Node& limited = start(2, std::chrono::milliseconds(1));

    EXPECT_EQ(limited.submit("0").get().status, ReplyStatus::unknown);
    EXPECT_EQ(limited.submit("0").get().status, ReplyStatus::unknown);
    start(3, Duration::max());
    EXPECT_EQ(unlimited.get().value, "1");
    cluster_.nodes.clear();
    EXPECT_EQ(warnings, 1);
}

TEST_F(NodeContract, AWipedMemberAndAJoinerRefuseRequestsInTime) {
    cluster_.start_with_learners({2});
    await_condition([&] { return cluster_[1].status().members.disks.contains(2); });
    cluster_.nodes.erase(2);
    cluster_.logs.erase(2);
    for (NodeParts parts : {cluster_.parts(2, {1, 2}), cluster_.parts(3, {})}) {
        parts.request_timeout = std::chrono::milliseconds(20);
        parts.logger = [](LogLevel, std::string_view) {};
        Node& node = cluster_.start(parts);
        await_condition([&] {
            return parts.config.core.id == 3 || node.status().core.refusals.other_disk > 0;
        });

        EXPECT_EQ(node.propose("1").get().status, ReplyStatus::not_leader);
        EXPECT_EQ(node.query("0").get().status, ReplyStatus::not_leader);
        EXPECT_EQ(node.submit("1").get().status, ReplyStatus::unknown);
    }
}

class ThreadNotingStore final : public LogStore {
  public:
    explicit ThreadNotingStore(Threading declared) : declared_(declared) {}

    [[nodiscard]] Recovered recover() override { return memory_.recover(); }

    void write(std::span<const Persist> writes) override {
        writer = std::this_thread::get_id();
        memory_.write(writes);
        for (const Persist& each : writes) {
            has_snapshot = has_snapshot || each.snapshot.has_value();
        }
    }

    [[nodiscard]] Threading threading() const override { return declared_; }

    [[nodiscard]] DiskId disk() const override { return identity; }

    [[nodiscard]] std::vector<DiskId> disks() const override { return identities; }

    DiskId identity = 7;
    std::vector<DiskId> identities{identity};
    std::thread::id writer;
    std::atomic<bool> has_snapshot = false;

  private:
    Threading declared_;
    MemoryLogStore memory_;
};

TEST_F(NodeContract, OnlyASerialStoreIsWrittenOnTheThreadOfTheStateMachine) {
    using enum LogStore::Threading;
    for (const LogStore::Threading declared : {unspecified, concurrent, serial}) {
        ThreadNotingStore store(declared);
        const NodeParts usual = cluster_.parts(1, {1});
        NodeParts parts{usual.config, store, usual.transport, usual.make_state_machine};
        std::thread::id applier;
        parts.on_applied = [&](const auto&, Index) { applier = std::this_thread::get_id(); };
        testing::internal::CaptureStderr();

        EXPECT_EQ(Node(parts).submit("1").get().value, "1");

        EXPECT_EQ(testing::internal::GetCapturedStderr().empty(), declared != unspecified);
        EXPECT_EQ(store.writer == applier, declared == serial);
    }
}

TEST_F(NodeContract, OnlyAStoreWithoutAnIdentityGetsAWarning) {
    for (const DiskId identity : {0U, 7U}) {
        ThreadNotingStore store(LogStore::Threading::serial);
        store.identity = identity;
        store.identities.resize(identity == 0 ? 0 : 1);
        const NodeParts usual = cluster_.parts(1, {1});
        testing::internal::CaptureStderr();

        Node(NodeParts{usual.config, store, usual.transport, usual.make_state_machine}).stop();

        const std::string errors = testing::internal::GetCapturedStderr();
        EXPECT_EQ(errors.find("LogStore::disk") != std::string::npos, identity == 0);
    }
}

TEST_F(NodeContract, AStoreThatCannotChangeItsIdentityGetsAWarningAndKeepsIt) {
    ThreadNotingStore store(LogStore::Threading::serial);
    store.identities.clear();
    const NodeParts usual = cluster_.parts(1, {1});
    testing::internal::CaptureStderr();
    Node node(NodeParts{usual.config, store, usual.transport, usual.make_state_machine});
    EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("LogStore::disks"));

    await_condition([&] { return node.status().members.disks.contains(1); });
    await_condition([&] {
        const MemberChange move{1, MemberChange::To::voter, "127.0.0.1:1"};
        return node.change_members({move}).get().status == ReplyStatus::ok;
    });

    EXPECT_THAT(node.status().members.moving, testing::IsEmpty());
    EXPECT_EQ(node.status().members.disks.at(1), store.identity);
}

/// The node checks commands while it takes its requests, so `decodes` can suspend it there.
class SuspendingSum final : public StrictSum, public replica::CheckedCommands {
  public:
    explicit SuspendingSum(std::function<void()> suspend) : suspend_(std::move(suspend)) {}

    [[nodiscard]] bool decodes(std::string_view command) const override {
        if (command == "suspend") {
            suspend_();
        }
        return command != "suspend";
    }

  private:
    std::function<void()> suspend_;
};

TEST_F(NodeContract, ALeaseThatEndsWhileRequestsAreTakenServesNoQuery) {
    constexpr std::uint64_t lease_ms = 300;
    NodeCluster cluster([&] {
        return std::make_unique<SuspendingSum>([&] {
            cluster.lose([](const Envelope&) { return true; });
            std::this_thread::sleep_for(std::chrono::milliseconds(lease_ms));
        });
    });
    cluster.start_with_learners({2});
    cluster.change({2, MemberChange::To::voter});
    std::promise<Reply> answer;
    await_condition([&] {
        const auto change = [&](Done done) {
            cluster[1].change_settings({{Setting::lease_ms, lease_ms}}, std::move(done));
        };
        return cluster[1].status().settled && future_of(change).get().status == ReplyStatus::ok;
    });
    // A round of heartbeats that begins under the new setting grants the lease.
    std::atomic<int> heartbeats = 0;
    cluster.lose([&](const Envelope& sent) {
        heartbeats += std::holds_alternative<HeartbeatReply>(sent.message) ? 1 : 0;
        return false;
    });
    await_condition([&] { return heartbeats >= 3; });

    // The callback runs on the node's thread, so the next step takes both requests.
    cluster[1].submit("1", [&](const Reply&) {
        cluster[1].submit("suspend", {});
        cluster[1].query(
            "0", [&](const Reply& reply) { answer.set_value(reply); }, replica::Freshness::current);
    });

    EXPECT_EQ(answer.get_future().get().status, ReplyStatus::not_leader);
    cluster.nodes.clear();
}

class CopyNotingSum final : public StrictSum {
  public:
    explicit CopyNotingSum(std::atomic<bool>& copied) : copied_(copied) {}

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        copied_ = true;
        auto made = std::make_unique<StrictSum>();
        EXPECT_TRUE(made->restore(snapshot()));
        return made;
    }

  private:
    std::atomic<bool>& copied_;
};

TEST_F(NodeContract, ASerialStoreGetsSnapshotsWithoutACopyForAnotherThread) {
    using enum LogStore::Threading;
    cluster_.config.snapshot_interval = 4;
    for (const LogStore::Threading declared : {concurrent, serial}) {
        ThreadNotingStore store(declared);
        std::atomic<bool> copied = false;
        const NodeParts usual = cluster_.parts(1, {1});
        const NodeParts parts{usual.config, store, usual.transport, [&] {
                                  return std::make_unique<CopyNotingSum>(copied);
                              }};
        std::optional<std::string> sum;
        {
            Node node(parts);
            await_condition([&] {
                sum = node.submit("1").get().value;
                return store.has_snapshot.load();
            });
        }

        EXPECT_EQ(copied, declared == concurrent);
        EXPECT_EQ(Node(parts).submit("0").get().value, sum);
    }
}

TEST_F(NodeContract, CommandsObeyTheThreadingOfTheStoreToo) {
    using enum LogStore::Threading;
    for (const LogStore::Threading declared : {concurrent, serial}) {
        ThreadNotingStore store(declared);
        const NodeParts usual = cluster_.parts(1, {1});
        commands::Config config{usual.config.core, store, usual.transport};
        std::thread::id stepper;
        config.logger = [&](LogLevel, std::string_view) { stepper = std::this_thread::get_id(); };
        auto running = commands::run(config);

        await_condition([&] {
            return std::holds_alternative<commands::Appended>(
                running.client.commit_cmd("x", std::chrono::seconds(40)));
        });
        running.client.stop();

        EXPECT_EQ(store.writer == stepper, declared == serial);
    }
}

TEST_F(NodeContract, TimedOutCommandsStillCountAgainstTheMemoryLimit) {
    NodeParts parts = cluster_.parts(1, {1, 2});
    parts.request_timeout = std::chrono::milliseconds(1);
    Node& node = cluster_.start(parts);
    const std::string large = "1" + std::string(limits::inbox_bytes / 4, ' ');
    for (int i = 0; i < 3; ++i) {
        EXPECT_EQ(node.submit(large).get().status, ReplyStatus::unknown);
    }
    EXPECT_EQ(node.submit(large).get().status, ReplyStatus::overloaded);
}

TEST_F(NodeContract, ATooLongFirstCommandDoesNotAffectTheNext) {
    Node& node = start_alone();
    EXPECT_EQ(node.submit(std::string(max_command_bytes, '1')).get().status,
              ReplyStatus::malformed);
    EXPECT_EQ(node.submit("1").get().value, "1");
}

TEST_F(NodeContract, ARemovedNodeRefusesRequestsUntilItIsAddedAgain) {
    cluster_.start_with_learners({2});
    cluster_.change({2, MemberChange::To::voter});
    await_condition([&] { return cluster_[2].status().members.voters.size() == 2; });
    cluster_.change({2, MemberChange::To::nobody});
    await_condition([&] { return cluster_[2].query("0").get().status == ReplyStatus::not_leader; });
    const Reply reply = cluster_[2].submit("1").get();
    EXPECT_EQ(reply.status, ReplyStatus::not_leader);
    EXPECT_THAT(reply.message, HasSubstr("not a member"));
    EXPECT_EQ(cluster_[2].query("0", replica::Freshness::stale).get().value, "0");

    cluster_.change({2, MemberChange::To::learner});
    await_condition([&] { return !cluster_[2].status().members.learners.empty(); });
    EXPECT_EQ(cluster_[2].submit("1").get().value, "1");
}

TEST_F(NodeContract, ALeaderHasNotLeftUntilItsRemovalIsCommitted) {
    cluster_.start_with_learners({2});
    cluster_.change({2, MemberChange::To::voter});
    await_condition([&] {
        return cluster_[2].status().members.voters.size() == 2 && cluster_[1].status().settled;
    });
    cluster_.lose([cut = false](const Envelope& envelope) mutable {
        if (const auto* append = std::get_if<AppendRequest>(&envelope.message)) {
            for (const Entry& entry : append->entries) {
                const auto members = decode_membership(entry.data);
                cut = cut || (entry.kind == EntryKind::configuration && members &&
                              receivers(*members) == std::vector<NodeId>{2});
            }
        }
        return cut;
    });
    cluster_[1].change_members({{1, MemberChange::To::nobody}}, nullptr);
    await_condition([&] { return cluster_[1].status().core.role != Role::leader; });

    const Mailbox mailbox(std::shared_ptr<Node>(&cluster_[1], [](Node*) {}));
    EXPECT_EQ(mailbox.leave(std::chrono::milliseconds(200)).status, ReplyStatus::unknown);
}

TEST_F(NodeContract, ASoleMemberKeepsItsDataWhenItJoinsItselfUnderAnotherName) {
    Member member({.listen = "127.0.0.1:0",
                   .make_state_machine = [] { return std::make_unique<StrictSum>(); },
                   .request_timeout = std::chrono::milliseconds::max()});
    member.lead(1);
    ASSERT_EQ(member.mailbox().send("42").get().value, "42");
    const std::string port = member.address().substr(member.address().rfind(':'));
    EXPECT_THROW(member.join(1, {1, "localhost" + port}), std::logic_error);
    EXPECT_EQ(member.mailbox().query("0").get().value, "42");
}

TEST_F(NodeContract, ALongResultSurvivesALostMessage) {
    cluster_.start_with_learners({2});
    cluster_.lose([lost = false](const Envelope& envelope) mutable {
        return std::holds_alternative<ForwardReply>(envelope.message) && !std::exchange(lost, true);
    });
    const std::string command = "7" + std::string(2 * limits::recorded_value_bytes, ' ');
    EXPECT_EQ(cluster_[2].submit(command).get().value, command);
    EXPECT_EQ(cluster_[1].query("0").get().value, "7");
}

TEST_F(NodeContract, ACommandThatArrivesInsideASnapshotCompletes) {
    cluster_.config.snapshot_interval = 1;
    cluster_.config.core.compaction_margin = 0;
    cluster_.start_with_learners({2});
    cluster_.lose([](const Envelope& envelope) {
        return std::holds_alternative<AppendRequest>(envelope.message);
    });
    std::future<Reply> reply = cluster_[2].submit("7");
    await_condition([&] { return cluster_[1].query("0").get().value == "7"; });
    cluster_.lose({});
    EXPECT_EQ(reply.get().value, "7");
}

TEST_F(NodeContract, ASnapshotAboveTheLimitIsAFailureAndIsLogged) {
    cluster_.config.snapshot_interval = 1;
    cluster_.config.core.compaction_margin = 0;
    cluster_.start_with_learners({});
    NodeParts parts = cluster_.parts(2, {});
    parts.config.core.max_snapshot_bytes = 10;
    const auto lines = std::make_shared<std::string>();
    parts.logger = [lines](LogLevel level, std::string_view line) {
        *lines += (level == LogLevel::error ? "error " : "") + std::string(line) + "\n";
    };
    Node& node = cluster_.start(parts);
    cluster_.change({2, MemberChange::To::learner});
    await_condition([&] { return node.status().stopped; });
    node.stop();
    EXPECT_THAT(node.status().failure, HasSubstr("max_snapshot_bytes is 10"));
    EXPECT_THAT(*lines, HasSubstr("node 2: follower in term 1, leader 1\n"));
    EXPECT_THAT(*lines, HasSubstr("error node 2: stopped: the leader's snapshot"));
}

}  // namespace
}  // namespace squall::raft::api
