#include "harness/drivers/process/service/byte_stream.hpp"

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"

namespace squall::harness::process {
namespace {

TEST(JsonFramer, FindsTheSameObjectsWhereverTheBytesAreCut) {
    const std::vector<std::string> objects{R"({"a":"}\"{"})", R"({"b":[{"c":"\\"}]})", "{}"};
    const std::string bytes = objects[0] + objects[1] + "\r\n" + objects[2] + "\n";
    for (std::size_t cut = 0; cut <= bytes.size(); ++cut) {
        JsonFramer framer;
        std::vector<std::string> found;
        for (const std::string& part : {bytes.substr(0, cut), bytes.substr(cut)}) {
            for (const Frame& frame : framer.feed(part)) {
                ASSERT_LE(frame.end, part.size());
                EXPECT_NE(std::string_view("}\r\n").find(part.at(frame.end - 1)),
                          std::string::npos);
                found.push_back(frame.body);
            }
        }
        EXPECT_EQ(found, objects) << cut;
    }
}

TEST(JsonFramer, AnythingElseMakesTheStreamOpaque) {
    for (const std::string& start : {std::string("GET /"),
                                     std::string("{1 2}"),
                                     std::string(R"({"a":1 2})"),
                                     "{" + std::string(200, '['),
                                     std::string("\x80{}")}) {
        JsonFramer framer;
        EXPECT_TRUE(framer.feed(start + "{}").empty()) << start;
        EXPECT_TRUE(framer.opaque()) << start;
        EXPECT_TRUE(framer.feed("{}").empty()) << start;
    }
}

TEST(DecoderResponse, HasAscendingEndsWithinTheRequest) {
    const auto frames =
        decoder_response(R"({"messages":[{"end":2,"body":{"type":"a"}},{"end":5,"body":{}}]})", 5);
    ASSERT_EQ(frames.size(), 2U);
    EXPECT_EQ(frames[1].end, 5U);
    EXPECT_EQ(type_of_body(frames[0].body), "a");
    for (const char* bad : {"",
                            "[]",
                            R"({"messages":3})",
                            R"({"messages":[7]})",
                            R"({"messages":[{"end":6,"body":{}}]})",
                            R"({"messages":[{"end":-1,"body":{}}]})",
                            R"({"messages":[{"end":1,"body":"x"}]})",
                            R"({"messages":[{"end":2,"body":{}},{"end":2,"body":{}}]})"}) {
        EXPECT_THROW(static_cast<void>(decoder_response(bad, 5)), Failure) << bad;
    }
}

}  // namespace
}  // namespace squall::harness::process
