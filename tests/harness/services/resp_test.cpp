#include "harness/systems/services/resp.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

HttpAnswer answer_to(std::string_view bytes) {
    const RespAnswer found = read_resp(bytes);
    EXPECT_EQ(found.consumed, bytes.size()) << bytes;
    EXPECT_FALSE(found.malformed) << bytes;
    return found.answer;
}

TEST(Resp, WordsAreSentWithTheirLengths) {
    const std::vector<std::string> words{"SET", "k1", "a\r\nb"};
    EXPECT_EQ(to_resp(words), "*3\r\n$3\r\nSET\r\n$2\r\nk1\r\n$4\r\na\r\nb\r\n");
}

TEST(Resp, AnswersHaveTheCodesOfHttp) {
    EXPECT_EQ(answer_to("+OK\r\n").body, "OK");
    EXPECT_EQ(answer_to(":1\r\n").body, "1");
    EXPECT_EQ(answer_to("$5\r\na\r\nbc\r\n").body, "a\r\nbc");
    EXPECT_EQ(answer_to("*2\r\n$1\r\nx\r\n:2\r\n").body, "x\n2\n");
    EXPECT_EQ(answer_to("$0\r\n\r\n").status, 200U);
    EXPECT_EQ(answer_to("$-1\r\n").status, 404U);
    const HttpAnswer moved = answer_to("-MOVED 1 10.0.0.2:7002\r\n");
    EXPECT_EQ(moved.status, 500U);
    EXPECT_EQ(moved.body, "MOVED 1 10.0.0.2:7002");
}

TEST(Resp, WhatIsNoAnswerIsRefused) {
    for (const char* bytes :
         {"HTTP/1.1 400\r\n",
          "\r\n",
          "$x\r\n",
          "$-2\r\n",
          "$99999999999999999999\r\n",
          "$9000000\r\n",
          "$1\r\nabc\r\n",
          "*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n:1\r\n"}) {
        EXPECT_TRUE(read_resp(bytes).malformed) << bytes;
    }
}

RC_GTEST_PROP(Resp, APartOfAnAnswerIsNone, (const std::string& text)) {
    const std::string whole =
        "*2\r\n$" + std::to_string(text.size()) + "\r\n" + text + "\r\n$-1\r\n";
    const auto size = *rc::gen::inRange<std::size_t>(0, whole.size());

    const RespAnswer part = read_resp(std::string_view(whole).substr(0, size));

    RC_ASSERT(!part.malformed);
    RC_ASSERT(part.consumed == 0U);
    RC_ASSERT(read_resp(whole + "+OK\r\n").consumed == whole.size());
}

TEST(Resp, ARaftInRedisIsDescribed) {
    const Description raft = test::shipped("redisraft.toml");
    EXPECT_EQ(request_for(raft, {"write", "k1", history::Value(7)})->words,
              (std::vector<std::string>{"SET", "k1", "7"}));

    const Observed leader =
        observed_in(*raft.status, {200, "# Raft\r\nraft_role:leader\r\nraft_current_term:12\r\n"});
    EXPECT_EQ(leader.role, "leader");
    EXPECT_EQ(leader.term, 12U);

    const workloads::Request get{"read", "k1", {}};
    EXPECT_EQ(reply_in(raft, get, answer_to("$-1\r\n")).value, history::Value());
    EXPECT_EQ(reply_in(raft, get, answer_to("-CLUSTERDOWN No leader\r\n")).status,
              NodeReply::Status::not_leader);
    EXPECT_EQ(reply_in(raft, get, answer_to("-TIMEOUT\r\n")).status, NodeReply::Status::unknown);
}

}  // namespace
}  // namespace squall::harness::services
