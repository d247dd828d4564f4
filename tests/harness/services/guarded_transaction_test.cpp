// Transactions of a service that cannot append: what it is asked for, and what its answers amount
// to.
#include "harness/systems/services/guarded_transaction.hpp"

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/services/offers.hpp"
#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

using history::Value;
using Status = NodeReply::Status;

Value step(const char* function, const char* key, Value value = {}) {
    return Value::List{std::string(function), std::string(key), std::move(value)};
}

const Description& described() {
    static const Description service = read_description(R"([system]
name = "mine"
[node]
command = ["serve"]
[client]
position = "/at"
[client.read]
request = "GET /{key}"
[client.txn]
request = "POST /txn"
body = '{"if":[{compares}],"do":[{reads}{writes}]}'
compare = '{key}@{version}'
read = '{key}?'
write = '{key}={value}'
succeeded = "/done"
results = "/got"
value = "/value"
version = "/version"
[[client.definite]]
status = 429
)",
                                                        "mine.toml");
    return service;
}

workloads::Request transaction(Value::List steps,
                               workloads::Object object = workloads::Object::list) {
    return {"txn", "", std::move(steps), object};
}

const workloads::Request append =
    transaction({step("r", "x"), step("append", "x", 3), step("append", "y", 4), step("r", "y")});

HttpAnswer answer(const std::string& x, const std::string& y, int at) {
    return {200,
            R"({"done":true,"at":)" + std::to_string(at) + R"(,"got":[{"value":)" + x +
                R"(,"version":5},{"value":)" + y + R"(,"version":null}]})"};
}

/// That has read its keys and is about to write.
GuardedTransaction under_way(const workloads::Request& request) {
    GuardedTransaction transaction(described(), request);
    (void)transaction.heard(answer(R"("1,2,")", "null", 7));
    return transaction;
}

NodeReply end_of(GuardedTransaction transaction, const HttpAnswer& heard) {
    return std::get<NodeReply>(transaction.heard(heard));
}

TEST(GuardedTransaction, ReadsFirstAndWritesWhereNothingHasChanged) {
    GuardedTransaction transaction(described(), append);
    EXPECT_EQ(transaction.first_request().path, "/txn");
    EXPECT_EQ(transaction.first_request().body, R"({"if":[],"do":[x?,y?]})");

    const auto next = transaction.heard(answer(R"("1,2,")", "null", 7));
    EXPECT_EQ(std::get<HttpRequest>(next).body, R"({"if":[x@5,y@0],"do":[x?,y?,x=1,2,3,,y=4,]})");

    const NodeReply reply = std::get<NodeReply>(transaction.heard(answer(R"("1,2,")", "null", 8)));
    EXPECT_EQ(reply.status, Status::ok);
    EXPECT_EQ(reply.position, (history::LogPosition{0, 8}));
    EXPECT_EQ(reply.value,
              Value(Value::List{step("r", "x", Value::List{1, 2}),
                                step("append", "x", 3),
                                step("append", "y", 4),
                                step("r", "y", Value::List{Value(4)})}));
}

TEST(GuardedTransaction, ARuleOverridesSucceededOnlyIfRulesComeFirst) {
    Description service = described();
    service.definite = {{.text = Pattern("got")}};
    const workloads::Request request = transaction({step("w", "x", 3)}, workloads::Object::value);
    const auto status = [&] {
        return end_of(GuardedTransaction(service, request), answer("null", "null", 8)).status;
    };

    EXPECT_EQ(status(), Status::ok);
    service.rules_first = true;
    EXPECT_EQ(status(), Status::not_leader);
}

TEST(GuardedTransaction, WritesAtOnceWhatDependsOnNothing) {
    const workloads::Request request =
        transaction({step("w", "x", 3), step("w", "y", 4)}, workloads::Object::value);
    const GuardedTransaction transaction(described(), request);

    EXPECT_EQ(transaction.first_request().body, R"({"if":[],"do":[x?,y?,x=3,y=4]})");
    EXPECT_EQ(transaction.lost().status, Status::unknown);
    const NodeReply reply = end_of(transaction, answer("null", "null", 8));
    EXPECT_EQ(reply.value, request.value);
    EXPECT_EQ(reply.position, (history::LogPosition{0, 8}));
}

