#include "harness/systems/maelstrom/messages.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/systems/maelstrom/envelope.hpp"
#include "harness/systems/maelstrom/errors.hpp"

namespace squall::harness::maelstrom {
namespace {

using history::Value;
using nlohmann::json;
using Status = NodeReply::Status;

workloads::Request request(const std::string& function, Value value = {}) {
    return {function, "12", std::move(value)};
}

NodeReply reply_to(const std::string& function, const json& body) {
    return read_reply(json{{"src", "n1"}, {"dest", "c1"}, {"body", body}}.dump(),
                      request(function));
}

json body_of(const std::string& line) {
    EXPECT_EQ(line.back(), '\n');
    return json::parse(line)["body"];
}

TEST(Messages, NamesAreMaelstroms) {
    EXPECT_EQ(node_of("n3", 5), 3U);
    for (const char* other : {"n0", "n6", "n03", "n", "c1", "", "n1x", "n99999999999"}) {
        EXPECT_EQ(node_of(other, 5), 0U) << other;
    }
}

TEST(Messages, RequestsAreMaelstroms) {
    const json from_zero = json::parse(init_line(3, NodeNames(3, true), 1));
    EXPECT_EQ(from_zero["dest"], "n0");
    EXPECT_EQ(from_zero["body"]["node_id"], "n0");
    EXPECT_EQ(from_zero["body"]["node_ids"], json({"n0", "n1", "n2"}));
    EXPECT_EQ(json::parse(init_line(2, 3, 1)),
              (json{{"src", "c0"},
                    {"dest", "n2"},
                    {"body",
                     {{"type", "init"},
                      {"msg_id", 1},
                      {"node_id", "n2"},
                      {"node_ids", {"n1", "n2", "n3"}}}}}));
    EXPECT_EQ(body_of(request_line(0, 1, 7, request("read"))),
              (json{{"type", "read"}, {"msg_id", 7}, {"key", 12}}));
    EXPECT_EQ(body_of(request_line(0, 1, 7, request("write", std::int64_t{5}))),
              (json{{"type", "write"}, {"msg_id", 7}, {"key", 12}, {"value", 5}}));
    const Value both(Value::List{std::int64_t{5}, std::int64_t{6}});
    EXPECT_EQ(body_of(request_line(0, 1, 7, request("cas", both))),
              (json{{"type", "cas"}, {"msg_id", 7}, {"key", 12}, {"from", 5}, {"to", 6}}));
    EXPECT_EQ(
        body_of(request_line(0, 1, 7, request("cas-or-create", both)))["create_if_not_exists"],
        true);
    EXPECT_THROW(static_cast<void>(request_line(0, 1, 7, request("enqueue"))), Failure);
}

TEST(Messages, AnswersCarryTheirValues) {
    EXPECT_EQ(reply_to("read", {{"type", "read_ok"}, {"value", 7}}).value, Value(std::int64_t{7}));
    EXPECT_EQ(reply_to("read", {{"type", "read_ok"}, {"value", "7"}}).value,
              Value(std::string("7")));
    EXPECT_EQ(reply_to("read", {{"type", "read_ok"}, {"value", nullptr}}).value, Value());
    EXPECT_EQ(reply_to("read", {{"type", "read_ok"}, {"value", {{"a", 1.5}}}}).value,
              Value(std::string(R"({"a":1.5})")));
    EXPECT_EQ(reply_to("write", {{"type", "write_ok"}}).status, Status::ok);
    EXPECT_TRUE(reply_to("cas", {{"type", "cas_ok"}}).applied);
    EXPECT_EQ(reply_to("leader", {{"type", "leader_ok"}, {"leader", "n2"}, {"term", 4}}).value,
              Value(Value::List{std::string("n2"), std::int64_t{4}}));
}

Value generated_id(const std::string& id) {
    const std::string line =
        R"({"src":"n1","dest":"c1","body":{"type":"generate_ok","id":)" + id + "}}";
    EXPECT_TRUE(std::holds_alternative<Envelope>(read_envelope(line))) << id;
    return read_reply(line, request("generate")).value.value_or(Value());
}

TEST(Messages, NumbersKeepAllTheirDigits) {
    for (const std::string& id : {std::string("55340232221128654849"),
                                  std::string("18446744073709551615"),
                                  std::string("-9223372036854775809"),
                                  std::string("1700000000.1234567891"),
                                  std::string(R"({"a":[55340232221128654849],"b":"\"1e5"})"),
                                  std::string(400, '7')}) {
        EXPECT_EQ(generated_id(id), Value(id));
    }
    EXPECT_NE(generated_id("[55340232221128654849]"), generated_id("[55340232221128654850]"));
    EXPECT_EQ(generated_id("9223372036854775807"), Value(std::int64_t{INT64_MAX}));
}

TEST(Messages, EqualValuesInOtherSpellingsAreEqual) {
    EXPECT_EQ(generated_id("1.50"), generated_id("15e-1"));
    EXPECT_EQ(generated_id(R"({"a":1,"b":2})"), generated_id(R"({"b": 2, "a": 1})"));
}

TEST(Messages, GrowingObjectsUseAddAppendAndRead) {
    using workloads::Object;
    const auto sent = [](const char* function, Object object) {
        return body_of(request_line(1, 1, 7, {function, "k", std::int64_t{5}, object}));
    };
    const auto read = [](Object object, const json& value) {
        const json message{{"body", {{"type", "read_ok"}, {"value", value}}}};
        return read_reply(message.dump(), {"read", "k", {}, object});
    };
    const Value one(std::int64_t{1});
    const Value two(std::int64_t{2});

    EXPECT_EQ(sent("add", Object::set),
              (json{{"type", "add"}, {"msg_id", 7}, {"key", "k"}, {"element", 5}}));
    EXPECT_EQ(sent("add", Object::counter)["delta"], 5);
    EXPECT_EQ(sent("append", Object::list)["element"], 5);
    EXPECT_EQ(read(Object::set, {2, 1}).value, Value(Value::List{one, two}));
    EXPECT_EQ(read(Object::list, {2, 1}).value, Value(Value::List{two, one}));
    EXPECT_EQ(read(Object::set, "1,2,").error, unexpected_reply_error);
    EXPECT_EQ(read(Object::counter, "2").error, unexpected_reply_error);
}

TEST(Messages, ErrorsMeanWhatMaelstromSays) {
    const auto status = [](const std::string& function, std::int64_t code) {
        return reply_to(function, {{"type", "error"}, {"code", code}, {"text", "why"}}).status;
    };
    for (const std::int64_t indefinite : {0, 13, 1000, -1}) {
        EXPECT_EQ(status("write", indefinite), Status::unknown) << indefinite;
    }
    for (const std::int64_t elsewhere : {1, 11}) {
        EXPECT_EQ(status("write", elsewhere), Status::not_leader) << elsewhere;
    }
    for (const std::int64_t definite : {10, 12, 14, 20, 21, 22, 30}) {
        EXPECT_EQ(status("cas", definite), Status::refused) << definite;
    }
    EXPECT_EQ(reply_to("cas", {{"type", "error"}, {"code", 22}}).error, "precondition-failed");
}

TEST(Messages, AReadOfAKeyThatDoesNotExistFindsNothing) {
    const NodeReply reply = reply_to("read", {{"type", "error"}, {"code", 20}});
    EXPECT_EQ(reply.status, Status::ok);
    EXPECT_FALSE(reply.value);
}

TEST(Messages, AnErrorWithoutANumberIsAnIndefiniteOne) {
    for (const json& body :
         {json{{"type", "error"}}, json{{"type", "error"}, {"code", "22"}, {"text", "why"}}}) {
        EXPECT_EQ(reply_to("write", body).status, Status::unknown);
        EXPECT_EQ(reply_to("write", body).error, "other-error");
    }
}

TEST(Messages, ListsDeeperThanAHistoryHoldsBecomeText) {
    json nested = 1;
    for (int i = 0; i < 100; ++i) {
        nested = json::array({nested});
    }
    Value value = *reply_to("read", {{"type", "read_ok"}, {"value", nested}}).value;
    int depth = 0;
    while (const Value::List* list = value.as_list()) {
        Value inner = list->front();
        value = std::move(inner);
        ++depth;
    }
    EXPECT_EQ(depth, 16);
    EXPECT_TRUE(value.as_string());
}

TEST(Messages, AnswersThatDoNotFitAreDoubtful) {
    for (const json& body : {json{{"type", "read_ok"}, {"value", 1}}, json{{"type", 7}}}) {
        const NodeReply reply = reply_to("write", body);
        EXPECT_EQ(reply.status, Status::unknown) << body;
        EXPECT_EQ(reply.error, unexpected_reply_error) << body;
    }
    EXPECT_EQ(reply_to("read", {{"type", "read_ok"}}).error, unexpected_reply_error);
}

}  // namespace
}  // namespace squall::harness::maelstrom
