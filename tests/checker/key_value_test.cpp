// The key-value checker on written histories, and against brute force on mutated random ones.
// SQUALL_PROPERTY_CASES sets their number.
#include "checker/key_value.hpp"

#include <algorithm>
#include <map>
#include <random>

#include <gtest/gtest.h>

#include "checker/explain/explain.hpp"
#include "tests/checker/property_cases.hpp"

namespace squall::checker::key_value_test {
namespace {

using history::Operation;
using history::Outcome;
using history::Value;
using List = Value::List;
using Store = std::map<std::string, Value>;

Value entries(const Store& store, const std::string& first = "", const std::string& end = "z") {
    List found;
    for (auto entry = store.lower_bound(first); entry != store.end() && entry->first < end;
         ++entry) {
        found.emplace_back(List{entry->first, entry->second});
    }
    return found;
}

/// Each operation follows the previous one, unless the test moves it.
class Written {
  public:
    Operation& add(const char* function, const char* key, Value argument = {}, Value result = {}) {
        const std::uint64_t at = 10 * (operations_.size() + 1);
        return operations_.emplace_back(Operation{.invoked = at,
                                                  .completed = at + 5,
                                                  .client = static_cast<history::ClientId>(at),
                                                  .function = function,
                                                  .key = key,
                                                  .argument = std::move(argument),
                                                  .result = std::move(result),
                                                  .outcome = Outcome::ok});
    }

    Operation& range(const Store& found) {
        return add("range", "a", std::string("z"), entries(found));
    }

    [[nodiscard]] Check check(std::size_t which = 0) const {
        std::vector<Operation> sorted = operations_;
        std::ranges::sort(sorted, {}, &Operation::invoked);
        return key_value_checks(sorted).at(which);
    }

