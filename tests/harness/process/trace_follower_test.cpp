#include "harness/drivers/process/trace_follower.hpp"

#include <filesystem>
#include <fstream>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "support.hpp"

namespace squall::harness::process::test {

namespace {

/// Writes traces as nodes do, and reads them meanwhile.
class FollowingTraces : public ::testing::Test {
  protected:
    void begin_life(int node, int number, int life) {
        const std::string traces = directory / fmt::format("nodes/{}/trace", node);
        std::filesystem::create_directories(traces);
        path_ = fmt::format("{}/trace-{}.jsonl", traces, life);
        write(fmt::format(R"({{"squall_trace": 1, "node": {}, "inc": {}}})"
                          "\n",
                          number,
                          life));
        says_ = fmt::format(R"("t": 1, "node": {}, "inc": {})", number, life);
    }

    /// `fields` come after those that every event has.
    void say(const std::string& fields) {
        write(fmt::format(R"({{"seq": {}, {}, {}}})"
                          "\n",
                          next_++,
                          says_,
                          fields));
    }

    void write(const std::string& text) const {
        std::ofstream(path_, std::ios::binary | std::ios::app) << text;
    }

    /// The name of the check that is violated; empty: none.
    std::string read_all(TraceFollower& follower) {
        while (follower.read_next()) {
        }
        const auto check = follower.take_violation();
        return check ? check->name : "";
    }

    TemporaryDirectory directory;

  private:
    std::string path_;
    std::string says_;
    int next_ = 0;
};

std::string leads(int term, int leader) {
    return fmt::format(
        R"("type": "role", "role": "leader", "term": {}, "leader": {})", term, leader);
}

std::string voted(int term, int vote) {
    return fmt::format(R"("type": "hard_state", "term": {}, "vote": {})", term, vote);
}

}  // namespace

TEST_F(FollowingTraces, TwoLeadersOfATermAreFoundWhenTheSecondSaysSo) {
    TraceFollower follower(directory.path(), 2);
    EXPECT_FALSE(follower.read_next()) << "nobody has written anything";
    begin_life(1, 1, 1);
    say(leads(7, 1));
    EXPECT_EQ(read_all(follower), "");
    begin_life(2, 2, 1);
    say(leads(8, 2));
    EXPECT_EQ(read_all(follower), "");
    say(leads(7, 2));
    EXPECT_EQ(read_all(follower), "election-safety");
    EXPECT_EQ(read_all(follower), "") << "once is enough";
}

TEST_F(FollowingTraces, AVoteThatARestartForgotIsFound) {
    TraceFollower follower(directory.path(), 1);
    begin_life(1, 1, 1);
    say(voted(3, 1));
    begin_life(1, 1, 2);
    say(voted(3, 1));
    EXPECT_EQ(read_all(follower), "");
    begin_life(1, 1, 10);
    say(voted(3, 0));
    EXPECT_EQ(read_all(follower), "durable-hard-state");
}

TEST_F(FollowingTraces, ALineIsReadWhenItIsComplete) {
    TraceFollower follower(directory.path(), 1);
    begin_life(1, 1, 1);
    say(voted(3, 1));
    write(R"({"seq": 1, "t": 1, "node": 1, "inc": 1, "type": "hard_state", )");
    EXPECT_EQ(read_all(follower), "");
    write("\"term\": 2, \"vote\": 0}\n");
    EXPECT_EQ(read_all(follower), "durable-hard-state");
}

TEST_F(FollowingTraces, NumbersOfNodesAreTheirOwn) {
    TraceFollower follower(directory.path(), NodeNames(2, true));
    begin_life(0, 0, 1);
    say(leads(7, 0));
    begin_life(1, 1, 1);
    say(R"("type": "role", "role": "follower", "term": 7, "leader": 0)");
    say(leads(8, 1));
    EXPECT_EQ(read_all(follower), "");
}

TEST_F(FollowingTraces, WhatCannotBeReadIsLeftToTheEndOfTheRun) {
    TraceFollower follower(directory.path(), 1);
    begin_life(1, 1, 1);
    write("{\"type\": \"role\"}\n");
    say(voted(3, 1));
    say(voted(3, 2));
    EXPECT_EQ(read_all(follower), "");
}

}  // namespace squall::harness::process::test
