// Transactions of the key-value store.
#include "raft/server/transaction.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/server/command.hpp"
#include "raft/server/kv.hpp"
#include "raft/zoo/zoo.hpp"

namespace squall::raft::server {
namespace {

using Steps = std::vector<Step>;

Request transaction(const Steps& steps) {
    Request request;
    request.operation = Operation::transaction;
    request.value = encode_steps(steps);
    return request;
}

Step read(std::string key) {
    return {StepKind::read, std::move(key), std::nullopt};
}

Step write(std::string key, std::string value) {
    return {StepKind::write, std::move(key), std::move(value)};
}

Step append_step(std::string key, std::string value) {
    return {StepKind::append, std::move(key), std::move(value)};
}

Step expect(std::string key, std::optional<std::string> value) {
    return {StepKind::expect, std::move(key), std::move(value)};
}

/// What the reads of a transaction returned; "-" for absent keys.
std::string seen(KeyValueStore& store, const Steps& steps) {
    const auto outcome = store.apply(transaction(steps));
    const auto answered = decode_steps(outcome.value.value_or(""));
    std::string text = outcome.applied ? "" : "refused ";
    for (const Step& step : answered.value_or(Steps{})) {
        if (step.kind == StepKind::read) {
            text += step.value.value_or("-") + " ";
        }
    }
    return text;
}

TEST(Transactions, ReadWhatTheyWroteBefore) {
    KeyValueStore store;

    EXPECT_EQ(
        seen(store, {read("x"), write("x", "1"), append_step("y", "a,"), read("x"), read("y")}),
        "- 1 a, ");
    EXPECT_EQ(seen(store, {append_step("y", "b,"), read("y"), write("x", "2")}), "a,b, ");
    EXPECT_EQ(store.get("x"), "2");
}

TEST(Transactions, ChangeNothingWhereAnExpectationFails) {
    KeyValueStore store;
    EXPECT_EQ(seen(store, {expect("x", std::nullopt), write("x", "1"), write("y", "1")}), "");

    EXPECT_EQ(seen(store, {write("y", "2"), expect("x", std::nullopt), read("y")}), "refused 1 ");
    EXPECT_EQ(seen(store, {expect("x", "2"), append_step("x", "2")}), "refused ");
    EXPECT_EQ(seen(store, {expect("x", "1"), write("x", "3"), read("x")}), "3 ");
    EXPECT_EQ(store.get("y"), "1");
}

TEST(Transactions, DoSomethingElseWhereAnExpectationFails) {
    KeyValueStore store;
    const Step otherwise{StepKind::otherwise, "", std::nullopt};
    const Steps steps{expect("x", std::nullopt),
                      write("x", "1"),
                      otherwise,
                      append_step("x", "0"),
                      write("y", "1"),
                      read("x")};

    EXPECT_EQ(seen(store, steps), "1 ");
    EXPECT_EQ(store.get("y"), std::nullopt);
    EXPECT_EQ(seen(store, steps), "refused 10 ");
    EXPECT_EQ(store.get("y"), "1");
}

TEST(Transactions, ThatWouldExceedTheLargestValueChangeNothing) {
    KeyValueStore store;
    EXPECT_EQ(seen(store, {write("x", std::string(max_value_bytes / 2 + 1, 'x'))}), "");

    const auto twice = store.apply(transaction({write("y", "1"), read("x"), read("x")}));
    const auto longer = store.apply(
        transaction({write("y", "1"), append_step("x", std::string(max_value_bytes / 2, 'x'))}));

    EXPECT_FALSE(twice.applied || twice.value || longer.applied || longer.value);
    EXPECT_EQ(store.get("y"), std::nullopt);
}

TEST(Transactions, TravelAsBytes) {
    const Steps steps{read("x"), write("y", ""), append_step("z", "1,"), expect("x", "1")};

    EXPECT_EQ(decode_steps(encode_steps(steps)), steps);
    EXPECT_EQ(decode_steps(encode_steps(steps) + "x"), std::nullopt);
    EXPECT_EQ(decode_steps(std::string(1, '\6')), std::nullopt);
    EXPECT_EQ(decode_body(encode_command(transaction(steps)).substr(17)), transaction(steps));
}

TEST(Transactions, MustMakeSense) {
    EXPECT_EQ(problem_of(transaction({read("x")})), "");
    for (const Steps& wrong : {Steps{},
                               Steps(65, read("x")),
                               Steps{read("")},
                               Steps{read(std::string(max_key_bytes + 1, 'k'))},
                               Steps{{StepKind::read, "x", "1"}},
                               Steps{{StepKind::otherwise, "x", std::nullopt}},
                               Steps{{StepKind::write, "x", std::nullopt}}}) {
        EXPECT_NE(problem_of(transaction(wrong)), "") << wrong.size();
        EXPECT_FALSE(decode_body(encode_command(transaction(wrong)).substr(17)));
    }
    Request keyed = transaction({read("x")});
    keyed.key = "k";
    EXPECT_NE(problem_of(keyed), "");
}

zoo::Bugs with(zoo::Bug bug) {
    zoo::Bugs bugs;
    bugs.enable(bug);
    return bugs;
}

TEST(Transactions, OfBrokenStoresAreNotAtomic) {
    if (!zoo::Bugs::compiled_in) {
        GTEST_SKIP() << "built without the zoo";
    }
    KeyValueStore in_parts(with(zoo::Bug::txn_in_parts));
    KeyValueStore first_only(with(zoo::Bug::txn_first_write_only));
    KeyValueStore lost_compare(with(zoo::Bug::txn_lost_compare));
    const Steps both{write("x", "1"), write("y", "1")};

    for (KeyValueStore* store : {&in_parts, &first_only, &lost_compare}) {
        EXPECT_EQ(seen(*store, both), "");
    }

    EXPECT_EQ(seen(in_parts, {read("x"), read("y")}), "1 - ");
    EXPECT_EQ(seen(in_parts, {read("x"), read("y")}), "1 1 ");
    EXPECT_EQ(seen(first_only, {read("x"), read("y")}), "1 - ");
    EXPECT_EQ(seen(lost_compare, {expect("x", std::nullopt), write("x", "2"), read("x")}), "2 ");
    EXPECT_EQ(seen(lost_compare, {expect("x", "1"), read("x")}), "refused 2 ");
}

}  // namespace
}  // namespace squall::raft::server
