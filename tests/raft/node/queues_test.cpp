#include <future>
#include <stdexcept>

#include <gtest/gtest.h>

#include "raft/runtime/clock.hpp"
#include "raft/runtime/inbox.hpp"
#include "raft/runtime/raft_loop.hpp"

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
    EXPECT_TRUE(std::holds_alternative<replica::PeerInput>(taken->at(0)));
    EXPECT_EQ(std::get<replica::ClientInput>(taken->at(1)).token, 7U);
    EXPECT_EQ(std::get<replica::PersistedInput>(taken->at(2)).id, 4U);
}

TEST(Inbox, YieldsATickWhenTheDeadlinePassed) {
    Inbox inbox;

    const auto taken = inbox.take(long_ago, false);

    ASSERT_TRUE(taken);
    ASSERT_EQ(taken->size(), 1U);
    EXPECT_TRUE(std::holds_alternative<replica::TickInput>(taken->front()));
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
    EXPECT_TRUE(std::holds_alternative<replica::PersistedInput>(first->front()));
    EXPECT_TRUE(std::holds_alternative<replica::PeerInput>(second->front()));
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
    EXPECT_TRUE(std::holds_alternative<replica::TickInput>(taken->front()));
}

TEST(Inbox, KeepsTheFirstFailure) {
    Inbox inbox;

    inbox.close();
    inbox.close("first");
    inbox.close("second");

    EXPECT_EQ(inbox.failure(), "first");
}

TEST(Inbox, SignalsOncePerTake) {
    int signals = 0;
    Inbox inbox([&signals] { ++signals; });

    ASSERT_TRUE(inbox.push_peer(heartbeat(), 10));
    inbox.push_persisted(1);
    EXPECT_EQ(signals, 1);

    static_cast<void>(inbox.take(long_ago, false));
    EXPECT_EQ(signals, 1);
    inbox.wake();
    EXPECT_EQ(signals, 2);
}

/// A loop without a thread. Each step persists what `next` holds.
struct PolledLoop : testing::Test {
    void start(bool writes_inline) {
        loop.emplace(
            runtime::RaftLoop::Parts{.inbox = inbox,
                                     .step =
                                         [this](Time, std::vector<replica::Input> inputs) {
                                             stepped = std::move(inputs);
                                             return std::exchange(next, {});
                                         },
                                     .next_deadline = [] { return Time::max(); },
                                     .deliver = [](replica::Output&) {},
                                     .stopped = [this](const std::string& why) { failure = why; },
                                     .write = [this](std::span<const Persist>) { write(); },
                                     .polled = true,
                                     .writes_inline = writes_inline});
    }

    void persist(std::size_t bytes) {
        Persist& persist = next.persist.emplace_back();
        persist.id = 1;
        persist.append.push_back({1, 1, EntryKind::command, std::string(bytes, 'x')});
        loop->poll();
    }

    Inbox inbox;
    replica::Output next;
    std::vector<replica::Input> stepped;
    std::function<void()> write = [] {};
    std::string failure;
    std::optional<runtime::RaftLoop> loop;
};

TEST_F(PolledLoop, ConfirmsAnInlineWriteInTheNextStep) {
    start(true);

    persist(1);
    loop->poll();

    ASSERT_EQ(stepped.size(), 1U);
    EXPECT_TRUE(std::holds_alternative<replica::PersistedInput>(stepped.front()));
    EXPECT_EQ(failure, "");
}

TEST_F(PolledLoop, StopsWhenAWriteFails) {
    write = [] { throw std::runtime_error("full"); };
    start(true);

    persist(1);

    EXPECT_EQ(failure, "full");
}

TEST_F(PolledLoop, LeavesPeersWaitingUntilTheLogHasCaughtUp) {
    std::promise<void> disk;
    write = [done = disk.get_future().share()] { done.wait(); };
    start(false);
    persist(limits::log_queue_bytes);
    EXPECT_TRUE(inbox.push_peer(heartbeat(), 10));

    loop->poll();
    EXPECT_TRUE(std::holds_alternative<replica::TickInput>(stepped.front()));

    disk.set_value();
    while (loop->unwritten_bytes() > 0) {
        std::this_thread::yield();
    }
    loop->poll();
    EXPECT_TRUE(std::holds_alternative<replica::PeerInput>(stepped.front()));
}

}  // namespace
}  // namespace squall::raft::node