  private:
    std::vector<Operation> operations_;
};

TEST(KeyValue, DeletedKeyMustStayAbsent) {
    for (const bool revived : {false, true}) {
        Written history;
        history.add("write", "a", 1);
        history.add("delete", "a");
        history.range(revived ? Store{{"a", 1}} : Store{});

        EXPECT_EQ(history.check().verdict, revived ? Verdict::invalid : Verdict::valid);
    }
}

TEST(KeyValue, RangeMustShowOneMoment) {
    for (const bool torn : {false, true}) {
        Written history;
        history.add("write", "a", 1);
        history.add("write", "b", 2);
        history.range(torn ? Store{{"b", 2}} : Store{{"a", 1}}).invoked = 1;

        EXPECT_EQ(history.check().verdict, torn ? Verdict::invalid : Verdict::valid);
        EXPECT_EQ(history.check().anomaly == Anomaly::non_atomic, torn);
    }
}

TEST(KeyValue, ImpossibleEntriesAreViolationsAndBadArgumentsAreNot) {
    const auto verdict = [](Value end, const List& found) {
        Written history;
        history.add("write", "b", 1);
        history.add("range", "a", std::move(end), found);
        return history.check().verdict;
    };
    const Value entry = List{std::string("b"), 1};

    EXPECT_EQ(verdict(std::string("c"), {entry}), Verdict::valid);
    EXPECT_EQ(verdict(std::string("b"), {entry}), Verdict::invalid);
    EXPECT_EQ(verdict(std::string("c"), {entry, entry}), Verdict::invalid);
    EXPECT_EQ(verdict(7, {entry}), Verdict::unknown);
}

TEST(KeyValue, LimitsAndPastPositionsRestrictARange) {
    const auto verdict = [](std::int64_t limit, std::int64_t position, const Store& found) {
        Written history;
        history.add("write", "a", 1).position = history::LogPosition{0, 1};
        history.add("write", "b", 2).position = history::LogPosition{0, 2};
        history.add("range", "a", List{Value(), limit, position}, entries(found));
        return history.check().verdict == Verdict::valid ? history.check(1).verdict
                                                         : history.check().verdict;
    };

    EXPECT_EQ(verdict(1, 0, {{"a", 1}}), Verdict::valid);
    EXPECT_EQ(verdict(1, 0, {{"a", 1}, {"b", 2}}), Verdict::invalid);
    EXPECT_EQ(verdict(2, 0, {{"a", 1}}), Verdict::invalid);
    EXPECT_EQ(verdict(1, 0, {{"b", 2}}), Verdict::invalid);
    EXPECT_EQ(verdict(0, 1, {{"a", 1}}), Verdict::valid);
    EXPECT_EQ(verdict(0, 2, {{"a", 1}}), Verdict::invalid);
}

/// Performs the operation, and returns it with the response of a correct store.
Operation performed(Operation operation, Store& store) {
    if (operation.function == "write") {
        store[operation.key] = operation.argument;
    } else if (operation.function == "delete") {
        const bool existed = store.erase(operation.key) > 0;
        operation.applied = operation.applied ? std::optional(existed) : std::nullopt;
    } else if (operation.function == "read") {
        operation.result = store.contains(operation.key) ? store[operation.key] : Value();
    } else if (operation.function == "range") {
        operation.result = entries(store, operation.key, *operation.argument.as_string());
    } else {  // A batch that reads its first step's key and writes its second's.
        List steps = *operation.argument.as_list();
        List read = *steps[0].as_list();
        const std::string key = *read[1].as_string();
        read[3] = store.contains(key) ? store[key] : Value();
        steps[0] = read;
        store[*(*steps[1].as_list())[1].as_string()] = (*steps[1].as_list())[2];
        operation.result = steps;
    }
    return operation;
}

bool certainly_mutates(const Operation& operation) {
    return operation.function == "write" || operation.function == "batch" ||
           operation.applied == true;
}

/// Tries every order of every subset that has all acknowledged operations.
bool has_order(const std::vector<Operation>& left, const Store& store, bool by_positions) {
    if (std::ranges::count(left, Outcome::ok, &Operation::outcome) == 0) {
        return true;
    }
    const auto rank = [](const Operation& operation) {
        return std::pair(operation.position->index, !certainly_mutates(operation));
    };
    for (std::size_t i = 0; i < left.size(); ++i) {
        const Operation& next = left[i];
        const bool waits = std::ranges::any_of(left, [&](const Operation& other) {
            return other.outcome == Outcome::ok &&
                   (precedes(other, next) ||
                    (by_positions && other.position && next.position && rank(other) < rank(next)));
        });
        if (waits || next.outcome == Outcome::fail) {
            continue;
        }
        Store after = store;
        const Operation correct = performed(next, after);
        std::vector<Operation> rest = left;
        rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
        if ((next.outcome == Outcome::info ||
             (correct.result == next.result && correct.applied == next.applied)) &&
            has_order(rest, after, by_positions)) {
            return true;
        }
    }
    return false;
}

class RandomHistory {
  public:
    explicit RandomHistory(std::uint64_t seed) : random_(seed) {}

    std::vector<Operation> make() {
        const bool positions = below(2) == 0;
        std::vector<Operation> operations;
        std::uint64_t revision = 1;
        const std::uint64_t spread = 1 + below(4);
        for (std::uint64_t i = 0, size = 3 + below(6); i < size; ++i) {
            states_.push_back(store_);
            Operation operation = request(static_cast<std::int64_t>(i) + 1);
            // The remainder of an event's index is unique, and its effect is at 10 + i.
            operation.invoked = (10 + i - below(spread + 1)) * 100 + i;
            operation.completed = (10 + i + below(spread + 1)) * 100 + 50 + i;
            const std::uint64_t fate = operation.function == "batch" ? 9 : below(10);
            if (fate > 1) {
                operation = performed(operation, store_);
                revision += store_ == states_.back() && !certainly_mutates(operation) ? 0U : 1U;
            }
            if (fate <= 2) {
                operation.outcome = fate == 0 ? Outcome::fail : Outcome::info;
                operation.completed = fate == 0 ? operation.completed : history::never;
                operation.result = {};
                operation.applied.reset();
            } else if (positions && below(8) > 0) {
                operation.position = history::LogPosition{0, revision};
            }
            operations.push_back(operation);
        }
        for (std::uint64_t left = 1 + below(3); left > 0; --left) {
            mutate(operations[below(operations.size())]);
        }
        std::ranges::sort(operations, {}, &Operation::invoked);
        return operations;
    }

