// Transactions in reports: their steps in words, and the picture of a cycle.
#include <cmath>

#include <gtest/gtest.h>

#include "harness/verdict/report/cycle_ring.hpp"
#include "harness/verdict/report/transaction_words.hpp"

namespace squall::harness::report {
namespace {

using checker::transactions::Finding;
using history::Value;

Value step(const char* function, const char* key, Value value = {}) {
    return Value::List{std::string(function), std::string(key), std::move(value)};
}

TEST(TransactionWords, SayWhatWasAskedAndWhatWasFound) {
    const Value steps = Value::List{step("r", "x", Value::List{1, 2}),
                                    step("append", "y", 3),
                                    step("=", "z"),
                                    step("w", "z", 4)};

    EXPECT_EQ(asked_words(steps), "read x, append 3 to y, expect z=nil, write z=4");
    EXPECT_EQ(found_words(steps), "x=[1, 2]");
    EXPECT_EQ(found_words(Value::List{step("w", "z", 4), step("w", "y", 4)}), "");
}

TEST(TransactionWords, ShowTheEndOfALongList) {
    EXPECT_EQ(
        found_words(Value::List{step("r", "x", Value::List{1, 2, 3, 4, 5, 6}), step("r", "y")}),
        "x=[..., 3, 4, 5, 6], y=nil");
}

Finding circle(std::size_t size) {
    Finding finding;
    for (std::size_t i = 0; i < size; ++i) {
        finding.transactions.push_back({.name = "T" + std::to_string(i + 1)});
        finding.dependencies.push_back(
            {.from = i, .to = (i + 1) % size, .kind = i == 0 ? "wr x" : "rw x"});
    }
    return finding;
}

TEST(CycleRing, HasAnArrowFromEachTransactionToTheNext) {
    for (const std::size_t size : {2U, 3U, 24U}) {
        const CycleRing ring = cycle_ring(circle(size));

        ASSERT_EQ(ring.nodes.size(), size);
        ASSERT_EQ(ring.arrows.size(), size);
        EXPECT_EQ(ring.arrows.front().kind, "data");
        EXPECT_EQ(ring.arrows.back().kind, "missed");
        for (std::size_t i = 0; i < size; ++i) {
            const RingPoint& next = ring.nodes[(i + 1) % size];
            const RingPoint& tip = ring.arrows[i].head.front();
            EXPECT_NEAR(std::hypot(tip.x - next.x, tip.y - next.y), ring.node_radius + 1, 0.01);
            EXPECT_LT(std::abs(ring.nodes[i].x) + ring.node_radius, ring.half_width);
            EXPECT_LT(std::abs(ring.nodes[i].y) + ring.node_radius, ring.half_height);
        }
    }
}

TEST(CycleRing, IsNotDrawnWhereNobodyCouldReadIt) {
    EXPECT_TRUE(cycle_ring(circle(0)).nodes.empty());
    EXPECT_TRUE(cycle_ring(circle(25)).nodes.empty());
}

}  // namespace
}  // namespace squall::harness::report
