// Valid histories with one element dropped, duplicated, swapped or replaced get the verdict of the
// definition: from every engine that judges them, and from the whole check with its explanation.
// SQUALL_PROPERTY_CASES says how many are judged under each model.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "checker/bank.hpp"
#include "checker/engines.hpp"
#include "checker/linearizability.hpp"
#include "checker/unique_ids.hpp"
#include "tests/checker/all_operations.hpp"
#include "tests/checker/property_cases.hpp"
#include "tests/checker/random_history.hpp"

namespace squall::checker {
namespace {

using history::Operation;
using history::Outcome;
using history::Value;
using testing::Chance;

template <typename Item>
auto any_of(std::vector<Item>& items, Chance& chance) {
    return items.begin() + static_cast<std::ptrdiff_t>(chance.below(items.size()));
}

/// The list must not be empty.
void change_list(Value::List& list, const Value& replacement, Chance& chance) {
    const auto one = any_of(list, chance);
    const auto other = any_of(list, chance);
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the list changes below.
    const Value copy = *one;
    switch (chance.below(4)) {
        case 0:
            list.erase(one);
            break;
        case 1:
            list.insert(other, copy);
            break;
        case 2:
            std::iter_swap(one, other);
            break;
        default:
            *one = replacement;
    }
}

/// The copy overlaps the original and has a client of its own.
void duplicate(std::vector<Operation>& operations, std::size_t place) {
    const auto scaled = [](std::uint64_t event, std::uint64_t offset) {
        return event == history::never ? event : 2 * event + offset;
    };
    Operation copy = operations[place];
    for (Operation& operation : operations) {
        operation.invoked = scaled(operation.invoked, 0);
        operation.completed = scaled(operation.completed, 0);
    }
    copy.invoked = scaled(copy.invoked, 1);
    copy.completed = scaled(copy.completed, 1);
    copy.client += 1000;
    operations.insert(operations.begin() + static_cast<std::ptrdiff_t>(place + 1), copy);
}

/// Returns false if nothing changed.
bool mutate(std::vector<Operation>& operations, Chance& chance) {
    const auto one = any_of(operations, chance);
    Operation& other = *any_of(operations, chance);
    const Value before = one->result;
    const std::uint64_t kind = chance.below(8);
    if (kind == 0) {
        operations.erase(one);
        return true;
    }
    if (kind == 1) {
        duplicate(operations, static_cast<std::size_t>(one - operations.begin()));
        return true;
    }
    if (one->outcome != Outcome::ok) {
        return false;
    }
    if (kind == 2 && other.outcome == Outcome::ok) {
        std::swap(one->invoked, other.invoked);
        std::swap(one->completed, other.completed);
        const bool changed = &*one != &other;
        std::ranges::sort(operations, {}, &Operation::invoked);
        return changed;
    }
    if (one->any_result || (before.is_null() && !one->argument.is_null())) {
        return false;
    }
    const Value::List* pair = other.argument.as_list();
    const Value replacement = pair != nullptr ? pair->back() : other.argument;
    if (const Value::List* list = before.as_list(); list != nullptr && !list->empty()) {
        Value::List changed = *list;
        change_list(changed, replacement.is_null() ? Value(99) : replacement, chance);
        one->result = changed;
    } else if (kind < 5 && one->function == other.function && other.outcome == Outcome::ok &&
               !other.any_result) {
        std::swap(one->result, other.result);
    } else {
        one->result =
            list != nullptr && !replacement.is_null() ? Value::List{replacement} : replacement;
    }
    return one->result != before;
}

/// Calls `judge` with seeds until enough mutants are judged. It returns whether the mutant is valid
/// by definition, or nothing if it made none.
template <typename Judge>
void judge_mutants(const Judge& judge) {
    const std::uint64_t cases = testing::property_cases(1000);
    std::array<std::uint64_t, 2> judged{};
    for (std::uint64_t seed = test_settings::seed() << 32U;
         judged[0] + judged[1] < cases && !::testing::Test::HasFailure();
         ++seed) {
        if (const std::optional<bool> valid = judge(seed)) {
            ++judged[*valid ? 1 : 0];
        }
    }
    EXPECT_GT(std::min(judged[0], judged[1]), cases / 20);
}

Verdict verdict_if(bool valid) {
    return valid ? Verdict::valid : Verdict::invalid;
}

std::optional<bool> judge_linearizability(const Model& model, std::uint64_t seed) {
    const testing::RandomShape shape = testing::draw_shape(model, seed);
    std::vector<Operation> operations = testing::random_valid(shape);
    Chance chance(~seed);
    if (!mutate(operations, chance) || std::ranges::any_of(operations, [&](const Operation& each) {
            return model.reject(each).has_value();
        })) {
        return std::nullopt;
    }
    const bool valid = by_brute_force(model, shape.initial, operations);
    history::CompactHistory compacted = history::compact(operations);
    compacted.initial = shape.initial;
    const history::KeyParts parts = compacted.by_key();
    for (const EngineEntry& engine : engines()) {
        const auto verdict =
            engine.judge({compacted, parts.parts().front(), model, shape.initial}, Budget{})
                .verdict;
        EXPECT_TRUE(!verdict || verdict == verdict_if(valid) ||
                    (engine.quick && verdict == Verdict::unknown))
            << engine.name << " under " << model.name() << "\n"
            << testing::listing(operations);
    }
    const LinearizabilityResult result = check_linearizable(compacted, model, CheckOptions{});
    EXPECT_EQ(result.verdict, verdict_if(valid)) << model.name() << ": " << result.reason << "\n"
                                                 << testing::listing(operations);
    return valid;
}

TEST(Mutants, OfEverySequentialModelAgreeWithEveryOrder) {
    for (const Model* model : models()) {
        SCOPED_TRACE(model->name());
        judge_mutants([&](std::uint64_t seed) { return judge_linearizability(*model, seed); });
    }
}

std::vector<Operation> answered(const char* function, const std::vector<Value>& results) {
    std::vector<Operation> operations;
    for (const Value& result : results) {
        Operation& operation = operations.emplace_back();
        operation.invoked = 2 * operations.size();
        operation.completed = operation.invoked + 1;
        operation.client = 1;
        operation.function = function;
        operation.outcome = Outcome::ok;
        operation.result = result;
    }
    return operations;
}

TEST(Mutants, OfUniqueIdsAgreeWithTheirDefinition) {
    judge_mutants([](std::uint64_t seed) {
        Chance chance(seed);
        Value::List ids;
        for (std::uint64_t i = 0, size = 2 + chance.below(6); i < size; ++i) {
            ids.push_back(chance.one_in(2) ? Value(std::to_string(i))
                                           : Value(static_cast<std::int64_t>(i)));
        }
        change_list(ids, static_cast<std::int64_t>(chance.below(8)), chance);
        const bool valid = std::ranges::all_of(
            ids, [&](const Value& id) { return std::count(ids.begin(), ids.end(), id) == 1; });

        EXPECT_EQ(unique_ids_check(answered("generate", ids)).verdict, verdict_if(valid))
            << to_text(ids);
        return std::optional(valid);
    });
}

constexpr std::int64_t each_balance = 20;
constexpr std::int64_t accounts = 3;

/// Returns what some reads saw between transfers that overdraw no account.
std::vector<Value::List> balances_read(Chance& chance) {
    std::vector<std::int64_t> balances(accounts, each_balance);
    std::vector<Value::List> reads;
    for (std::uint64_t i = 0, size = 3 + chance.below(3); i < size; ++i) {
        const auto amount = static_cast<std::int64_t>(chance.below(4));
        *any_of(balances, chance) -= amount;
        *any_of(balances, chance) += amount;
        reads.emplace_back(balances.begin(), balances.end());
    }
    return reads;
}

TEST(Mutants, OfBanksAgreeWithTheirDefinition) {
    judge_mutants([](std::uint64_t seed) {
        Chance chance(seed);
        std::vector<Value::List> reads = balances_read(chance);
        Value::List& changed = *any_of(reads, chance);
        change_list(changed, each_balance, chance);
        std::int64_t total = 0;
        for (const Value& balance : changed) {
            total += *balance.as_int();
        }
        const bool valid = total == accounts * each_balance;
        // Squall's own workload reads the accounts in steps, and they begin with 0.
        std::vector<Value> transactions;
        for (const Value::List& read : reads) {
            Value::List steps;
            for (const Value& balance : read) {
                const std::int64_t start = steps.empty() ? accounts * each_balance : 0;
                steps.emplace_back(Value::List{std::string("r"),
                                               "1." + std::to_string(steps.size()),
                                               *balance.as_int() - start});
            }
            transactions.emplace_back(std::move(steps));
        }

        EXPECT_EQ(bank_check(answered("txn", transactions)).verdict, verdict_if(valid)) << seed;
        EXPECT_EQ(
            totals_check(history::compact(answered("read", {reads.begin(), reads.end()}))).verdict,
            verdict_if(valid))
            << seed;
        return std::optional(valid);
    });
}

}  // namespace
}  // namespace squall::checker
