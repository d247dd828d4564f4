#include "harness/systems/services/template.hpp"

#include <gtest/gtest.h>

#include "harness/systems/services/base64.hpp"

namespace squall::harness::services {
namespace {

TEST(Template, ReplacesNamesAndLeavesJsonAlone) {
    const Names names{{"key", "x4"}, {"value", "17"}};

    EXPECT_EQ(fill(R"({"key":"{key}","set":{"value":{value}}})", names),
              R"({"key":"x4","set":{"value":17}})");
    EXPECT_EQ(fill("{key:base64}={value}{", names), "eDQ==17{");
    EXPECT_EQ(fill("{other} {} {Key}", names), "{other} {} {Key}");
}

TEST(Template, TellsTheFirstNameThatNobodyKnows) {
    EXPECT_EQ(unknown_name(R"({"a":1} {key} {valeu:base64} {x})", {"key"}), "valeu");
    EXPECT_EQ(unknown_name(R"({"a":{"b":2}} {key})", {"key"}), std::nullopt);
}

TEST(Template, EscapesGiveLiteralBraces) {
    const Names names{{"key", "x4"}};

    EXPECT_EQ(fill("%{code:literal} {key:literal}{key} {{key}} {key:base64:literal}", names),
              "%{code} {key}x4 {x4} {key:base64}");
    EXPECT_EQ(fill("{key:literal} {key}", names, true), "{key:literal} x4");
    EXPECT_EQ(unknown_name("%{code:literal}", {}), std::nullopt);
}

// RFC 4648, section 10.
TEST(Base64, HasTheVectorsOfItsStandard) {
    const std::vector<std::pair<std::string, std::string>> vectors{{"", ""},
                                                                   {"f", "Zg=="},
                                                                   {"fo", "Zm8="},
                                                                   {"foo", "Zm9v"},
                                                                   {"foob", "Zm9vYg=="},
                                                                   {"fooba", "Zm9vYmE="},
                                                                   {"foobar", "Zm9vYmFy"}};
    for (const auto& [bytes, text] : vectors) {
        EXPECT_EQ(to_base64(bytes), text);
        EXPECT_EQ(from_base64(text), bytes);
    }
    EXPECT_EQ(from_base64("Zm9"), std::nullopt);
    EXPECT_EQ(from_base64("Zm9*"), std::nullopt);
    EXPECT_EQ(from_base64(to_base64(std::string("\xff\x00\xfe", 3))),
              std::string("\xff\x00\xfe", 3));
}

}  // namespace
}  // namespace squall::harness::services
