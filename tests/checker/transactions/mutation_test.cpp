// Valid histories with one element dropped, duplicated, swapped or replaced get the verdict of the
// model's definition. SQUALL_PROPERTY_CASES says how many are judged under each model.
#include <algorithm>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "checker/transactions/check.hpp"
#include "checker/transactions/repeated_values.hpp"
#include "tests/checker/property_cases.hpp"
#include "tests/checker/transactions/small_history.hpp"

namespace squall::checker::transactions {
namespace {

using history::TransactionKind;
using testing::SmallHistory;

struct Tally {
    std::uint64_t valid = 0;
    std::uint64_t invalid = 0;

    [[nodiscard]] std::uint64_t all() const { return valid + invalid; }
};

SmallHistory original(TransactionKind kind, std::uint64_t seed) {
    return testing::drawn(
        {.kind = kind, .seed = seed, .transactions = 2 + static_cast<int>(seed % 4)});
}

void compare(const SmallHistory& mutant,
             const history::TransactionHistory& compacted,
             Consistency model,
             Tally& tally) {
    const std::optional<bool> holds = testing::holds_by_definition(mutant, model);
    if (!holds) {
        return;
    }
    ++(*holds ? tally.valid : tally.invalid);
    const TransactionsResult result = check_transactions(compacted, {.model = model});
    EXPECT_EQ(result.verdict, *holds ? Verdict::valid : Verdict::invalid)
        << name_of(model) << ": "
        << (result.findings.empty() ? result.reason : result.findings.front().sentences.front())
        << "\n"
        << testing::listing(mutant);
}

void expect_both_verdicts(const std::map<Consistency, Tally>& tallies) {
    for (const auto& [model, tally] : tallies) {
        EXPECT_GT(tally.valid * 20, tally.all()) << name_of(model);
        EXPECT_GT(tally.invalid * 20, tally.all()) << name_of(model);
    }
}

void judge_mutants(TransactionKind kind) {
    const std::uint64_t cases = checker::testing::property_cases(1000);
    std::map<Consistency, Tally> tallies;
    for (const std::string_view name : consistency_names()) {
        tallies[find_consistency(name).value_or(Consistency::update_atomic)] = {};
    }
    const auto is_open = [&](const auto& entry) { return entry.second.all() < cases; };
    for (std::uint64_t seed = test_settings::seed() << 32U;
         std::ranges::any_of(tallies, is_open) && !::testing::Test::HasFailure();
         ++seed) {
        const SmallHistory valid = original(kind, seed);
        SmallHistory mutant = valid;
        if (!testing::mutate(mutant, seed)) {
            continue;
        }
        const auto compacted = testing::compact(mutant);
        const bool always = testing::some_order_explains(valid, Consistency::strict_serializable);
        for (auto& [model, tally] : tallies) {
            if (tally.all() < cases &&
                (always || testing::holds_by_definition(valid, model) == true)) {
                compare(mutant, compacted, model, tally);
            }
        }
    }
    expect_both_verdicts(tallies);
}

TEST(Mutants, OfListsAgreeWithEveryModel) {
    judge_mutants(TransactionKind::list_append);
}

TEST(Mutants, OfRegistersAgreeWithEveryModel) {
    judge_mutants(TransactionKind::rw_register);
}

TEST(Mutants, OfRepeatedValuesAgreeWithEveryOrder) {
    std::map<Consistency, Tally> tallies;
    const Tally& strict = tallies[Consistency::strict_serializable];
    for (std::uint64_t seed = test_settings::seed() << 32U;
         strict.all() < checker::testing::property_cases(1000) && !HasFailure();
         ++seed) {
        SmallHistory mutant = original(TransactionKind::rw_register, seed);
        if (!testing::some_order_explains(mutant, Consistency::strict_serializable) ||
            !testing::mutate(mutant, seed)) {
            continue;
        }
        for (testing::SmallTransaction& transaction : mutant.transactions) {
            for (testing::SmallStep& step : transaction.steps) {
                step.value = step.value == 0 ? 0 : 1 + step.value % 2;
            }
        }
        const auto compacted = testing::compact(mutant);
        if (repeats_values(compacted)) {
            for (const Consistency model :
                 {Consistency::strict_serializable, Consistency::strong_session_serializable}) {
                compare(mutant, compacted, model, tallies[model]);
            }
        }
    }
    expect_both_verdicts(tallies);
}

}  // namespace
}  // namespace squall::checker::transactions
