#include "harness/systems/maelstrom/leader_pattern.hpp"

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"

namespace squall::harness::maelstrom {
namespace {

TEST(LeaderPattern, FindsTheTermInALine) {
    const LeaderPattern pattern(R"(became leader.*term (\d+))");
    EXPECT_EQ(pattern.claim("12:00 n1 became leader of term 17").value().term, 17U);
    EXPECT_FALSE(pattern.claim("n1 became follower of term 17"));
    EXPECT_FALSE(pattern.claim("became leader in term 99999999999999999999999").value().term);
}

TEST(LeaderPattern, WithoutAGroupItStillTellsWhoLeads) {
    const LeaderPattern pattern("became leader");
    EXPECT_FALSE(pattern.tells_terms());
    EXPECT_FALSE(pattern.claim("n1 became leader").value().term);
    EXPECT_FALSE(pattern.claim("n1 became follower"));
}

TEST(LeaderPattern, SaysWhatIsWrongWithIt) {
    EXPECT_THROW(LeaderPattern("leader ["), Failure);
    EXPECT_THROW(LeaderPattern("leader (\\d+"), Failure);
}

TEST(LeaderPattern, LongLinesDoNotHurt) {
    const LeaderPattern pattern(R"(became (.*)*leader.*term (\d+))");
    EXPECT_FALSE(pattern.claim(std::string(1'000'000, 'x')));
}

}  // namespace
}  // namespace squall::harness::maelstrom
