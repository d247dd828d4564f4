// Transactions between histories and nodes.
#include "harness/run/transactions.hpp"

#include <string>

#include <gtest/gtest.h>

#include "harness/run/attempts.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness {
namespace {

using history::Value;
using namespace std::string_literals;

Value step(const char* function, const char* key, Value value = {}) {
    return Value::List{std::string(function), std::string(key), std::move(value)};
}

const Value asked =
    Value::List{step("r", "x"), step("append", "y", 7), step("r", "y"), step("=", "x")};

/// As docs/reference/protocol.md has it.
const std::string sent =
    "\2\1\0\0\0x\0"s + "\4\1\0\0\0y\1\2\0\0\0007,"s + "\2\1\0\0\0y\0"s + "\1\1\0\0\0x\0"s;

const std::string answered = "\2\1\0\0\0x\1\1\0\0\0003"s + "\4\1\0\0\0y\1\2\0\0\0007,"s +
                             "\2\1\0\0\0y\1\4\0\0\0005,7,"s + "\1\1\0\0\0x\0"s;

TEST(Transactions, AreSentAsTheProtocolSays) {
    EXPECT_EQ(steps_to_wire(asked), sent);
    EXPECT_THROW((void)steps_to_wire(Value(7)), Failure);
    EXPECT_THROW((void)steps_to_wire(Value::List{step("delete", "x")}), Failure);
}

TEST(Transactions, ComeBackWithWhatWasRead) {
    const Value expected = Value::List{step("r", "x", 3),
                                       step("append", "y", 7),
                                       step("r", "y", Value::List{5, 7}),
                                       step("=", "x")};

    EXPECT_EQ(answered_steps(asked, answered), expected);
    EXPECT_EQ(answered_steps(asked, expected), expected);
}

TEST(Transactions, ThatWereNotAskedForAreNoAnswer) {
    EXPECT_EQ(answered_steps(asked, Value()), std::nullopt);
    EXPECT_EQ(answered_steps(asked, answered + "x"), std::nullopt);
    EXPECT_EQ(answered_steps(asked, answered.substr(1)), std::nullopt);
    EXPECT_EQ(answered_steps(asked, Value::List{step("r", "x", 3)}), std::nullopt);
    EXPECT_EQ(answered_steps(Value::List{step("r", "x")}, Value::List{step("w", "x", 3)}),
              std::nullopt);
}

TEST(Transactions, AreDoubtfulWhereTheAnswerMakesNoSense) {
    Invocation invocation;
    invocation.op = 1;
    invocation.sequence = 1;
    invocation.node = 1;
    invocation.request = {"txn", "", asked};
    const auto outcome_of = [&](std::optional<Value> value, bool applied) {
        Attempts attempts(invocation, 3);
        (void)attempts.start();
        NodeReply reply;
        reply.applied = applied;
        reply.value = std::move(value);
        return std::get<Answer>(attempts.on_reply(reply));
    };

    EXPECT_EQ(outcome_of(Value(answered), true).outcome, history::Outcome::ok);
    EXPECT_EQ(outcome_of(Value(answered), false).applied, false);
    EXPECT_EQ(outcome_of(std::nullopt, false).error, "not-applied");
    EXPECT_EQ(outcome_of(Value(7), true).outcome, history::Outcome::info);

    // An earlier copy may have taken effect, with an answer too long to be kept.
    Attempts attempts(invocation, 3);
    (void)attempts.start();
    NodeReply expired;
    expired.status = NodeReply::Status::session_expired;
    EXPECT_EQ(std::get<Answer>(attempts.on_reply(expired)).outcome, history::Outcome::info);
}

}  // namespace
}  // namespace squall::harness