  private:
    std::uint64_t below(std::uint64_t bound) { return random_() % bound; }

    std::string key() { return {static_cast<char>('a' + below(3))}; }

    Operation request(std::int64_t number) {
        Operation operation{.client = number, .function = "read", .key = key()};
        operation.outcome = Outcome::ok;
        const std::int64_t value = below(8) == 0 ? 1 : number;
        if (const std::uint64_t kind = below(12); kind < 4) {
            operation.function = "write";
            operation.argument = value;
        } else if (kind < 6) {
            operation.function = "delete";
            operation.applied = below(2) == 0 ? std::optional(true) : std::nullopt;
        } else if (kind < 10) {
            operation.function = "range";
            operation.key = below(4) == 0 ? "b" : "a";
            operation.argument = std::string(below(4) == 0 ? "c" : "d");
        } else if (kind == 10) {
            operation.function = "batch";
            operation.argument = List{List{std::string("read"), key(), Value(), Value()},
                                      List{std::string("write"), key(), value, Value()}};
        }
        return operation;
    }

    /// Answers from another state or from a mixture of two, or changes the time or the position.
    void mutate(Operation& operation) {
        if (operation.outcome != Outcome::ok) {
            return;
        }
        Store state = states_[below(states_.size())];
        if (const std::uint64_t kind = below(6); kind == 0 && operation.position) {
            operation.position->index = 1 + below(5);
        } else if (kind == 1) {
            operation.completed = operation.invoked + 10;
        } else {
            const std::string mixed = key();
            if (kind > 3 && state.erase(mixed) == 0 && store_.contains(mixed)) {
                state[mixed] = store_[mixed];
            }
            operation = performed(operation, state);
        }
    }

    std::mt19937_64 random_;
    Store store_;
    std::vector<Store> states_;
};

std::string listing(const std::vector<Operation>& operations) {
    std::string text;
    for (const Operation& operation : operations) {
        text += operation.key + " " + line_of(operation) + " at " +
                std::to_string(operation.position.value_or(history::LogPosition{}).index) + "\n";
    }
    return text;
}

/// Positions order only operations that are connected by keys, so this range connects all.
Operation range_of_all(const std::vector<Operation>& operations) {
    return {.invoked = operations.back().invoked + 1,
            .function = "batch",
            .argument = List{List{std::string("delete"), std::string("A"), Value(), Value()},
                             List{std::string("delete"), std::string("z"), Value(), Value()}}};
}

TEST(KeyValue, AgreesWithBruteForce) {
    const std::uint64_t cases = testing::property_cases(5000);
    std::map<std::string, std::uint64_t> seen;
    for (std::uint64_t seed = 1; seed <= cases; ++seed) {
        const std::vector<Operation> operations = RandomHistory(seed).make();
        std::vector<Operation> connected = operations;
        connected.push_back(range_of_all(operations));
        const std::vector<Check> checks = key_value_checks(connected);
        const auto expected = [&](bool by_positions) {
            return has_order(operations, {}, by_positions) ? Verdict::valid : Verdict::invalid;
        };

        ASSERT_EQ(checks[0].verdict, expected(false)) << seed << "\n" << listing(operations);
        ASSERT_EQ(key_value_checks(operations)[0].verdict, checks[0].verdict) << seed;
        ASSERT_EQ(checks.back().verdict, expected(true)) << seed << "\n" << listing(operations);
        for (const Check& check : checks) {
            ++seen[check.name + " " + to_string(check.verdict)];
        }
        seen["non-atomic"] += checks[0].anomaly == Anomaly::non_atomic ? 1U : 0U;
    }
    for (const auto& [kind, count] : seen) {
        RecordProperty(kind, std::to_string(count));
    }
    EXPECT_GT(seen["linearizable invalid"], cases / 20);
    EXPECT_GT(seen["linearizable valid"], cases / 10);
    EXPECT_GT(seen["claimed-order invalid"], cases / 20);
}

}  // namespace
}  // namespace squall::checker::key_value_test
