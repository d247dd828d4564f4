#include "harness/drivers/process/stdio/stdio_pipes.hpp"

#include <string>
#include <string_view>
#include <unistd.h>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <gtest/gtest.h>

namespace squall::harness::process::test {

namespace {

/// What came out of the pipes of one node, which this test plays.
class StdioPipesTest : public ::testing::Test {
  protected:
    void node_writes(std::string_view bytes) const {
        ASSERT_EQ(::write(pipes.node_output(), bytes.data(), bytes.size()),
                  static_cast<ssize_t>(bytes.size()));
    }

    boost::asio::io_context io;
    std::vector<std::string> lines;
    std::vector<std::string> cut_off;
    StdioPipes pipes{io,
                     StdioPipes::Limits{},
                     {.line = [this](std::string_view line) { lines.emplace_back(line); },
                      .line_too_long = [](std::string_view /*start*/) {},
                      .cut_off = [this](std::string_view start) { cut_off.emplace_back(start); },
                      .flood = [] {},
                      .closed = [] {}}};
};

/// Of different lengths, more than one reading takes.
std::vector<std::string> thirty_lines() {
    std::vector<std::string> lines;
    for (std::size_t i = 0; i < 30; ++i) {
        lines.push_back(std::to_string(i) + std::string(3000 + 17 * i, 'x'));
    }
    return lines;
}

}  // namespace

TEST_F(StdioPipesTest, WhatAKilledNodeHadWrittenArrivesWhole) {
    const std::vector<std::string> written = thirty_lines();
    for (const std::string& line : written) {
        node_writes(line + "\n");
    }

    pipes.start();
    pipes.drain();
    io.poll();

    EXPECT_EQ(lines, written);
    EXPECT_TRUE(cut_off.empty());
}

TEST_F(StdioPipesTest, WhatWasReadBeforeTheKillArrivesOnce) {
    const std::vector<std::string> written = thirty_lines();
    for (const std::string& line : written) {
        node_writes(line + "\n");
    }

    pipes.start();
    io.poll_one();
    pipes.drain();
    io.poll();

    EXPECT_EQ(lines, written);
}

TEST_F(StdioPipesTest, ALineThatTheKillCutOffIsNoLine) {
    node_writes("whole\nhal");

    pipes.start();
    pipes.drain();

    EXPECT_EQ(lines, std::vector<std::string>{"whole"});
    EXPECT_EQ(cut_off, std::vector<std::string>{"hal"});
}

TEST_F(StdioPipesTest, DrainingDoesNotWaitForAChildThatKeepsThePipe) {
    const int kept = ::dup(pipes.node_output());
    node_writes("one\n");

    pipes.start();
    pipes.drain();
    ::close(kept);

    EXPECT_EQ(lines, std::vector<std::string>{"one"});
}

}  // namespace squall::harness::process::test
