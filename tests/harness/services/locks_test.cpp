// Locks and watches: what clients ask for, and what the answers amount to.
#include "harness/systems/services/locks.hpp"

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/services/offers.hpp"
#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

using history::Value;
using Status = NodeReply::Status;

const workloads::Request acquire{"acquire", "l1", Value(7)};
const workloads::Request release{"release", "l1", Value(7)};
const workloads::Request watch{"watch", "w1", Value(Value::List{Value(4), Value(6)})};

constexpr const char* in_memory = R"([system]
name = "mine"
[node]
command = ["serve"]
[client]
protocol = "redis"
[client.read]
request = ["GET", "{key}"]
)";

std::string problem_in_locks(const std::string& text) {
    try {
        static_cast<void>(read_description(text, "mine.toml"));
    } catch (const UsageError& error) {
        return error.what();
    }
    return "";
}

TEST(ServiceLocks, AnAcquiredLockComesWithItsToken) {
    const Description etcd = test::shipped("etcd.toml");
    const NodeReply held =
        reply_in(etcd, acquire, {200, R"({"header":{"revision":"12"},"key":"bDE="})"});
    EXPECT_EQ(held.status, Status::ok);
    EXPECT_EQ(held.value, Value(12));
    EXPECT_EQ(name_in({200, R"({"key":"bDE="})"}, etcd.locks->lock), "bDE=");

    EXPECT_EQ(reply_in(etcd, acquire, {200, "{}"}).status, Status::unknown);
    EXPECT_EQ(reply_in(etcd, acquire, {500, "{}"}).status, Status::unknown);
    EXPECT_EQ(reply_in(etcd, acquire, {429, R"({"error":"etcdserver: too many requests"})"}).status,
              Status::not_leader);
    EXPECT_EQ(reply_in(etcd, release, {200, "{}"}).status, Status::ok);
}

TEST(ServiceLocks, SomebodyElseMayHaveIt) {
    const Description redis = read_description(std::string(in_memory) + R"([client.acquire]
request = ["SET", "{key}", "{holder}", "NX"]
ok = '^OK$'
refused = '^LATER$'
[client.release]
request = ["DEL", "{key}"]
)",
                                               "mine.toml");

    EXPECT_EQ(filled(redis.locks->acquire, lock_names(acquire)).words[2], "7");
    EXPECT_EQ(reply_in(redis, acquire, {200, "OK"}).status, Status::ok);
    EXPECT_EQ(reply_in(redis, acquire, {404, ""}).status, Status::refused) << "nil";
    EXPECT_EQ(reply_in(redis, acquire, {200, "LATER"}).error, "held-by-another");
    EXPECT_EQ(missing_for(redis, "lock"), "");
    EXPECT_NE(missing_for(redis, "fenced-lock"), "");
    EXPECT_NE(missing_for(redis, "watch"), "");
}

TEST(ServiceLocks, ADescriptionHasBothHalves) {
    const std::string text = in_memory;
    EXPECT_NE(problem_in_locks(text + "[client.acquire]\nrequest = [\"SET\"]\n")
                  .find("client.release: is missing"),
              std::string::npos);
    EXPECT_NE(problem_in_locks(text + "[client.release]\nrequest = [\"DEL\"]\n")
                  .find("client.acquire: is missing"),
              std::string::npos);
    EXPECT_NE(problem_in_locks(text + "[client.acquire]\nrequest = [\"SET\", \"{session}\"]\n"
                                      "[client.release]\nrequest = [\"DEL\"]\n")
                  .find("there is no {session} here"),
              std::string::npos);
}

TEST(ServiceWatches, AnAnswerIsReadUntilItReachesAPosition) {
    const Description etcd = test::shipped("etcd.toml");
    const HttpRequest request = *request_for(etcd, watch);
    EXPECT_NE(request.body.find(R"("start_revision":"5")"), std::string::npos);

    std::string answer = "{\"result\":{\"created\":true}}\n";
    EXPECT_FALSE(request.enough(answer));
    answer += R"({"result":{"events":[{"kv":{"mod_revision":"5","value":"MQ=="}}]}})";
    EXPECT_FALSE(request.enough(answer + "\n"));
    answer += "\n" + std::string(R"({"result":{"events":[{"kv":{"mod_revision":"7",)");
    EXPECT_FALSE(request.enough(answer)) << "half a line";
    answer += "\"value\":\"Mg==\"}}]}}\n";
    EXPECT_TRUE(request.enough(answer));

    const NodeReply reply = reply_in(etcd, watch, {200, answer});
    EXPECT_EQ(reply.status, Status::ok);
    EXPECT_EQ(reply.value, Value(Value::List{Value::List{5, 1}, Value::List{7, 2}}));
    answer.pop_back();
    EXPECT_EQ(reply_in(etcd, watch, {200, answer}).value, reply.value) << "a text need not end so";
    EXPECT_EQ(reply_in(etcd, watch, {200, "{}\n"}).status, Status::unknown);
    EXPECT_TRUE(request.enough("nonsense\n"));
}

}  // namespace
}  // namespace squall::harness::services
