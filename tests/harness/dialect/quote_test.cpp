#include "harness/systems/dialect/quote.hpp"

#include <gtest/gtest.h>

namespace squall::harness::dialect {
namespace {

TEST(MessageQuote, KeepsTheFieldsAfterLongValues) {
    const std::string text(500, 'x');
    const std::string quote = *quote_of(R"({"entries":[["]\")" + text + R"("]],"term":7,"data":")" +
                                        text + R"(","commit":9})");

    EXPECT_NE(quote.find(R"(...],"term":7,"data":"xxx)"), std::string::npos) << quote;
    EXPECT_TRUE(quote.ends_with(R"(...","commit":9})")) << quote;
    EXPECT_LT(quote.size(), 200U);
}

TEST(MessageQuote, IsPrintableAndBoundedForAnyInput) {
    EXPECT_EQ(*quote_of("{\"a\":\"\x1b\"}"), R"({"a":"?"})");
    for (const char filler : {'1', '[', '"', '\\'}) {
        EXPECT_LT(quote_of('"' + std::string(5000, filler))->size(), 610U);
    }
}

}  // namespace
}  // namespace squall::harness::dialect
