// A leader whose state machine is busy keeps sending heartbeats.
#include "raft/api/keep_alive.hpp"

#include <gtest/gtest.h>

#include "raft/api/monotonic_clock.hpp"
#include "tests/raft/api/node_cluster.hpp"

namespace squall::raft::api {
namespace {

struct HeartbeatCounter final : Transport {
    void start(Receive /*receive*/) override {}

    void stop() override {}

    void send(const Envelope& message) override {
        EXPECT_EQ(std::get<Heartbeat>(message.message).term, 7U);
        EXPECT_EQ(message.from_disk, 11U);
        ++(std::this_thread::get_id() == owner ? on_own_thread : on_other_thread);
    }

    [[nodiscard]] Guarantees guarantees() const override { return {true, any_thread}; }

    bool any_thread = false;
    std::thread::id owner = std::this_thread::get_id();
    std::atomic<int> on_own_thread = 0;
    std::atomic<int> on_other_thread = 0;
};

TEST(KeepAlive, UsesASecondThreadOnlyIfTheTransportAllowsIt) {
    for (const bool any_thread : {false, true}) {
        HeartbeatCounter transport;
        transport.any_thread = any_thread;
        CoreConfig config;
        config.heartbeat_interval = std::chrono::milliseconds(2);
        config.election_timeout_max = std::chrono::minutes(1);
        KeepAlive keep_alive(transport, config);
        keep_alive.note({1, 2, AppendRequest{7, {}, {}, 0}, 22, 11, 5});

        keep_alive.begin_step(monotonic_now());
        await_condition([&] {
            if (!any_thread) {
                keep_alive.progress();
            }
            return transport.on_own_thread + transport.on_other_thread >= 3;
        });
        keep_alive.end_step();

        EXPECT_EQ(any_thread ? transport.on_own_thread : transport.on_other_thread, 0);
    }
}

}  // namespace
}  // namespace squall::raft::api
