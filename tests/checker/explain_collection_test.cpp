// What is said of each way in which lists, sets, queues and counters can go wrong.
#include <gtest/gtest.h>

#include "story.hpp"

namespace squall::checker {
namespace {

using history::Value;
using testing::Story;

Value list_of(const Value::List& elements) {
    return elements;
}

TEST(ExplainList, ALostAppend) {
    EXPECT_EQ(Story("append-list")
                  .ok("append", 1)
                  .ok("append", 2)
                  .ok("read", {}, list_of({1}))
                  .sentence(),
              "c1 did not find 2 (#4) after c1 had appended it (#2)");
}

TEST(ExplainList, AnElementThatWasReadBefore) {
    EXPECT_EQ(Story("append-list")
                  .info("append", 1)
                  .ok("read", {}, list_of({1}))
                  .ok("read", {}, list_of({}))
                  .sentence(),
              "c1 did not find 1 (#3) after c1 had read it (#1)");
}

TEST(ExplainList, AnElementOfNobody) {
    EXPECT_EQ(Story("append-list").ok("append", 1).ok("read", {}, list_of({1, 7})).sentence(),
              "c1 found 7 (#2), which no client appended");
    EXPECT_EQ(Story("append-list").fail("append", 7).ok("read", {}, list_of({7})).sentence(),
              "c1 found 7 (#2), but c1's append of 7 (#0) had failed: it must never take effect");
    EXPECT_EQ(Story("append-list").ok("read", {}, list_of({7})).ok("append", 7).sentence(),
              "c1 found 7 (#0), but c1's append of 7 (#2) began only later");
}

TEST(ExplainList, AnAppendTwice) {
    EXPECT_EQ(Story("append-list").ok("append", 1).ok("read", {}, list_of({1, 1})).sentence(),
              "c1 found 1 2 times (#2), which was appended once");
}

TEST(ExplainList, AnOrderAgainstTime) {
    EXPECT_EQ(
        Story("append-list")
            .ok("append", 1)
            .ok("append", 2)
            .ok("read", {}, list_of({2, 1}))
            .sentence(),
        "c1 found 2 before 1 (#4), but c1 had appended 1 (#0) before c1 began to append 2 (#2)");
}

TEST(ExplainList, TwoOrders) {
    EXPECT_EQ(Story("append-list")
                  .info("append", 1)
                  .info("append", 2)
                  .ok("read", {}, list_of({1, 2}))
                  .ok("read", {}, list_of({2, 1}))
                  .sentence(),
              "c1 read [2, 1] (#4), but c1 read [1, 2] (#2): at place 1 one has 2, the other 1");
}

TEST(ExplainSet, ALostAdd) {
    EXPECT_EQ(Story("set").ok("add", 1).ok("read", {}, list_of({})).sentence(),
              "c1 did not find 1 (#2) after c1 had added it (#0)");
}

TEST(ExplainQueue, WhatWasTakenTwice) {
    EXPECT_EQ(Story("queue").ok("enqueue", 1).ok("dequeue", {}, 1).ok("dequeue", {}, 1).sentence(),
              "c1 dequeued 1 (#4), but c1 dequeued it too (#2), and it was enqueued once");
}

TEST(ExplainQueue, WhatWasNotFound) {
    EXPECT_EQ(Story("queue").ok("enqueue", 1).ok("dequeue", {}, {}).sentence(),
              "c1's dequeue (#2) found nothing, after c1 had enqueued 1 (#0), and no client had "
              "dequeued that");
}

TEST(ExplainQueue, WhatWasOvertaken) {
    EXPECT_EQ(Story("queue").ok("enqueue", 1).ok("enqueue", 2).ok("dequeue", {}, 2).sentence(),
              "c1 dequeued 2 (#4), but c1 had enqueued 1 (#0) before c1 began to enqueue 2 (#2), "
              "and no client had dequeued 1");
}

TEST(ExplainCounter, LessOrMoreThanAnotherReadAllows) {
    EXPECT_EQ(
        Story("counter").info("add", 5).ok("read", {}, 5).ok("add", 1).ok("read", {}, 1).sentence(),
        "c1 read 1 (#5) after c1 had read 5 (#1), to which 1 had been added");
    EXPECT_EQ(Story("counter").ok("add", 1).ok("read", {}, {}).sentence(),
              "c1 read nil (#2), but the adds that had completed before it began come to 1");
}

TEST(ExplainCounter, TooMuchAndTooLittle) {
    EXPECT_EQ(Story("counter").ok("add", 2).info("add", 3).ok("read", {}, 6).sentence(),
              "c1 read 6 (#3), but all adds that had begun by then come to 5 at most");
    EXPECT_EQ(Story("counter").ok("add", 2).info("add", 3).ok("read", {}, 1).sentence(),
              "c1 read 1 (#3), but the adds that had completed before it began come to 2");
}

}  // namespace
}  // namespace squall::checker
