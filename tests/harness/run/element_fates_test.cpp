#include "harness/verdict/judge/element_fates.hpp"

#include <chrono>

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

/// Operations on one set, one after another. Operation n lasts from second 2n to 2n + 1.
class SetHistory {
  public:
    SetHistory& add(std::int64_t value, history::Outcome outcome = history::Outcome::ok) {
        history::Operation& operation = next("add");
        operation.argument = value;
        operation.outcome = outcome;
        operation.completed =
            outcome == history::Outcome::info ? history::never : operation.completed;
        return *this;
    }

    SetHistory& read(const std::vector<std::int64_t>& values, history::NodeId final_node = 0) {
        history::Operation& operation = next("read");
        operation.result = history::Value::List(values.begin(), values.end());
        operation.final_read = final_node != 0;
        operation.node = final_node;
        return *this;
    }

    /// Makes the latest operation concurrent with all others.
    SetHistory& since_the_start() {
        operations_.back().invoked = 0;
        return *this;
    }

    [[nodiscard]] ElementFates fates() const {
        ElementFates fates;
        account_for_elements(operations_, {}, fates);
        return fates;
    }

  private:
    history::Operation& next(const char* function) {
        const std::uint64_t index = 2 * operations_.size();
        history::Operation& operation = operations_.emplace_back();
        operation.function = function;
        operation.outcome = history::Outcome::ok;
        operation.invoked = index;
        operation.completed = index + 1;
        operation.invoked_at = std::chrono::seconds(index);
        operation.completed_at = std::chrono::seconds(index + 1);
        return operation;
    }

    std::vector<history::Operation> operations_;
};

std::size_t anomalies_in(const ElementFates& fates) {
    return fates.lost.size() + fates.stale.size() + fates.duplicated.size() +
           fates.unexpected.size() + fates.missing.size();
}

TEST(ElementFates, ConcurrentReadsAndUncertainWritesAreNoAnomalies) {
    const ElementFates fates = SetHistory()
                                   .add(1)
                                   .read({})
                                   .since_the_start()
                                   .add(2, history::Outcome::info)
                                   .add(3, history::Outcome::info)
                                   .add(4, history::Outcome::fail)
                                   .read({1}, 1)
                                   .read({3, 1}, 2)
                                   .fates();

    EXPECT_EQ(anomalies_in(fates), 0U);
    EXPECT_EQ(fates.acknowledged, 1U);
    EXPECT_EQ(fates.verified, 1U);
}

TEST(ElementFates, LostElementHasTheTimesOfTheReadsAroundItsLoss) {
    const ElementFates fates = SetHistory().add(1).read({1}).read({1}).read({}).read({}, 1).fates();

    ASSERT_EQ(fates.lost.size(), 1U);
    EXPECT_EQ(anomalies_in(fates), 1U);
    EXPECT_EQ(fates.lost[0].present, std::chrono::seconds(4));
    EXPECT_EQ(fates.lost[0].noticed, std::chrono::seconds(7));
}

TEST(ElementFates, UnacknowledgedElementIsLostOnceItWasRead) {
    const auto fates = SetHistory().add(1, history::Outcome::info).read({1}).read({}, 1).fates();

    EXPECT_EQ(fates.lost.size(), 1U);
}

TEST(ElementFates, ElementThatReturnsIsStale) {
    const ElementFates fates = SetHistory().add(1).read({}).read({1}, 1).fates();

    EXPECT_EQ(fates.stale.size(), 1U);
    EXPECT_EQ(anomalies_in(fates), 1U);
}

TEST(ElementFates, AbsenceWithoutAFinalReadProvesNoLoss) {
    const ElementFates fates = SetHistory().add(1).read({}).fates();

    EXPECT_EQ(fates.stale.size(), 1U);
    EXPECT_EQ(anomalies_in(fates), 1U);
}

TEST(ElementFates, DuplicatedFailedAndInventedElementsAreReportedOnce) {
    const ElementFates fates = SetHistory()
                                   .add(1)
                                   .add(2, history::Outcome::fail)
                                   .read({1, 1, 2, 9})
                                   .read({1, 1, 2, 9}, 1)
                                   .fates();

    EXPECT_EQ(fates.duplicated.size(), 1U);
    ASSERT_EQ(fates.unexpected.size(), 2U);
    EXPECT_EQ(fates.unexpected[0].failure, 3U);
    EXPECT_EQ(fates.unexpected[1].failure, history::never);
}

TEST(ElementFates, ElementWithoutAFinalReadIsUndecided) {
    const ElementFates fates = SetHistory().add(1).read({1}).fates();

    EXPECT_EQ(fates.undecided, 1U);
    EXPECT_EQ(fates.verified, 0U);
}

}  // namespace
}  // namespace squall::harness