// A service that writes although a key has changed is accused by what it returns.
TEST(GuardedTransaction, TheRequestThatWritesSaysWhatWasRead) {
    const NodeReply reply = end_of(under_way(append), answer(R"("1,9,")", "null", 8));

    EXPECT_EQ(reply.value->as_list()->front(), step("r", "x", Value::List{1, 9}));
}

TEST(GuardedTransaction, ReadsAloneNeedOneRequest) {
    GuardedTransaction asked(described(), transaction({step("r", "y"), step("r", "x")}));

    const NodeReply reply = std::get<NodeReply>(asked.heard(answer(R"("1,")", "null", 7)));

    EXPECT_EQ(reply.value,
              Value(Value::List{step("r", "y"), step("r", "x", Value::List{Value(1)})}));
    EXPECT_EQ(reply.position.index, 7U);
}

// Nobody may be told that a transaction failed which may have taken effect.
TEST(GuardedTransaction, OnlyWhatWasProvablyNotWrittenFails) {
    const GuardedTransaction reading(described(), append);
    EXPECT_EQ(reading.lost().status, Status::not_leader);
    EXPECT_EQ(end_of(reading, {500, "{}"}).status, Status::not_leader);
    EXPECT_EQ(end_of(reading, {200, "<html>"}).status, Status::not_leader);

    const GuardedTransaction writing = under_way(append);
    EXPECT_EQ(writing.lost().status, Status::unknown);
    EXPECT_EQ(end_of(writing, {200, R"({"at":9})"}).error, "precondition-failed");
    EXPECT_EQ(end_of(writing, {200, R"({"at":9})"}).status, Status::refused);
    EXPECT_EQ(end_of(writing, {429, "{}"}).status, Status::not_leader);
    EXPECT_EQ(end_of(writing, {500, "{}"}).status, Status::unknown);
    EXPECT_EQ(end_of(writing, {200, "<html>"}).status, Status::unknown);
    EXPECT_EQ(end_of(writing, {200, "{}"}).status, Status::unknown);
    EXPECT_EQ(end_of(writing, {200, R"({"done":true})"}).status, Status::unknown);
}

TEST(GuardedTransaction, WritesNothingWhereSomethingElseWasExpected) {
    const auto transfer = [](Value expected) {
        return transaction({step("=", "x", std::move(expected)),
                            step("w", "x", 8),
                            step("=", "y"),
                            step("w", "y", 2),
                            step("r", "x")},
                           workloads::Object::value);
    };
    GuardedTransaction outdated(described(), transfer(5));
    const NodeReply reply = std::get<NodeReply>(outdated.heard(answer(R"("6")", "null", 7)));
    EXPECT_EQ(reply.status, Status::ok);
    EXPECT_FALSE(reply.applied);
    EXPECT_EQ(reply.value->as_list()->back(), step("r", "x", 6));

    GuardedTransaction right(described(), transfer(6));
    const auto next = right.heard(answer(R"("6")", "null", 7));
    EXPECT_EQ(std::get<HttpRequest>(next).body, R"({"if":[x@5,y@0],"do":[x?,y?,x=8,y=2]})");
}

TEST(GuardedTransaction, EtcdComparesRevisions) {
    const Description etcd = test::shipped("etcd.toml");
    GuardedTransaction transaction(etcd, append);
    EXPECT_NE(transaction.first_request().body.find(R"("compare":[],"success":[{"requestRange")"),
              std::string::npos);

    const auto next = transaction.heard(
        {200,
         R"({"header":{"revision":"9"},"succeeded":true,"responses":[)"
         R"({"response_range":{"kvs":[{"mod_revision":"6","value":"MSw="}],"count":"1"}},)"
         R"({"response_range":{"header":{"revision":"9"}}}]})"});

    const std::string& body = std::get<HttpRequest>(next).body;
    EXPECT_NE(body.find(R"("key":"eA==","target":"MOD","result":"EQUAL","mod_revision":"6")"),
              std::string::npos)
        << body;
    EXPECT_NE(body.find(R"({"requestPut":{"key":"eA==","value":"MSwzLA=="}})"), std::string::npos)
        << body;
}

