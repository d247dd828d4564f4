// Queues that have to be made first: what is asked for, and what the answers amount to.
#include "harness/systems/services/creating.hpp"

#include <gtest/gtest.h>

#include "harness/systems/services/offers.hpp"
#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

using history::Value;
using Status = NodeReply::Status;

const workloads::Request dequeue{"dequeue", "q1", {}};
const HttpAnswer no_queue{404, R"({"error":"not_found","reason":"queue_not_found"})"};

class RabbitsQueue : public ::testing::Test {
  protected:
    NodeReply end(const HttpAnswer& answer) {
        return std::get<NodeReply>(conversation_.heard(answer));
    }

    HttpRequest next(const HttpAnswer& answer) {
        return std::get<HttpRequest>(conversation_.heard(answer));
    }

    const Description rabbit_ = test::shipped("rabbitmq.toml");
    CreatingOperation conversation_{rabbit_, {"enqueue", "q1", Value(7)}};
};

TEST_F(RabbitsQueue, TakesElementsAndReturnsThem) {
    EXPECT_NE(conversation_.first_request().body.find(R"("payload":"7")"), std::string::npos);
    EXPECT_EQ(end({200, R"({"routed":true})"}).status, Status::ok);

    EXPECT_EQ(request_for(rabbit_, dequeue)->path, "/api/queues/%2F/q1/get");
    EXPECT_EQ(reply_in(rabbit_, dequeue, {200, R"([{"payload":"7"}])"}).value, Value(7));
    EXPECT_EQ(reply_in(rabbit_, dequeue, {200, "[]"}).value, Value());
    EXPECT_EQ(reply_in(rabbit_, dequeue, {500, "{}"}).status, Status::unknown);
}

TEST_F(RabbitsQueue, IsMadeWhenThereIsNone) {
    const HttpRequest creation = next({200, R"({"routed": false})"});

    EXPECT_EQ(creation.method, "PUT");
    EXPECT_EQ(creation.path, "/api/queues/%2F/q1");
    EXPECT_EQ(next({201, ""}).path, conversation_.first_request().path);
    EXPECT_EQ(end({200, R"({"routed":true})"}).status, Status::ok);
}

// Taken for an empty queue, a node that has not heard of it yet would accuse a correct service.
TEST_F(RabbitsQueue, IsNotEmptyWhereItIsNotKnown) {
    CreatingOperation taking(rabbit_, dequeue);

    EXPECT_EQ(std::get<HttpRequest>(taking.heard(no_queue)).method, "PUT");
    EXPECT_EQ(std::get<HttpRequest>(taking.heard({204, ""})).path, taking.first_request().path);
    EXPECT_EQ(std::get<NodeReply>(taking.heard(no_queue)).status, Status::not_leader);
}

TEST_F(RabbitsQueue, OnlyALostElementIsInDoubt) {
    EXPECT_EQ(conversation_.lost().status, Status::unknown);

    static_cast<void>(next(no_queue));

    EXPECT_EQ(conversation_.lost().status, Status::not_leader);
    EXPECT_EQ(end({500, ""}).status, Status::not_leader) << "it was not made, so nothing was added";
}

TEST_F(RabbitsQueue, IsAllThatItServes) {
    EXPECT_EQ(missing_for(rabbit_, "queue"), "");
    EXPECT_EQ(missing_for(rabbit_, "unordered-queue"), "");
    EXPECT_NE(missing_for(rabbit_, "register").find("choose workload \"queue\""),
              std::string::npos);
    EXPECT_NE(missing_for(test::shipped("etcd.toml"), "queue").find("[client.enqueue]"),
              std::string::npos);
}

}  // namespace
}  // namespace squall::harness::services
