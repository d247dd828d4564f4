#include "checker/zones/once.hpp"

#include <gtest/gtest.h>

#include "register_history.hpp"

namespace squall::checker {
namespace {

using testing::RegisterHistory;
using testing::Value;

std::optional<Verdict> judge_once(const RegisterHistory& made, bool told = true) {
    history::CompactHistory history = history::compact(made.operations());
    for (history::CompactOperation& operation : history.operations) {
        operation.any_result = !told && operation.applied == history::Applied::no;
    }
    const Model& model = *find_model("cas-register");
    const auto parts = history.by_key();
    return judge_by_once({history, parts.parts().front(), model, model.initial()}).verdict;
}

/// Time-outs that may have written 1 and 2 at any time.
RegisterHistory after_timeouts() {
    return RegisterHistory{}.write(8, 1).info(8).write(9, 2).info(9).write(1, 1).ok(1);
}

TEST(Once, AStaleReadOfAValueThatWasWrittenOnceIsRefuted) {
    EXPECT_EQ(judge_once(after_timeouts().write(1, 7).ok(1).write(1, 8).ok(1).read(1).ok(1, 7)),
              Verdict::invalid);
    EXPECT_EQ(judge_once(after_timeouts().write(1, 7).ok(1).write(1, 8).ok(1).read(1).ok(1, 8)),
              std::nullopt);
}

TEST(Once, AValueThatMayHaveComeBackIsLeftToTheSearch) {
    EXPECT_EQ(judge_once(after_timeouts().write(1, 7).ok(1).read(1).ok(1, 2)), std::nullopt);
}

TEST(Once, AValueThatRepeatsDoesNotComeBackByItself) {
    const auto reading = [](std::int64_t last) {
        RegisterHistory history;
        history.write(1, 3).ok(1).write(1, 3).ok(1).write(1, 4).ok(1).write(1, 4).ok(1);
        return judge_once(history.read(1).ok(1, last));
    };
    EXPECT_EQ(reading(3), Verdict::invalid);
    EXPECT_EQ(reading(4), std::nullopt);
}

TEST(Once, AnotherValueWhileOneIsCertainlyThereIsRefuted) {
    const auto reading = [](std::int64_t between) {
        RegisterHistory history = after_timeouts();
        history.write(1, 7).ok(1).read(1).ok(1, between).read(1).ok(1, 7);
        return judge_once(history);
    };
    EXPECT_EQ(reading(1), Verdict::invalid);
    EXPECT_EQ(reading(7), std::nullopt);
}

TEST(Once, ACasThatFindsWhatItExpectedApplies) {
    const auto refusing = [](std::int64_t expected) {
        RegisterHistory history = after_timeouts();
        history.write(1, 7).ok(1).cas(1, expected, 5).mismatched(1, Value{}).read(1).ok(1, 7);
        return judge_once(history, false);
    };
    EXPECT_EQ(refusing(7), Verdict::invalid);
    EXPECT_EQ(refusing(1), std::nullopt);
}

TEST(Once, OnlyOneCasTakesAValueThatWasWrittenOnce) {
    const auto taking = [](std::int64_t second) {
        RegisterHistory history = after_timeouts();
        history.write(1, 7).ok(1).cas(1, 7, 1).cas(2, second, 2).applied(1).applied(2);
        return judge_once(history);
    };
    EXPECT_EQ(taking(7), Verdict::invalid);
    EXPECT_EQ(taking(1), std::nullopt);
}

}  // namespace
}  // namespace squall::checker
