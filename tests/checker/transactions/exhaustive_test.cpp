// Small histories are judged as by trying every order of their transactions.
#include <array>

#include <gtest/gtest.h>

#include "checker/transactions/check.hpp"
#include "checker/transactions/reads.hpp"
#include "checker/transactions/replay.hpp"
#include "tests/checker/property_cases.hpp"
#include "tests/checker/transactions/small_history.hpp"

namespace squall::checker::transactions {
namespace {

using history::TransactionKind;
using testing::drawn;
using testing::SmallHistory;

constexpr std::array judged_models{Consistency::snapshot_isolation,
                                   Consistency::strong_session_snapshot_isolation,
                                   Consistency::strong_snapshot_isolation,
                                   Consistency::serializable,
                                   Consistency::strong_session_serializable,
                                   Consistency::strict_serializable};

std::string told(const TransactionsResult& result) {
    std::string text;
    for (const Finding& finding : result.findings) {
        text += finding.name + ":\n";
        for (const std::string& sentence : finding.sentences) {
            text += "  " + sentence + "\n";
        }
    }
    return text;
}

void agree_with_every_order(TransactionKind kind, std::uint64_t cases) {
    std::array<std::uint64_t, judged_models.size()> held{};
    for (std::uint64_t seed = 0; seed < cases; ++seed) {
        const SmallHistory history =
            drawn({.kind = kind, .seed = seed, .transactions = 2 + static_cast<int>(seed % 5)});
        const auto compacted = testing::compact(history);
        const TransactionsResult result = check_transactions(compacted, {});
        const ConsistencySet fallen = fallen_with(result.violated);
        for (std::size_t i = 0; i < judged_models.size(); ++i) {
            const bool explained = some_order_explains(history, judged_models[i]);
            held[i] += explained ? 1 : 0;
            ASSERT_EQ(explained, !fallen.has(judged_models[i]))
                << name_of(judged_models[i]) << ", seed " << seed << "\n"
                << testing::listing(history) << told(result);
        }
    }
    for (const std::uint64_t number : held) {
        EXPECT_GT(number, cases / 50);
        EXPECT_LT(number, cases - cases / 50);
    }
}

TEST(SmallTransactions, OnListsAgreeWithEveryOrder) {
    agree_with_every_order(TransactionKind::list_append, checker::testing::property_cases(3000));
}

TEST(SmallTransactions, OnRegistersAgreeWithEveryOrder) {
    agree_with_every_order(TransactionKind::rw_register, checker::testing::property_cases(3000));
}

TEST(SmallTransactions, AreExplainedByEveryExecutionThatIsFound) {
    const std::uint64_t cases = checker::testing::property_cases(3000);
    std::array<std::uint64_t, judged_models.size()> held{};
    std::array<std::uint64_t, judged_models.size()> found{};

    for (std::uint64_t seed = 0; seed < cases; ++seed) {
        const SmallHistory history = drawn({.kind = TransactionKind::rw_register,
                                            .seed = seed,
                                            .transactions = 2 + static_cast<int>(seed % 5)});
        const auto compacted = testing::compact(history);
        const Facts facts(compacted);
        const bool readable = bad_reads(compacted, facts).empty();
        for (std::size_t i = 0; i < judged_models.size() && readable; ++i) {
            const bool explained = some_order_explains(history, judged_models[i]);
            const bool executed = finds_execution(compacted, facts, judged_models[i]);
            held[i] += explained ? 1 : 0;
            found[i] += executed ? 1 : 0;
            ASSERT_TRUE(explained || !executed)
                << name_of(judged_models[i]) << ", seed " << seed << "\n"
                << testing::listing(history);
        }
    }

    for (std::size_t i = 0; i < judged_models.size(); ++i) {
        EXPECT_GT(found[i] * 100, held[i] * 95)
            << name_of(judged_models[i]) << ": it gives up too often";
    }
}

}  // namespace
}  // namespace squall::checker::transactions
