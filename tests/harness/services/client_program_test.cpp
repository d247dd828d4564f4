#include "harness/systems/services/client_program.hpp"

#include <gtest/gtest.h>

namespace squall::harness::services {
namespace {

using history::Value;
using Status = NodeReply::Status;

NodeReply reply_in(const std::string& rest) {
    const auto answer = read_program_answer(R"({"id":4,)" + rest + "}");
    return answer ? answer->reply : NodeReply{.status = Status::malformed};
}

TEST(ClientProgram, IsToldWhatToAskWhom) {
    EXPECT_EQ(hello_line(1, 3, {{1, {"n1", "10.0.0.1:4222"}}}),
              R"({"client":3,"id":1,"nodes":{"n1":"10.0.0.1:4222"},"op":"hello","protocol":1})"
              "\n");
    const workloads::Request exchange{"cas", "k1", Value(Value::List{Value(7), Value("x")})};
    EXPECT_EQ(
        operation_line(2, {"n2", "10.0.0.2:4222"}, exchange, std::chrono::seconds(1)),
        R"({"address":"10.0.0.2:4222","id":2,"key":"k1","node":"n2","old":7,"op":"cas","timeout_ms":1000,"value":"x"})"
        "\n");
}

TEST(ClientProgram, OnlyAYesAndAProofOfANoCloseAnOperation) {
    EXPECT_EQ(reply_in(R"("type":"ok")").status, Status::ok);
    EXPECT_EQ(reply_in(R"("type":"fail")").status, Status::refused);
    EXPECT_EQ(reply_in(R"("type":"elsewhere")").status, Status::not_leader);
    EXPECT_EQ(reply_in(R"("type":"info")").status, Status::unknown);
    EXPECT_EQ(reply_in(R"("type":"fial")").status, Status::unknown);
    EXPECT_EQ(reply_in(R"("kind":"ok")").status, Status::unknown);
}

TEST(ClientProgram, AReadHasItsValueOrNone) {
    EXPECT_EQ(reply_in(R"("type":"ok","value":7)").value, Value(7));
    EXPECT_EQ(reply_in(R"("type":"ok","value":"7")").value, Value(7));
    EXPECT_EQ(reply_in(R"("type":"ok","value":"x")").value, Value("x"));
    EXPECT_EQ(reply_in(R"("type":"ok","value":null)").value, Value());
    EXPECT_EQ(reply_in(R"("type":"ok","position":41)").position, (history::LogPosition{0, 41}));
}

TEST(ClientProgram, AWatchHasItsRangeAndAListOfChanges) {
    const workloads::Request watch{"watch", "w1", Value(Value::List{Value(3), Value(5)})};
    const std::string line =
        operation_line(2, {"n2", "10.0.0.2:4222"}, watch, std::chrono::seconds(1));
    EXPECT_NE(line.find(R"("after":3,)"), std::string::npos) << line;
    EXPECT_NE(line.find(R"("until":5})"), std::string::npos) << line;
    EXPECT_EQ(reply_in(R"("type":"ok","value":[[4,7],[5,8]])").value,
              Value(Value::List{Value::List{4, 7}, Value::List{5, 8}}));
}

TEST(ClientProgram, ATransactionIsAListOfSteps) {
    const workloads::Request transaction{
        "txn",
        "",
        Value(Value::List{Value(Value::List{std::string("r"), std::string("1"), Value()}),
                          Value(Value::List{std::string("append"), std::string("1"), Value(3)})})};
    const std::string line =
        operation_line(2, {"n2", "10.0.0.2:4222"}, transaction, std::chrono::seconds(1));
    EXPECT_NE(line.find(R"("value":[["r","1",null],["append","1",3]])"), std::string::npos) << line;
    EXPECT_EQ(line.find("key"), std::string::npos) << line;

    const Value answered =
        *reply_in(R"("type":"ok","value":[["r","1",[2]],["append","1",3]])").value;
    EXPECT_EQ(answered.as_list()->front().as_list()->back(), Value(Value::List{Value(2)}));
}

TEST(ClientProgram, WhatIsNoAnswerIsNoneAtAll) {
    const std::string deep(100'000, '[');
    EXPECT_FALSE(read_program_answer(R"({"id":4,"value":)" + deep));
    EXPECT_FALSE(read_program_answer("Traceback (most recent call last):"));
    EXPECT_FALSE(read_program_answer("[]"));
    EXPECT_FALSE(read_program_answer(R"({"id":"4","type":"ok"})"));
    EXPECT_FALSE(read_program_answer(R"({"id":-4,"type":"ok"})"));
    EXPECT_FALSE(read_program_answer(""));
}

}  // namespace
}  // namespace squall::harness::services
