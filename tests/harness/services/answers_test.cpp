#include <gtest/gtest.h>

#include "harness/support/pattern.hpp"
#include "harness/systems/services/exchange.hpp"
#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

using history::Value;
using Status = NodeReply::Status;

const Description& etcd() {
    static const Description service = test::shipped("etcd.toml");
    return service;
}

const workloads::Request read{"read", "k1", {}};
const workloads::Request write{"write", "k1", Value(7)};
const workloads::Request cas{"cas", "k1", Value(Value::List{Value(7), Value(8)})};

TEST(ServiceRequests, CarryKeysAndValues) {
    EXPECT_EQ(request_for(etcd(), read)->body, R"({"key":"azE=","serializable":false})");
    EXPECT_EQ(request_for(etcd(), write)->body, R"({"key":"azE=","value":"Nw=="})");
    EXPECT_NE(request_for(etcd(), cas)->body.find(R"("value":"Nw=="}],)"), std::string::npos);
    EXPECT_EQ(request_for(etcd(), {"delete", "k1", {}})->body, R"({"key":"azE="})");
    EXPECT_FALSE(request_for(etcd(), {"dequeue", "k1", {}}));
}

TEST(ServiceAnswers, AReadHasItsValueOrNone) {
    const NodeReply found = reply_in(etcd(), read, {200, R"({"kvs":[{"value":"Nw=="}]})"});
    EXPECT_EQ(found.status, Status::ok);
    EXPECT_EQ(found.value, Value(7));

    const NodeReply missing = reply_in(etcd(), read, {200, R"({"header":{}})"});
    EXPECT_EQ(missing.status, Status::ok);
    EXPECT_EQ(missing.value, Value());
}

TEST(ServiceAnswers, AnAbsentKeyIsQuotedOnlyIfItsResponseStatesAnError) {
    EXPECT_EQ(reply_in(etcd(), read, {200, R"({"error":"no leader"})"}).text, "200 no leader");
    EXPECT_EQ(reply_in(etcd(), read, {200, R"({"header":{}})"}).text, "");
}

TEST(ServiceAnswers, TheTextForAnAbsentKeyCountsWithAnErrorStatus) {
    Description service = etcd();
    service.read.none = "no such key";

    EXPECT_EQ(reply_in(service, read, {500, "no such key\n"}).status, Status::ok);
    EXPECT_NE(reply_in(service, read, {500, "no such key yet"}).status, Status::ok);
    EXPECT_NE(reply_in(service, read, {503, "no such key"}).status, Status::ok);
    EXPECT_NE(reply_in(etcd(), read, {500, ""}).status, Status::ok);
}

TEST(ServiceAnswers, ThatNestTooDeeplyAreNotUnderstood) {
    const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');

    EXPECT_NE(reply_in(etcd(), read, {200, R"({"kvs":[{"value":)" + deep + "}]}"}).status,
              Status::ok);
}

