#include <gtest/gtest.h>

#include "raft/node/outbox.hpp"
#include "raft/runtime/clock.hpp"
#include "raft/runtime/inbox.hpp"

namespace squall::raft::node {
namespace {

using runtime::Inbox;

constexpr Time long_ago{1};

Envelope heartbeat() {
    return {2, 1, Heartbeat{1, 0, 0}};
}

TEST(Inbox, HandsOutEverythingAtOnceInOrder) {
    Inbox inbox;
    ASSERT_TRUE(inbox.push_peer(heartbeat(), 10));
    ASSERT_TRUE(inbox.push_client(replica::ClientInput{7, {}}, 10));
    inbox.push_persisted(3);
    inbox.push_persisted(4);

    const auto taken = inbox.take(long_ago, false);

    ASSERT_TRUE(taken);
    ASSERT_EQ(taken->size(), 3U);
    EXPECT_TRUE(std::holds_alternative<server::PeerInput>(taken->at(0)));
    EXPECT_EQ(std::get<replica::ClientInput>(taken->at(1)).token, 7U);
    EXPECT_EQ(std::get<server::PersistedInput>(taken->at(2)).id, 4U);
}

TEST(Inbox, YieldsATickWhenTheDeadlinePassed) {
    Inbox inbox;

    const auto taken = inbox.take(long_ago, false);

    ASSERT_TRUE(taken);
    ASSERT_EQ(taken->size(), 1U);
    EXPECT_TRUE(std::holds_alternative<server::TickInput>(taken->front()));
}

TEST(Inbox, RefusesBeyondItsLimitAndTakesAgainOnceEmptied) {
    Inbox inbox;
    ASSERT_TRUE(inbox.push_client(replica::ClientInput{1, {}}, Inbox::max_bytes));

    EXPECT_FALSE(inbox.push_client(replica::ClientInput{2, {}}, 1));
    EXPECT_TRUE(inbox.push_peer(heartbeat(), 1)) << "peers have a limit of their own";

    static_cast<void>(inbox.take(long_ago, false));
    EXPECT_TRUE(inbox.push_client(replica::ClientInput{3, {}}, 1));
}

TEST(Inbox, ALaggingDiskLeavesPeersAndClientsWaiting) {
    Inbox inbox;
    ASSERT_TRUE(inbox.push_peer(heartbeat(), 10));
    inbox.push_persisted(1);

    const auto first = inbox.take(long_ago, true);
    const auto second = inbox.take(long_ago, false);

    ASSERT_TRUE(first && second);
    ASSERT_EQ(first->size(), 1U);
    EXPECT_TRUE(std::holds_alternative<server::PersistedInput>(first->front()));
    EXPECT_TRUE(std::holds_alternative<server::PeerInput>(second->front()));
}

TEST(Inbox, YieldsNothingOnceClosed) {
    Inbox inbox;
    inbox.close();

    EXPECT_FALSE(inbox.take(runtime::monotonic_now() + std::chrono::hours(1), false));
}

TEST(Inbox, AWakeUpYieldsATickBeforeTheDeadline) {
    Inbox inbox;
    inbox.wake();

    const auto taken = inbox.take(Time::max(), true);

    ASSERT_TRUE(taken);
    EXPECT_TRUE(std::holds_alternative<server::TickInput>(taken->front()));
}

TEST(Inbox, KeepsTheFirstFailure) {
    Inbox inbox;

    inbox.close();
    inbox.close("first");
    inbox.close("second");

    EXPECT_EQ(inbox.failure(), "first");
}

TEST(Outbox, WakesOncePerTake) {
    Metrics metrics;
    int wakes = 0;
    Outbox outbox([&wakes] { ++wakes; }, metrics);

    outbox.push({heartbeat()}, {});
    outbox.push({heartbeat()}, {});
    outbox.push({}, {});

    EXPECT_EQ(wakes, 1);
    EXPECT_EQ(outbox.take().messages.size(), 2U);
    outbox.push({}, {server::ClientReply{1, {}}});
    EXPECT_EQ(wakes, 2);
}

TEST(Outbox, DropsMessagesBeyondItsLimitButNeverReplies) {
    Metrics metrics;
    Outbox outbox([] {}, metrics);
    SnapshotChunk chunk;
    chunk.data.resize(Outbox::max_bytes / 2);
    const Envelope large{1, 2, chunk};

    outbox.push({large, large}, {server::ClientReply{1, {}}});

    const Outgoing taken = outbox.take();
    EXPECT_EQ(taken.messages.size(), 1U);
    EXPECT_EQ(taken.replies.size(), 1U);
    EXPECT_EQ(metrics.messages_dropped.value(), 1U);
}

}  // namespace
}  // namespace squall::raft::node