// It tells a missing key by its absence, and answers with keys that nobody asked for.
TEST(GuardedTransaction, ConsulNamesTheKeysOfItsResults) {
    const Description consul = test::shipped("consul.toml");
    GuardedTransaction transaction(consul, append);
    EXPECT_EQ(transaction.first_request().body,
              R"([{"KV":{"Verb":"get-tree","Key":"x"}},{"KV":{"Verb":"get-tree","Key":"y"}}])");

    const std::string found = R"({"KV":{"Key":"x","Value":"MSw=","ModifyIndex":6}},)"
                              R"({"KV":{"Key":"x1","Value":"OSw=","ModifyIndex":7}})";
    const auto next = transaction.heard({200, R"({"Results":[)" + found + R"(],"Errors":null})"});

    const std::string& body = std::get<HttpRequest>(next).body;
    EXPECT_NE(body.find(R"(,{"KV":{"Verb":"check-index","Key":"x","Index":6}},)"
                        R"({"KV":{"Verb":"check-not-exists","Key":"y"}},)"),
              std::string::npos)
        << body;
    EXPECT_EQ(end_of(transaction, {409, R"({"Results":null,"Errors":[{"OpIndex":0}]})"}).status,
              Status::not_leader);
    const NodeReply reply =
        end_of(transaction,
               {200,
                R"({"Results":[)" + found + R"(,{"KV":{"Key":"x","Value":null,"ModifyIndex":9}},)" +
                    R"({"KV":{"Key":"y","Value":null,"ModifyIndex":9}}],"Errors":null})"});
    EXPECT_EQ(reply.value->as_list()->front(), step("r", "x", Value::List{Value(1)}));
    EXPECT_EQ(reply.value->as_list()->back(), step("r", "y", Value::List{Value(4)}));
}

std::string problem_with(const std::string& client) {
    try {
        const Description service = read_description(
            "[system]\nname = \"mine\"\n[node]\ncommand = [\"serve\"]\n" + client, "mine.toml");
        return missing_for(service, "list-append");
    } catch (const UsageError& error) {
        return error.what();
    }
}

TEST(GuardedTransaction, ADescriptionThatLacksSomethingIsRefused) {
    const std::string reads = "[client.read]\nrequest = \"GET /{key}\"\n";
    const std::string txn = reads + "[client.txn]\nrequest = \"POST /\"\n";
    const std::string body = txn + "body = '{compares}{reads}{writes}'\n";

    EXPECT_EQ(problem_with(reads), "no transactions are defined; add [client.txn]");
    EXPECT_NE(problem_with(txn).find("client.txn.body: must contain {compares}"),
              std::string::npos);
    EXPECT_NE(problem_with(body + "compare = \"{key}\"\n").find("compare: must contain {version}"),
              std::string::npos);
    EXPECT_NE(problem_with(body + "compare = \"{revision}\"\n").find("there is no {revision} here"),
              std::string::npos);
    EXPECT_NE(
        problem_with(body + "compare = \"{version}\"\nread = \"{key}\"\nwrite = \"{value}\"\n")
            .find("succeeded: is missing"),
        std::string::npos);
    EXPECT_NE(problem_with(body + "compare = \"{version}\"\nread = \"{key}\"\nwrite = "
                                  "\"{value}\"\nfailed = \"/a\"\nsucceeded = \"/b\"\n")
                  .find("failed: and succeeded are equivalent"),
              std::string::npos);
    const std::string redis =
        "[client]\nprotocol = \"redis\"\n[client.read]\nrequest = [\"GET\", \"{key}\"]\n";
    EXPECT_NE(problem_with(redis).find("need HTTP or a client program"), std::string::npos);
    EXPECT_NE(problem_with(redis + "[client.txn]\n").find("needs protocol \"http\""),
              std::string::npos);
    EXPECT_EQ(problem_with("[client]\nprotocol = \"program\"\ncommand = [\"ask\"]\n"), "");
}

}  // namespace
}  // namespace squall::harness::services