TEST(ServicePatterns, AreBoundedInLengthAndDepth) {
    const auto nested = [](std::size_t depth) {
        return std::string(depth, '(') + "a" + std::string(depth, ')');
    };

    EXPECT_TRUE(Pattern(nested(8) + R"([(]\()").fits("a(("));
    EXPECT_THROW(Pattern{nested(9)}, BadPattern);
    EXPECT_THROW(Pattern{nested(30'000)}, BadPattern);
    EXPECT_THROW(Pattern{std::string(90'000, 'a')}, BadPattern);
}

TEST(ServiceAnswers, HaveThePositionThatTheServiceTells) {
    const HttpAnswer answer{200, R"({"header":{"revision":"12"},"succeeded":true})"};
    for (const workloads::Request& request : {read, write, cas}) {
        EXPECT_EQ(reply_in(etcd(), request, answer).position, (history::LogPosition{0, 12}));
    }
    EXPECT_EQ(reply_in(etcd(), write, {200, "{}"}).position, history::LogPosition{});
    EXPECT_EQ(reply_in(etcd(), cas, {200, R"({"header":{"revision":"12"}})"}).position,
              history::LogPosition{});
}

TEST(ServiceAnswers, ACompareAndSetSaysWhetherItApplied) {
    EXPECT_EQ(reply_in(etcd(), cas, {200, R"({"header":{},  "succeeded": true})"}).status,
              Status::ok);
    EXPECT_EQ(reply_in(etcd(), cas, {200, R"({"header":{}})"}).status, Status::refused);
}

// What is not certain may have happened: a service that says "no" after it has appended the entry
// would be accused of what it rightly did.
TEST(ServiceAnswers, OnlyWhatIsCalledDefiniteIs) {
    EXPECT_EQ(reply_in(etcd(), write, {200, "{}"}).status, Status::ok);
    EXPECT_EQ(reply_in(etcd(), write, {400, "{}"}).status, Status::not_leader);
    EXPECT_EQ(reply_in(etcd(), write, {500, "{}"}).status, Status::unknown);
    EXPECT_EQ(reply_in(etcd(), write, {503, "not the leader"}).status, Status::unknown);
    EXPECT_EQ(reply_in(etcd(), read, {200, "<html>"}).status, Status::unknown);
}

TEST(ServiceAnswers, AWriteBeyondTheQuotaOfEtcdMayHaveHappened) {
    EXPECT_EQ(
        reply_in(etcd(), write, {429, R"({"error": "etcdserver: too many requests"})"}).status,
        Status::not_leader);
    EXPECT_EQ(
        reply_in(etcd(), write, {429, R"({"error": "etcdserver: mvcc: database space exceeded"})"})
            .status,
        Status::unknown);
}

TEST(ServiceAnswers, ARuleAppliesToStatus200ForEveryKindOfRequest) {
    Description service = etcd();
    service.definite = {{.text = Pattern(R"("error":"busy")")}};
    const history::Value pair(history::Value::List{std::int64_t{1}, std::int64_t{2}});

    for (const char* function : {"read", "local-read", "write", "cas", "acquire", "release"}) {
        const NodeReply reply =
            reply_in(service, {function, "k", pair}, {200, R"({"error": "busy"})"});
        EXPECT_EQ(reply.status, Status::not_leader) << function;
    }
    EXPECT_EQ(reply_in(service, read, {200, "{}"}).status, Status::ok);
}

/// Returns the operations that succeed with this body and status 200.
std::string successes_despite_rule(const std::string& head,
                                   const std::string& body,
                                   const std::string& rule = "") {
    const Description service = read_description(head + R"(
system.name = "store"
node.command = ["serve"]
client.read = { request = "GET /{key}", value = "/value" }
client.write = { request = "PUT /{key}", ok = '"done":true' }
client.cas = { request = "POST /{key}", ok = '"done":true' }
client.acquire = { request = "PUT /lock/{key}", ok = '"done":true' }
client.release = { request = "DELETE /lock/{key}", ok = '"done":true' }
[[client.definite]]
text = "leader"
)" + rule,
                                                 "store.toml");
    std::string successes;
    for (const std::string function : {"read", "write", "cas", "acquire", "release"}) {
        const NodeReply reply = reply_in(service, {function, "k", cas.value}, {200, body});
        successes += reply.status == Status::ok ? function + " " : "";
        EXPECT_EQ(reply_in(service, {function, "k", cas.value}, {503, body}).status,
                  Status::not_leader);
    }
    return successes;
}

TEST(ServiceAnswers, TheDefinitionDecidesBetweenARuleAndASuccess) {
    const std::string stated = R"({"done":true,"value":null,"leader":"n1"})";
    const std::string unclear = R"({"value":null,"leader":"n1"})";
    const std::string all = "read write cas acquire release ";

    EXPECT_EQ(successes_despite_rule("", stated), all);
    EXPECT_EQ(successes_despite_rule("", unclear), "");
    EXPECT_EQ(successes_despite_rule("", stated, "status = [200, 503]"), "");
    EXPECT_EQ(successes_despite_rule("squall_service = 1", stated), "");
    EXPECT_EQ(successes_despite_rule("client.rules_first = true", stated), "");
    EXPECT_EQ(successes_despite_rule("client.rules_first = false", unclear), "read ");
    EXPECT_EQ(successes_despite_rule("squall_service = 1\nclient.rules_first = false", stated),
              all);
}

TEST(ServiceAnswers, TheStatusTellsWhoLeads) {
    const StatusQuestion& question = *etcd().status;
    const Observed leader =
        observed_in(question, {200, R"({"header":{"member_id":"5"},"leader":"5","raftTerm":"3"})"});
    EXPECT_TRUE(leader.up);
    EXPECT_EQ(leader.role, "leader");
    EXPECT_EQ(leader.term, 3U);

    EXPECT_EQ(observed_in(question, {200, R"({"header":{"member_id":"5"},"leader":"6"})"}).role,
              "follower");
    EXPECT_FALSE(observed_in(question, {503, ""}).up);
}

TEST(ServiceAnswers, AStatusMayTellOnlyThatANodeIsUp) {
    const StatusQuestion question = *test::shipped("rabbitmq.toml").status;

    EXPECT_TRUE(observed_in(question, {200, R"({"name":"guest"})"}).up);
    EXPECT_EQ(observed_in(question, {200, R"({"name":"guest"})"}).role, "unknown");
    EXPECT_FALSE(observed_in(question, {401, ""}).up);
}

// The role may stand anywhere in an answer that is longer than what patterns see.
TEST(ServiceAnswers, TheRoleMayHaveAPlaceOfItsOwn) {
    const StatusQuestion question = *test::shipped("consul.toml").status;
    const auto said = [&](const std::string& role) {
        const std::string text = R"({"Config":")" + std::string(10'000, 'x') +
                                 R"(","Stats":{"raft":{"state":")" + role + R"(","term":"4"}}})";
        return observed_in(question, {200, text});
    };

    EXPECT_EQ(said("Leader").role, "leader");
    EXPECT_EQ(said("Leader").term, 4U);
    EXPECT_EQ(said("Follower").role, "follower");
}

}  // namespace
}  // namespace squall::harness::services
