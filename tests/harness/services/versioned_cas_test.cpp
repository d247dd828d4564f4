// Compare-and-set of a service that compares versions: what it is asked for, and what its answers
// amount to.
#include "harness/systems/services/versioned_cas.hpp"

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

using history::Value;
using Status = NodeReply::Status;

const HttpAnswer holds_seven{200, R"([{"Key":"x","Value":"Nw==","ModifyIndex":31}])"};

class ConsulsCas : public ::testing::Test {
  protected:
    NodeReply end(const HttpAnswer& answer) {
        return std::get<NodeReply>(conversation_.heard(answer));
    }

    HttpRequest next(const HttpAnswer& answer) {
        return std::get<HttpRequest>(conversation_.heard(answer));
    }

    const Description consul_ = test::shipped("consul.toml");
    VersionedCas conversation_{consul_, {"cas", "x", Value(Value::List{Value(7), Value(8)})}};
};

TEST_F(ConsulsCas, SetsTheVersionThatItHasRead) {
    EXPECT_EQ(conversation_.first_request().path, "/v1/kv/x?consistent");

    const HttpRequest set = next(holds_seven);

    EXPECT_EQ(set.method, "PUT");
    EXPECT_EQ(set.path, "/v1/kv/x?cas=31");
    EXPECT_EQ(set.body, "8");
    EXPECT_EQ(end({200, "true\n"}).status, Status::ok);
}

TEST_F(ConsulsCas, SaysWhichOtherValueWasThere) {
    const NodeReply other = end({200, R"([{"Value":"OQ==","ModifyIndex":31}])"});

    EXPECT_EQ(other.status, Status::ok);
    EXPECT_FALSE(other.applied);
    EXPECT_EQ(other.value, Value(9));

    const NodeReply none = end({404, ""});

    EXPECT_FALSE(none.applied);
    EXPECT_EQ(none.value, Value());
}

// The value may have been written again in between. Taken for a mismatch, that would accuse Consul.
TEST_F(ConsulsCas, ANewVersionIsNoOtherValue) {
    static_cast<void>(next(holds_seven));

    const NodeReply refused = end({200, "false\n"});

    EXPECT_EQ(refused.status, Status::refused);
    EXPECT_EQ(refused.error, "changed-meanwhile");
}

TEST_F(ConsulsCas, DistinguishesAnUnreadableResponseFromAnError) {
    EXPECT_EQ(end({200, "[{"}).error, "unexpected-answer");
    EXPECT_EQ(end({200, "[{"}).status, Status::not_leader);
    EXPECT_EQ(end({500, "No cluster leader"}).error, "not-read");
}

TEST_F(ConsulsCas, OnlyTheSecondRequestCanHaveAnEffect) {
    EXPECT_EQ(conversation_.lost().status, Status::not_leader);
    EXPECT_EQ(end({500, "No cluster leader"}).status, Status::not_leader);

    static_cast<void>(next(holds_seven));

    EXPECT_EQ(conversation_.lost().status, Status::unknown);
    EXPECT_EQ(end({500, "leadership lost while committing log"}).status, Status::unknown);
}

TEST(VersionedCas, ADescriptionMustSayWhereTheVersionStands) {
    try {
        static_cast<void>(read_description(R"([system]
name = "mine"
[node]
command = ["serve"]
[client.read]
request = "GET /{key}"
[client.cas]
request = "PUT /{key}?version={version}"
ok = "yes"
)",
                                           "mine.toml"));
        FAIL();
    } catch (const UsageError& error) {
        EXPECT_EQ(std::string(error.what()),
                  "mine.toml:8:11: client.cas.request: needs the {version} of a key; set version "
                  "in [client.read] to its location in the response");
    }
}

}  // namespace
}  // namespace squall::harness::services
