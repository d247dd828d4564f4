#include "harness/drivers/process/node/node_process.hpp"

#include <array>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <gtest/gtest.h>

#include "support.hpp"

namespace squall::harness::process::test {

namespace {

/// A node whose whole life is a sleep.
class Nodes : public ::testing::Test {
  protected:
    std::unique_ptr<NodeProcess> node(const std::string& script = "exec sleep 1000") {
        return std::make_unique<NodeProcess>(
            io,
            7,
            os::Command{"/bin/sh", {"-c", script}, directory / "log"},
            NodeProcess::Events{.changed = [this](auto, NodeChange change, const std::string& how) {
                constexpr std::array names{"started", "paused", "resumed", "killed", "died: "};
                events.push_back(names.at(static_cast<std::size_t>(change)) + how);
            }});
    }

    bool until_last(const std::string& event) {
        return run_until(io, [&] { return !events.empty() && events.back() == event; });
    }

    using Events = std::vector<std::string>;

    boost::asio::io_context io;
    TemporaryDirectory directory;
    Events events;
};

}  // namespace

TEST_F(Nodes, StartingIsIdempotent) {
    const auto node = this->node();

    node->want(false, false);
    node->want(false, false);

    EXPECT_EQ(events, Events{"started"});
    EXPECT_TRUE(node->up());
}

TEST_F(Nodes, AreRestartedOnlyAfterTheOldIncarnationHasEnded) {
    const auto node = this->node();
    node->want(false, false);

    node->want(true, false);
    node->want(false, false);

    EXPECT_TRUE(run_until(io, [&] { return events.size() == 3; }));
    EXPECT_EQ(events, (Events{"started", "killed", "started"}));
}

TEST_F(Nodes, PauseAndResume) {
    const auto node = this->node();
    node->want(false, false);

    node->want(false, true);
    EXPECT_TRUE(until_last("paused"));
    EXPECT_TRUE(node->paused());
    node->want(false, false);

    EXPECT_EQ(events, (Events{"started", "paused", "resumed"}));
    EXPECT_TRUE(node->up());
}

TEST_F(Nodes, KilledWhilePausedComeBackPausedIfStillHeld) {
    const auto node = this->node();
    node->want(false, true);
    EXPECT_TRUE(until_last("paused"));

    node->want(true, true);
    EXPECT_TRUE(until_last("killed"));
    node->want(false, true);
    EXPECT_TRUE(until_last("paused"));
    node->want(false, false);

    EXPECT_EQ(events, (Events{"started", "paused", "killed", "started", "paused", "resumed"}));
}

TEST_F(Nodes, EndingUnaskedIsReportedAndNotRepaired) {
    const auto node = this->node("exit 3");
    node->want(false, false);

    EXPECT_TRUE(until_last("died: exit code 3"));
    node->want(false, false);

    EXPECT_FALSE(node->up());
    EXPECT_EQ(events.size(), 2U);
}

TEST_F(Nodes, EndOnRequestEvenWhenPaused) {
    const auto node = this->node("trap 'echo bye; exit 0' TERM; while :; do sleep 0.01; done");
    node->want(false, true);
    EXPECT_TRUE(until_last("paused"));

    node->ask_to_end();
    const NodeProcess::Ending ending = node->finish(std::chrono::seconds(20));

    EXPECT_FALSE(node->up());
    EXPECT_EQ(ending.crash, "");
    EXPECT_FALSE(ending.had_to_die);
    EXPECT_EQ(events, (Events{"started", "paused"}));
}

TEST_F(Nodes, ThatDoNotEndOnRequestAreKilled) {
    const auto node = this->node("trap '' TERM; echo deaf; while :; do sleep 0.01; done");
    node->want(false, false);
    EXPECT_TRUE(run_until(io, [&] { return read_file(directory / "log") == "deaf\n"; }));

    node->ask_to_end();
    const NodeProcess::Ending ending = node->finish(std::chrono::milliseconds(10));

    EXPECT_FALSE(node->up());
    EXPECT_TRUE(ending.had_to_die);
    EXPECT_EQ(ending.crash, "");
}

TEST_F(Nodes, ThatEndBadlyOnRequestHaveCrashed) {
    const auto node = this->node("trap 'exit 3' TERM; echo on; while :; do sleep 0.01; done");
    node->want(false, false);
    EXPECT_TRUE(run_until(io, [&] { return read_file(directory / "log") == "on\n"; }));

    node->ask_to_end();

    EXPECT_EQ(node->finish(std::chrono::seconds(20)).crash, "exit code 3");
}

TEST_F(Nodes, ThatEndWithoutAWordDieOfTheRequest) {
    const auto node = this->node();
    node->want(false, false);

    node->ask_to_end();

    EXPECT_EQ(node->finish(std::chrono::seconds(20)).crash, "");
}

}  // namespace squall::harness::process::test
