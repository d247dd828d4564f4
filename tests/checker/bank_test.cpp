#include "checker/bank.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::checker {
namespace {

using history::Operation;
using history::Value;
using ::testing::HasSubstr;

Operation read(std::uint64_t at, const Value& first, const Value& second) {
    Operation operation;
    operation.invoked = at;
    operation.completed = at + 1;
    operation.client = 3;
    operation.function = "txn";
    operation.outcome = history::Outcome::ok;
    operation.result =
        Value::List{Value(Value::List{std::string("w"), std::string("7.1"), 9}),
                    Value(Value::List{std::string("r"), std::string("7.1"), first}),
                    Value(Value::List{std::string("r"), std::string("7.2"), second})};
    return operation;
}

TEST(Bank, TotalsStayAsTheyAre) {
    EXPECT_EQ(bank_check(std::vector{read(0, {}, {}), read(2, -4, 4), read(4, 1, -1)}).verdict,
              Verdict::valid);
}

TEST(Bank, ATransferInPartIsFound) {
    const Check check = bank_check(std::vector{read(0, -4, 4), read(2, -5, 4), read(4, 0, 0)});

    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_THAT(check.reason, HasSubstr("client 3 read 7.1=-5, 7.2=4, which adds up to -1"));
    EXPECT_EQ(check.evidence, (std::vector<std::uint64_t>{0, 1, 2, 3}));
}

TEST(Bank, AnAccountCountsOnce) {
    Operation twice = read(0, -4, 4);
    twice.result = Value::List{Value(Value::List{std::string("r"), std::string("7.1"), 3}),
                               Value(Value::List{std::string("r"), std::string("7.1"), -4}),
                               Value(Value::List{std::string("r"), std::string("7.2"), 4})};

    EXPECT_EQ(bank_check(std::vector{twice}).verdict, Verdict::valid);
}

TEST(Bank, WhatIsNoNumberIsNoBalance) {
    EXPECT_EQ(bank_check(std::vector{read(0, std::string("x"), {})}).verdict, Verdict::invalid);
    EXPECT_EQ(bank_check(std::vector{read(0, INT64_MAX, INT64_MAX)}).verdict, Verdict::invalid);
}

TEST(Bank, WhatWasNotAnsweredProvesNothing) {
    Operation open = read(0, -5, 4);
    open.outcome = history::Outcome::info;
    open.completed = history::never;

    EXPECT_EQ(bank_check(std::vector{open}).verdict, Verdict::valid);
}

/// A read of two accounts as Jepsen's tests record it.
Operation whole_read(std::uint64_t at, const Value& first, const Value& second) {
    Operation operation = read(at, {}, {});
    operation.function = "read";
    operation.result = Value::List{Value(Value::List{0, first}), Value(Value::List{1, second})};
    return operation;
}

TEST(Totals, AreThatOfTheFirstRead) {
    const std::vector reads{whole_read(0, 3, 4), whole_read(2, 10, 0), whole_read(4, 4, 6)};

    const Check check = totals_check(history::compact(reads));

    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_THAT(check.reason, HasSubstr("read 0=10, 1=0, which adds up to 10 in place of 7"));
    EXPECT_EQ(check.evidence, (std::vector<std::uint64_t>{2, 3}));
    EXPECT_EQ(totals_check(history::compact(std::span(reads).subspan(1))).verdict, Verdict::valid);
}

TEST(Totals, NeedNumbers) {
    const std::vector reads{whole_read(0, 3, 4), whole_read(2, 7, std::string("x"))};

    EXPECT_THAT(totals_check(history::compact(reads)).reason, HasSubstr("which cannot be summed"));
    EXPECT_EQ(totals_check({}).verdict, Verdict::unknown);
}

TEST(Totals, MayBeOfBalancesAlone) {
    std::vector reads{whole_read(0, 3, 4), whole_read(2, 3, 4), whole_read(4, 3, 4)};
    reads.back().result = Value::List{3, 5};

    EXPECT_THAT(totals_check(history::compact(reads)).reason,
                HasSubstr("read 0=3, 1=5, which adds up to 8 in place of 7"));
}

}  // namespace
}  // namespace squall::checker
