#include "harness/run/node_names.hpp"

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

TEST(NodeNames, AreTheNumbersMostly) {
    const NodeNames names(3);
    EXPECT_EQ(names.name(1), "n1");
    EXPECT_EQ(names.name(3), "n3");
    EXPECT_EQ(names.number(3), 3U);
    EXPECT_EQ(names.node("n3"), 3U);
    EXPECT_EQ(names.in("cut {n1 n2} | {n3}"), "cut {n1 n2} | {n3}");
}

TEST(NodeNames, FromZeroTheLastNumberIsN0) {
    const NodeNames names(3, true);
    EXPECT_EQ(names.name(1), "n1");
    EXPECT_EQ(names.name(2), "n2");
    EXPECT_EQ(names.name(3), "n0");
    EXPECT_EQ(names.number(3), 0U);
    EXPECT_EQ(names.numbered(0), 3U);
}

TEST(NodeNames, EveryNameLeadsBackToItsNode) {
    for (const bool from_zero : {false, true}) {
        for (std::uint32_t nodes = 1; nodes <= 12; ++nodes) {
            const NodeNames names(nodes, from_zero);
            for (history::NodeId node = 1; node <= nodes; ++node) {
                EXPECT_EQ(names.node(names.name(node)), node);
                EXPECT_EQ(names.numbered(names.number(node)), node);
            }
        }
    }
}

TEST(NodeNames, OtherNamesAreNobodys) {
    for (const char* name : {"", "n", "n0", "n4", "n01", "n+1", "n1 ", "m1", "1", "lin-kv"}) {
        EXPECT_EQ(NodeNames(3).node(name), 0U) << name;
    }
    for (const char* name : {"n3", "n00", "n-1", "n4294967296"}) {
        EXPECT_EQ(NodeNames(3, true).node(name), 0U) << name;
    }
}

TEST(NodeNames, ASentenceMadeOfNumbersGetsTheRightNames) {
    const NodeNames names(3, true);
    EXPECT_EQ(names.in("n3 and n1: n2>n3, {n3}, n3's log"), "n0 and n1: n2>n0, {n0}, n0's log");
    EXPECT_EQ(names.in("n30, in3, n3x and n33 are other words"),
              "n30, in3, n3x and n33 are other words");
    EXPECT_EQ(names.in(R"(n3 sent {"dest":"n3"})"), R"(n0 sent {"dest":"n3"})");
    EXPECT_EQ(names.in(names.in("n3 ended")), "n0 ended");
}

}  // namespace
}  // namespace squall::harness
