// The words of a system under test: its log lines and error responses, and their way to a CI log.
#include "harness/run/quotes.hpp"

#include <gtest/gtest.h>

#include "harness/run/log_line.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness {
namespace {

TEST(LogLine, LevelsOfTheUsualFormats) {
    for (const char* line : {R"({"level":"warn","msg":"slow"})",
                             "2024-01-01T00:00:00Z [WARN]  raft: error=\"x\"",
                             "2024-01-01 00:00:00.1 W | rafthttp: lost the connection",
                             "W0101 00:00:00.1 7 store.go:1] slow",
                             "time=1 level=warning msg=slow"}) {
        EXPECT_EQ(level_of(line), LogLevel::warning) << line;
    }
    for (const char* line :
         {R"({"@level":"error"})", "ERROR:root:no", "panic: no", "KeyError: 'a'"}) {
        EXPECT_EQ(level_of(line), LogLevel::error) << line;
    }
    for (const char* line : {R"({"level":"info","msg":"ERROR: no"})",
                             "[INFO] raft: the peer said ERROR: no",
                             "  11: std::panic::catch_unwind::<core::panic::unwind_safe::A>",
                             "   4: anyhow::error::<impl anyhow::Error>::msg",
                             "started without any error at all"}) {
        EXPECT_EQ(level_of(line), LogLevel::other) << line;
    }
}

TEST(LogLine, JsonShowsItsMessage) {
    EXPECT_EQ(message_of(R"({"ts":1,"msg":"cannot apply","error":"no space"})"),
              "cannot apply: no space");
    EXPECT_EQ(message_of(R"({"error":"no leader","message":"no leader"})"), "no leader");
    EXPECT_EQ(message_of(" {broken \n"), "{broken");
}

TEST(QuoteTally, RepetitionsBecomeRanges) {
    using std::chrono::seconds;
    QuoteTally tally;
    tally.add(1, seconds(1), "disk full");
    for (int i = 2; i < 5; ++i) {
        tally.add(1, seconds(i), "request " + std::to_string(i) + " timed out");
    }
    tally.add(2, seconds(9), "disk full");

    const std::vector<NodeQuote> quotes = tally.most_frequent(1);

    ASSERT_EQ(quotes.size(), 2U);
    EXPECT_EQ(std::tuple(quotes[0].text, quotes[0].count, quotes[0].first, quotes[0].last),
              std::tuple("request 2 timed out", 3U, seconds(2), seconds(4)));
    EXPECT_EQ(quotes[1].node, 2U);
}

TEST(CiLog, TextOfUsersIsNoCommand) {
    EXPECT_EQ(harmless("a\n  ::error::x ##[group]y"), "a\n  \\x3a:error::x #\\x23[group]y");
    EXPECT_EQ(harmless("raft::Node::step ## title"), "raft::Node::step ## title");
}

}  // namespace
}  // namespace squall::harness
