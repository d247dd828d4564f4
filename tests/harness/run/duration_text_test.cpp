#include "harness/support/duration_text.hpp"

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

TEST(DurationText, IsReadAsPeopleWriteIt) {
    const std::pair<const char*, double> cases[] = {{"30", 30},
                                                    {"0.5", 0.5},
                                                    {"1e2", 100},
                                                    {"30s", 30},
                                                    {"1.5h", 5400},
                                                    {"5min", 300},
                                                    {"5 minutes", 300},
                                                    {"1m30s", 90},
                                                    {"1h 30m", 5400},
                                                    {" 2 days ", 172800},
                                                    {"1d", 86400},
                                                    {"250ms", 0.25},
                                                    {"1s500ms", 1.5},
                                                    {"0", 0}};
    for (const auto& [text, wanted] : cases) {
        EXPECT_EQ(seconds_of(text), wanted) << text;
    }
}

TEST(DurationText, IsRefusedWhereItCouldMeanAnything) {
    for (const char* text : {"",
                             " ",
                             "s",
                             "-5s",
                             "+5",
                             "5x",
                             "5M",
                             "1m30",
                             "30s1m",
                             "5m5m",
                             "1,5h",
                             "inf",
                             "nan",
                             "1e999",
                             "0x10",
                             "5s!"}) {
        EXPECT_FALSE(seconds_of(text)) << text;
    }
}

}  // namespace
}  // namespace squall::harness
