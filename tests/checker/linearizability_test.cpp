#include "checker/linearizability.hpp"

#include <gtest/gtest.h>

#include "checker/models/register.hpp"
#include "register_history.hpp"

namespace squall::checker {
namespace {

using testing::Operation;
using testing::RegisterHistory;
using testing::Value;

const RegisterModel checked_register;

Verdict verdict(const RegisterHistory& history) {
    return check_linearizable(history.operations(), checked_register, Budget{}).verdict;
}

TEST(Linearizability, AnEmptyHistoryIsValid) {
    EXPECT_EQ(verdict(RegisterHistory{}), Verdict::valid);
}

TEST(Linearizability, AReadSeesTheLastCompletedWrite) {
    const auto reading = [](Value value) {
        return verdict(
            RegisterHistory{}.write(1, 1).ok(1).write(1, 2).ok(1).read(2).ok(2, std::move(value)));
    };

    EXPECT_EQ(reading(2), Verdict::valid);
    EXPECT_EQ(reading(1), Verdict::invalid);
    EXPECT_EQ(reading({}), Verdict::invalid);
    EXPECT_EQ(reading(3), Verdict::invalid);
}

TEST(Linearizability, AReadDuringAWriteMaySeeEitherValueButNotGoBack) {
    const auto readings = [](Value first, Value second) {
        return verdict(RegisterHistory{}
                           .write(1, 1)
                           .ok(1)
                           .write(1, 2)
                           .read(2)
                           .ok(2, std::move(first))
                           .read(2)
                           .ok(2, std::move(second))
                           .ok(1));
    };

    EXPECT_EQ(readings(1, 1), Verdict::valid);
    EXPECT_EQ(readings(1, 2), Verdict::valid);
    EXPECT_EQ(readings(2, 2), Verdict::valid);
    EXPECT_EQ(readings(2, 1), Verdict::invalid);
}

TEST(Linearizability, AWriteOfUnknownOutcomeMayTakeEffectMuchLaterOrNever) {
    const auto readings = [](Value first, Value second) {
        return verdict(RegisterHistory{}
                           .write(1, 7)
                           .info(1)
                           .write(2, 1)
                           .ok(2)
                           .read(2)
                           .ok(2, std::move(first))
                           .read(2)
                           .ok(2, std::move(second)));
    };

    EXPECT_EQ(readings(1, 1), Verdict::valid);
    EXPECT_EQ(readings(1, 7), Verdict::valid);
    EXPECT_EQ(readings(7, 7), Verdict::valid);
    EXPECT_EQ(readings(7, 1), Verdict::invalid);
}

TEST(Linearizability, AFailedWriteMustNeverBeSeen) {
    EXPECT_EQ(verdict(RegisterHistory{}.write(1, 7).fail(1).read(2).ok(2, Value{})),
              Verdict::valid);
    EXPECT_EQ(verdict(RegisterHistory{}.write(1, 7).fail(1).read(2).ok(2, 7)), Verdict::invalid);
}

TEST(Linearizability, ACasNeedsWhatItExpects) {
    EXPECT_EQ(verdict(RegisterHistory{}.cas(1, Value{}, 1).applied(1).cas(1, 1, 2).applied(1)),
              Verdict::valid);
    EXPECT_EQ(verdict(RegisterHistory{}.cas(1, Value{}, 1).applied(1).cas(1, 3, 2).applied(1)),
              Verdict::invalid);
    EXPECT_EQ(
        verdict(
            RegisterHistory{}.write(1, 1).ok(1).cas(1, 1, 2).cas(2, 1, 3).applied(1).applied(2)),
        Verdict::invalid);
}

TEST(Linearizability, AFailedCasIsARead) {
    const auto failing_with = [](Value current) {
        return verdict(
            RegisterHistory{}.write(1, 1).ok(1).cas(2, 5, 6).mismatched(2, std::move(current)));
    };

    EXPECT_EQ(failing_with(1), Verdict::valid);
    EXPECT_EQ(failing_with({}), Verdict::invalid);
    EXPECT_EQ(failing_with(5), Verdict::invalid);
}

TEST(Linearizability, KeysAreIndependent) {
    std::vector<Operation> operations =
        RegisterHistory{"a"}.write(1, 1).ok(1).read(1).ok(1, 1).operations();
    const RegisterHistory other = RegisterHistory{"b"}.read(2).ok(2, Value{}).read(2).ok(2, 1);
    operations.insert(operations.end(), other.operations().begin(), other.operations().end());

    const auto result = check_linearizable(operations, checked_register, Budget{});

    EXPECT_EQ(result.keys, 2U);
    EXPECT_EQ(result.verdict, Verdict::invalid);
    EXPECT_EQ(result.counterexample->key, "b");
}

TEST(Linearizability, ASpentBudgetIsUnknownAndNamesTheKey) {
    RegisterHistory history("busy");
    for (int client = 0; client < 10; ++client) {
        history.write(client, client % 2);
    }
    for (int client = 0; client < 10; ++client) {
        history.ok(client);
    }
    history.read(1).ok(1, 1);

    const auto result = check_linearizable(
        history.operations(), checked_register, Budget{.steps = 4, .bytes = 1U << 20U});

    EXPECT_EQ(result.verdict, Verdict::unknown);
    EXPECT_NE(result.reason.find("busy"), std::string::npos);
    EXPECT_EQ(check_linearizable(
                  history.operations(), checked_register, Budget{.steps = 1000, .bytes = 8})
                  .verdict,
              Verdict::unknown);
}

TEST(Linearizability, TooFewBytesAreNamedWithHowManyItTakes) {
    RegisterHistory history;
    for (int value = 1; value <= 100; ++value) {
        history.write(1, value).write(2, -value).ok(1).ok(2);
    }

    const auto result = check_linearizable(
        history.operations(), checked_register, Budget{.steps = 50, .bytes = 1000});

    EXPECT_EQ(result.verdict, Verdict::unknown);
    EXPECT_NE(result.reason.find("squall check --bytes 12800"), std::string::npos) << result.reason;
}

TEST(Linearizability, ABudgetSpentOnOneKeyDoesNotHideABadOne) {
    RegisterHistory busy("busy");
    for (int client = 0; client < 30; ++client) {
        busy.write(client, client % 5);
    }
    for (int client = 0; client < 30; ++client) {
        busy.ok(client).read(100).ok(100, client % 3);
    }
    const RegisterHistory bad = RegisterHistory{"bad"}.read(200).ok(200, 9);
    std::vector<Operation> operations = busy.operations();
    operations.insert(operations.end(), bad.operations().begin(), bad.operations().end());

    const auto result =
        check_linearizable(operations, checked_register, Budget{.steps = 40, .bytes = 1U << 20U});

    EXPECT_EQ(result.verdict, Verdict::invalid);
    EXPECT_EQ(result.counterexample->key, "bad");
}

TEST(Linearizability, AnOperationThatTheModelDoesNotKnowIsUnknown) {
    std::vector<Operation> operations = RegisterHistory{}.write(1, 1).ok(1).operations();
    operations[0].function = "append";

    const auto result = check_linearizable(operations, checked_register, Budget{});

    EXPECT_EQ(result.verdict, Verdict::unknown);
    EXPECT_EQ(
        result.reason,
        "c1's append (#0) does not fit model register: function \"append\" is not one of read, "
        "write, cas, delete");
}

TEST(Linearizability, AResultThatNoSuchObjectHasIsUnknown) {
    const auto reading = [](const char* model_name, const char* function, Value result) {
        Operation read;
        read.client = 0;
        read.completed = 1;
        read.function = function;
        read.outcome = history::Outcome::ok;
        read.result = std::move(result);
        return check_linearizable(std::vector{read}, *find_model(model_name), Budget{});
    };
    const Value text = std::string("a");

    for (const char* model_name : {"set", "append-list", "counter"}) {
        EXPECT_EQ(reading(model_name, "read", text).verdict, Verdict::unknown) << model_name;
    }
    EXPECT_EQ(reading("kv", "get", 5).verdict, Verdict::unknown);
    EXPECT_EQ(reading("set", "read", text).reason,
              "c0's read (#0) does not fit model set: it returned \"a\", not a list");
    EXPECT_EQ(reading("kv", "get", text).verdict, Verdict::invalid);
}

TEST(Linearizability, TheCoreIsSmallAndThePrefixEndsWhereItWentWrong) {
    RegisterHistory history;
    for (int value = 1; value <= 50; ++value) {
        history.write(1, value).ok(1).read(2).ok(2, value);
    }
    history.read(3).ok(3, 48);
    for (int value = 51; value <= 100; ++value) {
        history.write(1, value).ok(1).read(2).ok(2, value);
    }

    const Check check = linearizability_check(history.operations(), checked_register, Budget{});

    EXPECT_EQ(check.verdict, Verdict::invalid);
    EXPECT_EQ(check.reason, "key x: c3 read 48 (#200) after c1 had overwritten it with 50 (#196)");
    ASSERT_EQ(check.details.size(), 6U);
    EXPECT_EQ(check.details[0], "#188..#189 c1 on n1: write 48");
    EXPECT_EQ(check.details[2], "#200..#201 c3 on n1: read -> 48");
    EXPECT_EQ(check.details[3],
              "the longest partial linearization, starting from nil: #188 => 48, #196 => 50");
    EXPECT_EQ(check.details[4], "then #200 returned 48, but the state is 50");
    EXPECT_EQ(check.details[5], "the shortest bad prefix of the key has 101 operations");
    EXPECT_EQ(check.evidence, (std::vector<std::uint64_t>{188, 189, 196, 197, 200, 201}));
}

}  // namespace
}  // namespace squall::checker
