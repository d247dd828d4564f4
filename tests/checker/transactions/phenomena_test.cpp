// Every phenomenon in a history that has it, and beside it one that lacks it by a hair. The words
// are explained in small_history.hpp.
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "checker/transactions/check.hpp"
#include "tests/checker/transactions/small_history.hpp"

namespace squall::checker::transactions {
namespace {

using testing::Names;

struct Case {
    const char* history;
    Names found;
    Names violated;  ///< The weakest models.
};

std::ostream& operator<<(std::ostream& out, const Case& each) {
    return out << each.history;
}

class Phenomena : public ::testing::TestWithParam<Case> {};

TEST_P(Phenomena, AreFoundWhereTheyAreAndNowhereElse) {
    const auto history = testing::compact(testing::written(GetParam().history));

    const TransactionsResult result = check_transactions(history, {});

    Names found;
    for (const Finding& finding : result.findings) {
        found.insert(finding.name);
        EXPECT_FALSE(finding.sentences.empty());
    }
    EXPECT_EQ(found, GetParam().found);
    EXPECT_EQ(testing::names_of(result.violated), GetParam().violated);
    EXPECT_EQ(result.verdict, found.empty() ? Verdict::valid : Verdict::invalid);
}

const std::vector<Case> lists{
    // Writes in opposite orders on two keys; then in the same order.
    {"ax1ay1 ax2ay2 rx12ry21", {"G0"}, {"read-uncommitted"}},
    {"ax1ay1 ax2ay2 rx12ry12", {}, {}},
    // An element that nobody read comes after those that somebody did.
    {"ax1ay1 ax2ay2 rx12 ry2", {"G0", "G-single-item"}, {"read-uncommitted"}},
    // Two transactions that saw each other; then only one that saw the other.
    {"ax1ry2 ay2rx1", {"G1c"}, {"read-committed"}},
    {"ax1ry_ ay2rx1", {}, {}},
    // Read skew; then a reader that saw both or nothing.
    {"ax1ay1 rx_ry1", {"G-single-item"}, {"consistent-view", "repeatable-read"}},
    {"ax1ay1 rx1ry1 rx_ry_", {}, {}},
    // A long fork; then the second reader saw both.
    {"ax1 ay1 rx1ry_ rx_ry1", {"G-nonadjacent-item"}, {"repeatable-read", "snapshot-isolation"}},
    {"ax1 ay1 rx1ry_ rx1ry1", {}, {}},
    // Write skew; then one of the two saw the other.
    {"rx_ay1 ry_ax1", {"G2-item"}, {"repeatable-read"}},
    {"rx_ay1 ry1ax1", {}, {}},
    // One update of two is lost; then the second one builds on the first.
    {"ax1 rx1ax2 rx1ax3", {"G2-item", "lost-update"}, {"cursor-stability", "update-atomic"}},
    {"ax1 rx1ax2 rx12ax3", {}, {}},
    // Elements of transactions that failed, and of unknown outcome.
    {"ax1!fail rx1", {"G1a"}, {"read-committed"}},
    {"ax1!info rx1", {}, {}},
    {"ax1!fail ax2 rx12", {"G1a", "dirty-update"}, {"read-committed"}},
    {"ax1!info ax2 rx12", {}, {}},
    // If that was rolled back, a dirty read returned it, and it is in no order with others. These
    // are, whatever stands between them.
    {"ax1ay1!info rx1 ax2ay2 ry2", {"G1c", "G-single-item"}, {"read-committed"}},
    {"ax1ay1 ax3!info ax2ay2 rx132 ry21", {"G0"}, {"read-uncommitted"}},
    {"ax1ay1 ax3!info ax2ay2 rx13 ry21", {"G0", "G-single-item"}, {"read-uncommitted"}},
    // The middle of a transaction; then its end.
    {"ax1ax2 rx1", {"G1b", "G-single-item"}, {"read-committed"}},
    {"ax1ax2 rx12", {}, {}},
    {"ax1 rx12", {"garbage-read"}, {"read-uncommitted"}},
    {"ax1 rx11", {"duplicate-elements"}, {"read-uncommitted"}},
    {"ax1 ax2 ax3 rx123 rx132", {"incompatible-order"}, {"read-committed"}},
    {"rx1ax1", {"future-read"}, {"read-committed"}},
    {"rx_rx1ax1", {"future-read", "internal"}, {"read-committed"}},
    // The appends of one transaction, swapped or with a gap; then in their order.
    {"ax1ax2ax3 rx213", {"reordered-appends"}, {"read-uncommitted"}},
    {"ax1ax2 rx2", {"reordered-appends", "G-single-item"}, {"read-uncommitted"}},
    {"ax1ax2ax3!info rx213", {"reordered-appends"}, {"read-committed"}},
    {"ax1ax2ax3 rx123", {}, {}},
    // Second reads make edges, too.
    {"ax1ry_ry1 ay1rx_rx1", {"G1c", "G-single-item", "internal"}, {"read-committed"}},
    {"ax1 rx_rx1", {"G-single-item", "internal"}, {"read-atomic"}},
    {"ax1 rx1rx_", {"G-single-item", "internal"}, {"read-atomic"}},
    {"ax1 rx1rx1", {}, {}},
    // One transaction missed what another one appended, before or after many others.
    {"rx_ax9ry1 ax1 ax2 ax3 ax4 ax5 ax6 ax7 ax8 ax0ay1",
     {"G-single-item"},
     {"consistent-view", "repeatable-read"}},
    {"ax0ay1 ax1 ax2 ax3 ax4 ax5 ax6 ax7 ax8 rx_ax9ry1",
     {"G-single-item"},
     {"consistent-view", "repeatable-read"}},
    {"rx_ax9ry_ ax1 ax2 ax3 ax4 ax5 ax6 ax7 ax8 ax0ay1", {}, {}},
    // What a transaction did itself; what it read before and then appended.
    {"ax1rx_", {"internal"}, {"read-atomic"}},
    {"ax1rx1", {}, {}},
    {"ax1 rx1ax2rx1", {"internal"}, {"read-atomic"}},
    {"ax1 rx1ax2rx12", {}, {}},
    // Against the order of time, and against that of a client.
    {"ax1 -> rx_", {"G-single-item-realtime"}, {"strong-snapshot-isolation"}},
    {"ax1@1 -> rx_@1", {"G-single-item-process"}, {"strong-session-snapshot-isolation"}},
    {"ax1 rx_", {}, {}},
    {"ax1 -> ax2 -> rx21", {"G0-realtime"}, {"strong-read-uncommitted"}},
    {"ax1@1 -> ax2@1 -> rx21", {"G0-process"}, {"strong-session-read-uncommitted"}},
    {"rx1 -> ax1", {"G1c-realtime"}, {"strong-read-committed"}},
    {"rx1@1 -> ax1@1", {"G1c-process"}, {"strong-session-read-committed"}},
    // What is of unknown outcome may happen late, and what failed never does.
    {"ax1!info -> rx_ -> rx1", {}, {}},
    {"ax1!fail -> rx_ -> rx_", {}, {}},
};

const std::vector<Case> registers{
    {"wx1ry1 wy1rx1", {"G1c"}, {"read-committed"}},
    {"wx1ry_ wy1rx1", {}, {}},
    {"rx_ry1 wx1wy1", {"G-single-item"}, {"consistent-view", "repeatable-read"}},
    {"rx_wy1 ry_wx1", {"G2-item"}, {"repeatable-read"}},
    {"wx1!fail rx1", {"G1a"}, {"read-committed"}},
    {"wx1!info rx1", {}, {}},
    {"wx1wx2 rx1", {"G1b"}, {"read-committed"}},
    {"wx1 rx2", {"garbage-read"}, {"read-uncommitted"}},
    {"wx1rx_", {"internal"}, {"read-atomic"}},
    {"wx1 rx1wx2 rx1wx3", {"G2-item", "lost-update"}, {"cursor-stability", "update-atomic"}},
    {"wx1 rx1wx2 rx2wx3", {}, {}},
    {"wx1ry_ry1 wy1rx_rx1", {"G1c", "G-single-item", "internal"}, {"read-committed"}},
    {"rx_rx1wx1", {"future-read", "internal"}, {"read-committed"}},
    // Two blind writes: either order is possible until somebody read both keys apart.
    {"wx1wy1 wx2wy2 rx1ry1", {}, {}},
    {"wx1wy1 wx2wy2 rx1ry2", {"G-single-item"}, {"consistent-view", "repeatable-read"}},
    {"wx1 -> wx2 -> rx1", {"G-single-item-realtime"}, {"strong-snapshot-isolation"}},
    {"wx1@1 -> wx2@1 -> rx1@1", {"G-single-item-process"}, {"strong-session-snapshot-isolation"}},
    {"wx1 -> wx2 -> rx2", {}, {}},
    // The log positions say which write came last.
    {"wx1wy1#1 wx2wy2#2 rx1ry1", {}, {}},
    {"wy2rx_#2 wx3wy4#1", {"G-single-item"}, {"consistent-view", "repeatable-read"}},
    {"wy2rx_ wx3wy4", {}, {}},
    // A write of unknown outcome has none: whoever read it before writing tells its place.
    {"wx1#1 wx2!info rx2wx3#2 -> rx1", {"G-single-item-realtime"}, {"strong-snapshot-isolation"}},
    {"wx1#1 wx2!info rx2wx3#2 rx2", {}, {}},
    // Who only read needs no position.
    {"wx1#2 wx2#1 -> rx2", {"G-single-item-realtime"}, {"strong-snapshot-isolation"}},
    {"wx1#2 wx2#1 -> rx1", {}, {}},
    {"wx1#3 wx2!info#2 rx2 -> wx3#1",
     {"G0-realtime", "G-single-item-realtime"},
     {"strong-read-uncommitted"}},
};

INSTANTIATE_TEST_SUITE_P(OfLists, Phenomena, ::testing::ValuesIn(lists));
INSTANTIATE_TEST_SUITE_P(OfRegisters, Phenomena, ::testing::ValuesIn(registers));

TEST(Transactions, AreJudgedByTheModelThatIsAskedFor) {
    const auto stale = testing::compact(testing::written("ax1 -> rx_"));

    const auto strict = check_transactions(stale, {});
    const auto weaker = check_transactions(stale, {.model = Consistency::serializable});

    EXPECT_EQ(strict.verdict, Verdict::invalid);
    EXPECT_EQ(strict.excluded, 1);
    EXPECT_EQ(weaker.verdict, Verdict::valid);
    EXPECT_EQ(weaker.findings.size(), 1) << "it is told all the same";
    EXPECT_EQ(weaker.excluded, 0);
}

Verdict verdict_under(std::string_view model, std::string_view history) {
    const Consistency found = find_consistency(model).value_or(Consistency::update_atomic);
    return check_transactions(testing::compact(testing::written(history)), {.model = found})
        .verdict;
}

TEST(Transactions, ThatContradictThemselvesAreNotRepeatable) {
    for (const char* history : {"wx1rx_", "wx1 wx2 rx1rx2", "ax1 rx_rx1"}) {
        EXPECT_EQ(verdict_under("repeatable-read", history), Verdict::invalid) << history;
        EXPECT_EQ(verdict_under("consistent-view", history), Verdict::invalid) << history;
        EXPECT_EQ(verdict_under("read-committed", history), Verdict::valid) << history;
    }
}

TEST(Transactions, AreSeenWholeUnderAtomicModels) {
    for (const char* history : {"ax1ay1 ry1rx_", "wx1wy1 ry1rx_", "wx1 rx1wx2wy1 ry1rx1"}) {
        EXPECT_EQ(verdict_under("monotonic-atomic-view", history), Verdict::invalid) << history;
        EXPECT_EQ(verdict_under("read-committed", history), Verdict::valid) << history;
    }
    EXPECT_EQ(verdict_under("monotonic-atomic-view", "ax1ay1 rx_ry1"), Verdict::valid);
    EXPECT_EQ(verdict_under("read-atomic", "ax1ay1 rx_ry1"), Verdict::invalid);
    // The reader missed a write that it depends on only through another transaction.
    EXPECT_EQ(verdict_under("read-atomic", "ax1 rx1ay1 ry1rx_"), Verdict::valid);
}

TEST(ConsistencyNames, IncludeSynonymsAndListsThatAmountToOneModel) {
    EXPECT_EQ(usual_name("strong-serializable"), "strict-serializable");
    EXPECT_EQ(usual_name("PL-2+"), "consistent-view");
    EXPECT_EQ(usual_name("read-committed, snapshot-isolation"), "snapshot-isolation");
    EXPECT_EQ(usual_name("snapshot-isolation,repeatable-read"), "serializable");
    for (const char* name :
         {"", "serializable,", "update-atomic", "serializable,strong-snapshot-isolation"}) {
        EXPECT_FALSE(find_consistency(name)) << name;
    }
}

TEST(Transactions, MayRepeatValuesOfRegisters) {
    const char* stale = "wx1@1 -> wx2@1 -> wx1@1 -> rx2@2";

    EXPECT_EQ(verdict_under("strict-serializable", "wx1wy1 -> wx2 -> wx1 -> rx1ry1"),
              Verdict::valid);
    EXPECT_EQ(verdict_under("strict-serializable", "wx1wy1 wx1wy1 rx1ry_"), Verdict::invalid);
    EXPECT_EQ(verdict_under("strict-serializable", stale), Verdict::invalid);
    EXPECT_EQ(verdict_under("serializable", stale), Verdict::valid);
    EXPECT_EQ(verdict_under("read-committed", "wx1wy1 wx1wy1 rx1ry_"), Verdict::unknown);
    EXPECT_EQ(verdict_under("read-committed", "wx1 wx1 rx2"), Verdict::invalid);
}

TEST(Transactions, AreNotValidWhereTheSearchForACycleEndedEarly) {
    // A long fork, which consistent view allows, and a read skew of five transactions.
    std::string text = "ax1 ay1 rx1ry_ rx_ry1 at1 rt1au1 ru1av1 rv1az1 rt_rz1";
    // In a small history, every order would be tried regardless of the budget.
    for (int i = 0; i < 64; ++i) {
        text += " rx1";
    }
    const auto history = testing::compact(testing::written(text));

    const auto decided = check_transactions(history, {.model = Consistency::consistent_view});
    const auto early = check_transactions(
        history, {.model = Consistency::consistent_view, .budget = {.steps = 100}});
    const auto stronger = check_transactions(
        history, {.model = Consistency::snapshot_isolation, .budget = {.steps = 100}});

    EXPECT_EQ(decided.verdict, Verdict::invalid);
    EXPECT_EQ(early.verdict, Verdict::unknown);
    EXPECT_NE(early.reason.find("--steps"), std::string::npos);
    EXPECT_EQ(stronger.verdict, Verdict::invalid);
}

TEST(Transactions, AreNotValidWhereTooManyOrdersAreLeftToTry) {
    const auto with = [](const std::string& others) {
        testing::SmallHistory history = testing::written("rx_rz_wx1 wz1rx1 wx2 rz_ " + others);
        for (testing::SmallTransaction& each : history.transactions) {
            each.invoked *= 2;
            each.completed *= 2;
        }
        history.transactions[2].completed = history.transactions[3].invoked - 1;
        return testing::compact(history);
    };

    const auto few = check_transactions(with(""), {});
    const auto many = check_transactions(with("wt1 wt2 wt3 wt4 wt5 wt6 wt7 wt8"), {});

    EXPECT_EQ(few.verdict, Verdict::invalid);
    EXPECT_EQ(many.verdict, Verdict::unknown);
    EXPECT_TRUE(many.findings.empty());
}

TEST(Transactions, AreExplainedByWhatWasRead) {
    const auto history = testing::compact(testing::written("ax1 ax2 -> ax3 -> rx12 -> rx123"));

    const auto result = check_transactions(history, {});

    ASSERT_EQ(result.findings.size(), 1);
    const Finding& finding = result.findings.front();
    EXPECT_EQ(finding.sentences,
              (std::vector<std::string>{
                  "T1 had ended before T2 began",
                  "T2 read x=[1 2], which lacks 3, appended by T1, so T2 came before T1"}));
    ASSERT_EQ(finding.transactions.size(), 2);
    EXPECT_EQ(finding.transactions[1].steps, "read x=[1 2]");
}

TEST(Transactions, NeedTheMemoryThatTheyAreGiven) {
    const auto history = testing::compact(testing::written("ax1 rx1"));

    const auto result = check_transactions(history, {.budget = {.bytes = 10}});

    EXPECT_EQ(result.verdict, Verdict::unknown);
    EXPECT_NE(result.reason.find("--bytes"), std::string::npos);
}

}  // namespace
}  // namespace squall::checker::transactions
