// Streamed snapshots through Node and DiskLogStore.
#include <atomic>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/storage/storage.hpp"
#include "tests/raft/api/block_store.hpp"
#include "tests/raft/api/node_cluster.hpp"
#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api {
namespace {

/// Fails its node if the state passes through a string.
class StreamsOnly final : public BlockStore {
  public:
    [[nodiscard]] std::string snapshot() const override { throw std::logic_error("snapshot"); }

    [[nodiscard]] bool restore(std::string_view) override { throw std::logic_error("restore"); }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override { return nullptr; }
};

/// The same program before it used streams.
class StringsOnly final : public BlockStore {
  public:
    [[nodiscard]] bool streams() const override { return false; }
};

template <typename Machine>
std::unique_ptr<replica::StateMachine> make_blocks() {
    return std::make_unique<Machine>();
}

class StreamedSnapshot : public testing::Test {
  protected:
    StreamedSnapshot() {
        cluster_.config.snapshot_interval = 10;
        cluster_.config.core.compaction_margin = 0;
    }

    [[nodiscard]] std::filesystem::path path(NodeId id) const {
        return directory_.path() / std::to_string(id);
    }

    void close(NodeId id) {
        cluster_.nodes.erase(id);
        cluster_.logs.erase(id);
    }

    template <typename Machine = StreamsOnly>
    Node& start(NodeId id, bool on_disk = true) {
        close(id);
        if (on_disk) {
            cluster_.logs[id] = std::make_unique<DiskLogStore>(path(id), id);
        }
        NodeParts parts =
            cluster_.parts(id, id == 1 ? std::vector<NodeId>{1} : std::vector<NodeId>{});
        parts.make_state_machine = make_blocks<Machine>;
        return cluster_.start(parts);
    }

    /// Writes to node 1 until it has taken another snapshot.
    void force_snapshot() {
        const Index before = cluster_[1].status().core.last;
        await_condition([&] {
            const replica::Reply reply = cluster_[1].submit(std::string(4000, 'x')).get();
            if (reply.status != replica::ReplyStatus::ok) {
                throw std::runtime_error(reply.message);
            }
            return cluster_[1].status().core.snapshot > before;
        });
    }

    /// Gives node 1 a state of several chunks, and returns its digest.
    std::string fill() {
        for (int i = 0; i < 6; ++i) {
            static_cast<void>(cluster_[1].submit("grow").get());
        }
        force_snapshot();
        return digest(1);
    }

    std::string digest(NodeId id) {
        const replica::Reply reply = cluster_[id].query("digest").get();
        return reply.value.value_or(reply.message);
    }

    [[nodiscard]] std::vector<std::filesystem::path> snapshot_files(NodeId id) const {
        std::vector<std::filesystem::path> found;
        for (const auto& entry : std::filesystem::directory_iterator(path(id))) {
            if (entry.path().filename().string().starts_with("snap-")) {
                found.push_back(entry.path());
            }
        }
        return found;
    }

    node::test::TemporaryDirectory directory_;
    std::atomic<int> transfers_ = 0;
    NodeCluster cluster_{make_blocks<BlockStore>};
};

TEST_F(StreamedSnapshot, ReachesANewNodeAndSurvivesRestartsWithoutAString) {
    start(1);
    const std::string expected = fill();
    ASSERT_THAT(expected, testing::StartsWith("6:"));
    start(2);
    cluster_.change({2, MemberChange::To::learner});
    EXPECT_EQ(digest(2), expected);
    start(1);
    start(2);
    EXPECT_EQ(digest(1), expected);
    EXPECT_EQ(digest(2), expected);
    close(1);
    close(2);
    EXPECT_EQ(snapshot_files(1).size(), 1U);
    EXPECT_EQ(snapshot_files(2).size(), 1U);
}

TEST_F(StreamedSnapshot, InteroperatesWithStringsOnDiskAndOnTheWire) {
    start<StringsOnly>(1);
    const std::string expected = fill();
    start<BlockStore>(2);
    cluster_.change({2, MemberChange::To::learner});
    EXPECT_EQ(digest(2), expected);

    start<BlockStore>(1);
    EXPECT_EQ(digest(1), expected);
    force_snapshot();
    start<BlockStore>(3, false);
    cluster_.change({3, MemberChange::To::learner});
    EXPECT_EQ(digest(3), expected);
    start<StringsOnly>(1);
    EXPECT_EQ(digest(1), expected);
}

TEST_F(StreamedSnapshot, ATransferThatOutlastsLaterSnapshotsIsNotRepeated) {
    start(1);
    const std::string expected = fill();
    const auto filter = [this](bool holds) {
        return [this, holds](const Envelope& envelope) {
            const auto* chunk = std::get_if<SnapshotChunk>(&envelope.message);
            transfers_ += chunk != nullptr && chunk->offset == 0 ? 1 : 0;
            return holds && chunk != nullptr && chunk->offset > 0;
        };
    };
    cluster_.lose(filter(true));
    start(2);
    cluster_.change({2, MemberChange::To::learner});
    await_condition([&] { return !snapshot_files(2).empty(); });
    force_snapshot();
    force_snapshot();
    transfers_ = 0;
    cluster_.lose(filter(false));
    EXPECT_EQ(digest(2), expected);
    EXPECT_EQ(transfers_, 0);
}

TEST_F(StreamedSnapshot, AnInterruptedTransferLeavesNoFile) {
    start(1);
    const std::string expected = fill();
    cluster_.lose([](const Envelope& envelope) {
        const auto* chunk = std::get_if<SnapshotChunk>(&envelope.message);
        return chunk != nullptr && chunk->offset > 0;
    });
    start(2);
    cluster_.change({2, MemberChange::To::learner});
    await_condition([&] { return !snapshot_files(2).empty(); });
    close(2);
    EXPECT_THAT(snapshot_files(2), testing::IsEmpty());
    cluster_.lose({});
    start(2);
    EXPECT_EQ(digest(2), expected);
}

TEST_F(StreamedSnapshot, ADamagedFileIsReplacedWhenSentAndRefusedAtAStart) {
    start(1);
    fill();
    cluster_.config.snapshot_interval = 10000;
    start(1);
    std::fstream(snapshot_files(1).at(0), std::ios::in | std::ios::out).seekp(700'000) << "damage";
    start(2);
    cluster_.change({2, MemberChange::To::learner});
    await_condition([&] { return cluster_[2].status().core.applied > 0; });
    EXPECT_GT(cluster_[2].status().core.refusals.unusable_snapshots, 0U);

    start(1);
    std::fstream(snapshot_files(1).at(0), std::ios::in | std::ios::out).seekp(700'000) << "damage";
    EXPECT_THROW(start(1), storage::Corruption);
}

TEST(Crc32c, ExtendsAcrossEverySplit) {
    const std::string_view text = "123456789";
    for (std::size_t at = 0; at <= text.size(); ++at) {
        EXPECT_EQ(extend_crc32c(crc32c(text.substr(0, at)), text.substr(at)), 0xE3069283U);
    }
}

}  // namespace
}  // namespace squall::raft::api
