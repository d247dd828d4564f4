// Mappings that the user gives, standard fields, and the scanning of JSON.
#include "harness/systems/dialect/mapping.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/dialect/body.hpp"
#include "talk.hpp"

namespace squall::harness::dialect {
namespace {

using ::testing::HasSubstr;

TEST(Dialect, AMisspeltPathInAMappingChecksNothing) {
    Talk first;
    ASSERT_EQ(first.open().result(), "");
    for (const char* path : {"vote_granted", "prev_log_index", "success", "in_reply_to"}) {
        std::string mapping = first.record.guessed_mapping;
        mapping.insert(mapping.find(path), "x");

        // In so short a run, all appends may really have been rejected.
        const bool plausible = std::string_view(path) == "success";
        EXPECT_EQ(Talk({}, mapping).open().result(), plausible ? "not checked" : "unknown") << path;
    }
    EXPECT_EQ(Talk({}, "decode = false").open(1).result(), "not checked");
}

TEST(Dialect, StandardFieldsAreCheckedFromTheFirstMessage) {
    Talk talk({.ask = "'raft':{'kind':'vote_request','term':$T}",
               .grant = "'raft':{'kind':'vote_response','term':$T,'granted':true}"});
    talk.elect(1, 1, 0);
    EXPECT_TRUE(talk.observer.holds());

    talk.elect(3, 1, 0);
    EXPECT_FALSE(talk.observer.holds());
}

TEST(Dialect, ABadMappingNamesItsLine) {
    for (const std::string line :
         {"features = ['prevote']",
          "election_max = 1",
          "message = [{kind = 'vote'}]",
          "message = [{kind = 'other', when = 'type = x'}]",
          "message = [{kind = 'heartbeat', when = 'a'}]",
          "message = [{kind = 'heartbeat', when = 'a', term = 't * 2'}]"}) {
        EXPECT_THAT([&] { return read_mapping("\n" + line, "m.toml"); },
                    ::testing::ThrowsMessage<UsageError>(HasSubstr("m.toml:2:")));
    }
}

TEST(Dialect, ScanningHandlesEscapesAndEndsOnAnyText) {
    const std::string json = R"({ "a" : "\"}\\", "b": {"c": [[1], 2.0]}})";

    EXPECT_EQ(integer_of(value_at(json, "b.c.1")), 2);
    EXPECT_EQ(digest_of(R"({"a":1,"b":[2]})"), digest_of(R"({"b": [2.0], "c": null, "a": 1})"));
    for (std::size_t size = 0; size < json.size(); ++size) {
        EXPECT_LE(Body(std::string_view(json).substr(0, size)).fields().size(), 3U);
    }
    EXPECT_NE(digest_of(std::string(10'000, '[')), 0U);
}

}  // namespace
}  // namespace squall::harness::dialect
