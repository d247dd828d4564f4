#include "checker/watches.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::checker {
namespace {

using history::Operation;
using history::Outcome;
using history::Value;
using ::testing::HasSubstr;
using Changes = std::vector<std::pair<std::int64_t, std::int64_t>>;

/// One key, and an operation after the other.
class Key {
  public:
    /// `position` 0: nobody knows whether it was written.
    Key& write(std::int64_t value, std::uint64_t position) {
        Operation& operation = add("write", value);
        if (position != 0) {
            operation.outcome = Outcome::ok;
            operation.position = history::LogPosition{0, position};
            operation.completed = next_++;
        }
        return *this;
    }

    Key& refused(std::int64_t value) {
        Operation& operation = add("write", value);
        operation.outcome = Outcome::fail;
        operation.completed = next_++;
        return *this;
    }

    Key& watch(std::int64_t after, const Changes& changes) {
        Value::List list;
        for (const auto& [position, value] : changes) {
            list.emplace_back(Value::List{position, value});
        }
        Operation& operation = add("watch", Value::List{after, after + 1});
        operation.outcome = Outcome::ok;
        operation.result = Value(std::move(list));
        operation.completed = next_++;
        return *this;
    }

    [[nodiscard]] Check check() const { return watch_check(operations_); }

    [[nodiscard]] std::string problem() const {
        const Check found = check();
        return found.verdict == Verdict::invalid ? found.reason : to_string(found.verdict);
    }

  private:
    Operation& add(const char* function, Value argument) {
        Operation operation;
        operation.invoked = next_++;
        operation.client = 1;
        operation.node = 1;
        operation.function = function;
        operation.key = "w1";
        operation.argument = std::move(argument);
        return operations_.emplace_back(std::move(operation));
    }

    std::uint64_t next_ = 0;
    std::vector<Operation> operations_;
};

TEST(Watches, EveryChangeOnceInOrderIsValid) {
    const Check check = Key()
                            .write(1, 3)
                            .write(2, 5)
                            .write(3, 0)
                            .watch(0, {{3, 1}, {5, 2}})
                            .watch(3, {{5, 2}, {8, 3}})
                            .watch(8, {})
                            .check();
    EXPECT_EQ(check.verdict, Verdict::valid) << check.reason;
    EXPECT_FALSE(check.idle);
}

TEST(Watches, AnswersMayBeOutdated) {
    EXPECT_EQ(Key().write(1, 3).write(2, 5).watch(0, {{3, 1}}).problem(), "valid");
}

TEST(Watches, AGapIsInvalidWhoeverKnowsOfTheChange) {
    EXPECT_THAT(Key().write(1, 3).write(2, 5).write(3, 8).watch(0, {{3, 1}, {8, 3}}).problem(),
                HasSubstr("never of the write of 2 at position 5"));
    // Nobody confirmed the write, but somebody else was told of it.
    EXPECT_THAT(Key()
                    .write(1, 3)
                    .write(2, 0)
                    .write(3, 8)
                    .watch(3, {{5, 2}})
                    .watch(0, {{3, 1}, {8, 3}})
                    .problem(),
                HasSubstr("never of the write of 2"));
}

TEST(Watches, RepetitionsAndWrongOrderAreInvalid) {
    const auto both = [] { return Key().write(1, 3).write(2, 5); };
    EXPECT_THAT(both().watch(0, {{3, 1}, {3, 1}}).problem(), HasSubstr("after that at 3"));
    EXPECT_THAT(both().watch(0, {{5, 2}, {3, 1}}).problem(), HasSubstr("after that at 5"));
    EXPECT_THAT(both().watch(3, {{3, 1}, {5, 2}}).problem(), HasSubstr("behind which"));
}

TEST(Watches, WhatNobodyWroteIsInvalid) {
    EXPECT_THAT(Key().write(1, 3).watch(0, {{3, 1}, {4, 7}}).problem(), HasSubstr("value 7"));
    EXPECT_THAT(Key().refused(1).watch(0, {{3, 1}}).problem(), HasSubstr("value 1"));
    EXPECT_THAT(Key().watch(0, {{3, 1}}).write(1, 3).problem(), HasSubstr("value 1"));
}

TEST(Watches, TwoWritesAtOnePositionAndOneAtTwoAreInvalid) {
    EXPECT_THAT(Key().write(1, 0).write(2, 0).watch(0, {{3, 1}}).watch(0, {{3, 2}}).problem(),
                HasSubstr("position 3 is the write of 2"));
    EXPECT_THAT(Key().write(1, 3).watch(0, {{3, 1}, {5, 1}}).problem(),
                HasSubstr("at position 5, though it was reported at position 3"));
}

TEST(Watches, AWriteWhosePositionWasUsedAgainIsLost) {
    EXPECT_THAT(
        Key().write(1, 3).write(2, 3).watch(0, {{3, 2}}).problem(),
        HasSubstr("the write of 1 was confirmed at position 3, which is that of the write of 2"));
}

TEST(Watches, PositionsFollowTheOrderOfWrites) {
    EXPECT_THAT(Key().write(1, 5).write(2, 0).watch(0, {{3, 2}, {5, 1}}).problem(),
                HasSubstr("the write of 2 precedes that of 1"));
}

// Then the description names the wrong number, and nothing is proved about the service.
TEST(Watches, NumbersOfTwoKindsAreNotCompared) {
    EXPECT_EQ(Key().write(1, 103).write(2, 105).watch(0, {{3, 1}, {5, 2}}).problem(), "unknown");
}

}  // namespace
}  // namespace squall::checker
