// State machines whose state outlives the node (raft/api/README.md).
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/api/member.hpp"
#include "raft/api/node_replica.hpp"
#include "raft/replica/streaming_state_machine.hpp"
#include "tests/raft/api/node_cluster.hpp"
#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api {
namespace {

struct SumStore {
    long sum = 0;
    Index applied = 0;
    std::map<Index, std::string> receipts;
    int commands = 0;  ///< The calls of `apply`.
    int loads = 0;
    bool loadable = true;
};

class StoredSum final : public replica::StreamingStateMachine, public replica::DurableState {
  public:
    explicit StoredSum(SumStore& store) : store_(store), sum_(store.sum) {}

    std::optional<replica::Outcome> apply(std::string_view command) override {
        ++store_.commands;
        sum_ += std::stol(std::string(command));
        return replica::Outcome{true, std::to_string(sum_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return std::to_string(sum_);
    }

    void save(std::ostream& out) const override { out << sum_; }

    [[nodiscard]] bool load(std::istream& in) override {
        ++store_.loads;
        return store_.loadable && !(in >> sum_).fail();
    }

    [[nodiscard]] Index applied() const override { return store_.applied; }

    void commit(Index index, std::string_view receipt) override {
        store_.sum = sum_;
        store_.applied = index;
        store_.receipts[index] = receipt;
    }

    [[nodiscard]] std::optional<std::string> receipt(Index index) const override {
        const auto found = store_.receipts.find(index);
        return found == store_.receipts.end() ? std::nullopt : std::optional(found->second);
    }

    void discard_receipts(Index before) override {
        store_.receipts.erase(store_.receipts.begin(), store_.receipts.lower_bound(before));
    }

  private:
    SumStore& store_;
    long sum_;
};

[[nodiscard]] replica::MakeStateMachine sum_in(SumStore& store) {
    return [&store] { return std::make_unique<StoredSum>(store); };
}

/// The replica of a node that is the only voter, in virtual time.
class DurableReplica : public testing::Test {
  protected:
    DurableReplica() {
        config_.core.id = 1;
        config_.core.voters = {1};
        config_.core.compaction_margin = 0;
    }

    void start() {
        replica_.emplace(config_, batched_machines(sum_in(store_), {}), disk_, now_);
        while (replica_->status().role != Role::leader) {
            now_ = replica_->next_deadline();
            settle(replica::TickInput{});
        }
    }

    /// Returns the sum in the response.
    std::string add(const std::string& number, replica::CommandId id = {}) {
        const std::string command = replica::encode_command(id, encode_batch({&number, 1}));
        settle(replica::ClientInput{1, replica::Proposal{command}});
        unpack_single(reply_);
        return reply_.value.value_or("none");
    }

    void add_ones(int count) {
        for (int i = 0; i < count; ++i) {
            add("1");
        }
    }

    void expect_refusal(const std::string& text) {
        EXPECT_THAT([this] { start(); },
                    testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr(text)));
    }

    void settle(replica::Input input) {
        for (std::vector<replica::Input> inputs{std::move(input)}; !inputs.empty();) {
            const replica::Output output = replica_->step(now_, std::exchange(inputs, {}));
            for (const Persist& write : output.persist) {
                if (!(write.snapshot && loses_snapshots_)) {
                    keep(disk_, write);
                    inputs.emplace_back(replica::PersistedInput{write.id});
                }
            }
            for (const replica::ClientReply& response : output.replies) {
                reply_ = response.reply;
            }
        }
    }

    replica::ReplicaConfig config_;
    SumStore store_;
    Recovered disk_;
    bool loses_snapshots_ = false;
    Time now_{};
    replica::Reply reply_;
    std::optional<replica::Replica> replica_;
};

TEST_F(DurableReplica, ARestartAppliesNothingAgainAndRemembersTheSessions) {
    start();
    EXPECT_EQ(add("5", {7, 1}), "5");
    EXPECT_EQ(add("5", {7, 1}), "5");
    EXPECT_EQ(add("2"), "7");

    start();

    EXPECT_EQ(add("5", {7, 1}), "5");
    EXPECT_EQ(store_.commands, 2);
    EXPECT_EQ(add("1", {7, 2}), "8");
}

TEST_F(DurableReplica, AStateOfAnyAgeEndsWithTheSameSumAndHash) {
    config_.snapshot_interval = 5;
    std::vector<SumStore> versions{store_};
    start();
    for (std::uint64_t sequence = 1; sequence <= 12; ++sequence) {
        add("1", {7, sequence});
        versions.push_back(store_);
    }
    const Recovered log = disk_;
    ASSERT_TRUE(log.snapshot);
    EXPECT_EQ(store_.receipts.begin()->first, log.snapshot->last.index);

    std::optional<std::uint64_t> hash;
    for (const SumStore& version : versions) {
        store_ = version;
        disk_ = log;
        start();

        const bool behind = version.applied < log.snapshot->last.index;
        EXPECT_EQ(store_.loads, behind ? 1 : 0);
        EXPECT_TRUE(behind || store_.commands == 12);
        EXPECT_EQ(store_.sum, 12);
        EXPECT_EQ(replica_->applied_hash(), hash.value_or(replica_->applied_hash()));
        hash = replica_->applied_hash();
    }
}

TEST_F(DurableReplica, ReceiptsRemainUntilTheSnapshotIsDurable) {
    config_.snapshot_interval = 5;
    loses_snapshots_ = true;
    start();
    add_ones(4);
    ASSERT_EQ(replica_->status().snapshot, 5U);
    loses_snapshots_ = false;

    start();

    EXPECT_EQ(add("1"), "5");
}

TEST_F(DurableReplica, NoSnapshotIsTakenWhileTheStateIsAheadOfTheCommitIndex) {
    start();
    add_ones(6);
    config_.snapshot_interval = 2;
    config_.core.voters = {1, 2};
    replica_.emplace(config_, batched_machines(sum_in(store_), {}), disk_, now_);
    const auto learn_commit = [this, term = disk_.hard_state.term](Index index) {
        settle(replica::PeerInput{{2, 1, AppendRequest{term + 1, {term, index}, {}, index}}});
    };

    learn_commit(4);
    EXPECT_EQ(replica_->applied(), 4U);
    EXPECT_FALSE(disk_.snapshot);

    learn_commit(7);
    EXPECT_TRUE(disk_.snapshot);
}

TEST_F(DurableReplica, AStateThatDoesNotBelongToTheLogIsRefused) {
    start();
    add("5");
    const SumStore foreign = std::exchange(store_, {});
    disk_ = {};
    start();
    add("6");
    const SumStore own = std::exchange(store_, foreign);
    expect_refusal("differs from the log at entry 2");

    store_ = own;
    store_.receipts.erase(2);
    expect_refusal("has no valid receipt for entry 2");

    store_ = own;
    disk_.entries.resize(1);
    expect_refusal("is ahead of the log");
}

TEST_F(DurableReplica, AFailedLoadIsRepeatedAtTheNextStart) {
    config_.snapshot_interval = 5;
    start();
    add_ones(6);
    store_ = {};
    store_.loadable = false;
    expect_refusal("cannot restore the snapshot");

    store_.loadable = true;
    start();

    EXPECT_EQ(add("1"), "7");
}

TEST(DurableNode, AFollowerLoadsTheLeadersSnapshotAndResumesAfterIt) {
    for (const bool streamed : {false, true}) {
        const node::test::TemporaryDirectory directory;
        std::map<NodeId, SumStore> stores;
        NodeCluster cluster({});
        cluster.config.snapshot_interval = 4;
        cluster.config.core.compaction_margin = 0;
        const auto start = [&](NodeId id, std::vector<NodeId> voters) -> Node& {
            if (streamed && !cluster.logs.contains(id)) {
                cluster.logs[id] =
                    std::make_unique<DiskLogStore>(directory.path() / std::to_string(id), id);
            }
            NodeParts parts = cluster.parts(id, std::move(voters));
            parts.make_state_machine = sum_in(stores[id]);
            return cluster.start(std::move(parts));
        };
        start(1, {1});
        for (int i = 0; i < 10; ++i) {
            ASSERT_TRUE(cluster[1].submit("1").get().applied);
        }
        start(2, {});
        cluster.change({2, MemberChange::To::learner});
        EXPECT_EQ(cluster[2].submit("5").get().value, "15");
        cluster[2].stop();
        const SumStore before = stores[2];

        EXPECT_EQ(start(2, {}).query("").get().value, "15");

        cluster.nodes.clear();
        EXPECT_GE(before.loads, 1);
        EXPECT_EQ(stores[2].loads, before.loads);
        EXPECT_EQ(stores[2].commands, before.commands);
        EXPECT_EQ(stores[2].receipts.at(before.applied), stores[1].receipts.at(before.applied));
    }
}

TEST(DurableNode, AMemberResumesWithItsSharedStore) {
    const node::test::TemporaryDirectory directory;
    SumStore store;
    Member member({"127.0.0.1:0", sum_in(store), directory.path()});
    member.lead(1);
    EXPECT_EQ(member.mailbox().send("5").get().value, "5");

    member.stop();
    member.resume(1);

    EXPECT_EQ(member.mailbox().query("").get().value, "5");
}

}  // namespace
}  // namespace squall::raft::api
