#include "harness/verdict/triage/service_view.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace squall::harness::triage {
namespace {

using history::NodeId;
using history::Operation;
using history::Outcome;
using std::chrono::milliseconds;

/// Operations that follow one another, 10 ms each.
class Served : public ::testing::Test {
  protected:
    const Operation& ok(const std::string& function, NodeId node, std::int64_t value) {
        Operation operation;
        operation.invoked = index_++;
        operation.completed = index_++;
        operation.invoked_at = milliseconds(10 * operation.invoked);
        operation.completed_at = milliseconds(10 * operation.completed);
        operation.node = node;
        operation.function = function;
        operation.key = "k1";
        (function == "read" ? operation.result : operation.argument) = value;
        operation.outcome = Outcome::ok;
        return operations.emplace_back(std::move(operation));
    }

    void writes(NodeId node, int count) {
        for (int i = 0; i < count; ++i) {
            ok("write", node, 1000 + i);
        }
    }

    [[nodiscard]] history::Time now() const { return operations.back().completed_at; }

    std::vector<Operation> operations;

  private:
    std::uint64_t index_ = 0;
};

TEST_F(Served, WhoTakesTheWritesLeads) {
    writes(1, 30);
    const history::Time before = now();
    writes(3, 30);
    const ServiceView service(operations);

    EXPECT_FALSE(service.any_node_writes());
    EXPECT_EQ(service.writer_at(before), 1U);
    EXPECT_EQ(service.writer_at(now()), 3U);
    EXPECT_EQ(service.writer_at({}), 0U);
    EXPECT_TRUE(service.wrote_earlier(1, now()));
    EXPECT_FALSE(service.wrote_earlier(2, now()));
    EXPECT_EQ(service.two_writers(now(), milliseconds(5000), milliseconds(300)), std::nullopt);
}

TEST_F(Served, NobodyIsSeenToLeadWhereEveryNodeTakesWrites) {
    for (int i = 0; i < 20; ++i) {
        writes(1 + static_cast<NodeId>(i % 3), 2);
    }

    EXPECT_TRUE(ServiceView(operations).any_node_writes());
}

TEST_F(Served, TwoThatTakeTurnsFasterThanElectionsLeadBoth) {
    writes(1, 100);
    for (const NodeId node : {2U, 1U, 2U, 1U}) {
        writes(node, 2);
    }
    writes(2, 100);
    const ServiceView service(operations);
    const history::Time then = operations[104].completed_at;

    const auto two = service.two_writers(then, milliseconds(1000), milliseconds(300));
    ASSERT_TRUE(two.has_value());
    EXPECT_EQ(two->first, 1U);
    EXPECT_EQ(two->second, 2U);
    EXPECT_EQ(service.two_writers(then, milliseconds(1000), milliseconds(30)), std::nullopt);
    EXPECT_EQ(service.two_writers(now(), milliseconds(1000), milliseconds(300)), std::nullopt);
}

TEST_F(Served, ReadsOfOthersShowThatEveryNodeReads) {
    for (int i = 0; i < 30; ++i) {
        writes(1, 1);
        ok("read", i % 2 == 0 ? 1 : 2, 1000);
    }
    EXPECT_TRUE(ServiceView(operations).any_node_reads());

    operations.clear();
    for (int i = 0; i < 30; ++i) {
        writes(1, 1);
        ok("read", i == 7 ? 2 : 1, 1000);
    }
    EXPECT_FALSE(ServiceView(operations).any_node_reads());
}

TEST_F(Served, AWriteThatAnotherReadReturnsIsNotGone) {
    ok("write", 1, 4);
    const Operation write = ok("write", 1, 5);
    const Operation answer = ok("read", 2, 4);
    EXPECT_EQ(what_became_of(write, answer, operations, {}), Later::unknown);

    ok("read", 2, 4);  // The same node says nothing new.
    EXPECT_EQ(what_became_of(write, answer, operations, {}), Later::unknown);
    ok("read", 3, 4);
    EXPECT_EQ(what_became_of(write, answer, operations, {}), Later::gone);
    ok("read", 1, 5);
    EXPECT_EQ(what_became_of(write, answer, operations, {}), Later::seen);
}

TEST_F(Served, AnElementMayReturnAfterItsListReadAsNil) {
    const Operation append = ok("append", 1, 4);
    ok("read", 1, 0);
    operations.back().result = history::Value();
    const Operation answer = operations.back();
    EXPECT_EQ(what_became_of(append, answer, operations, {}), Later::unknown);

    ok("read", 1, 0);
    operations.back().result = history::Value::List{append.argument};
    EXPECT_EQ(what_became_of(append, answer, operations, {}), Later::seen);
}

TEST_F(Served, ALateAnswerIsNoSecondLeader) {
    writes(1, 100);
    writes(2, 2);
    const Operation late = ok("write", 1, 1);
    operations.back().invoked_at = operations[90].completed_at;  // Asked before the other led.
    writes(2, 100);

    EXPECT_EQ(ServiceView(operations)
                  .two_writers(late.completed_at, milliseconds(1000), milliseconds(300)),
              std::nullopt);
}

TEST_F(Served, OthersMayBeBehindForAWhile) {
    const Operation write = ok("write", 1, 5);
    const Operation answer = ok("read", 2, 4);
    ok("read", 3, 4);
    EXPECT_EQ(what_became_of(write, answer, operations, milliseconds(500)), Later::unknown);
}

TEST_F(Served, WhatWasOverwrittenTellsNothing) {
    const Operation write = ok("write", 1, 5);
    const Operation answer = ok("read", 2, 4);
    ok("write", 3, 4);
    ok("read", 3, 4);

    EXPECT_EQ(what_became_of(write, answer, operations, {}), Later::unknown);
}

}  // namespace
}  // namespace squall::harness::triage
