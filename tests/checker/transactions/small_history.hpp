// Small histories of transactions as tests write them, draw them, and judge them by trying every
// order.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checker/transactions/consistency.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions::testing {

using Names = std::set<std::string>;

[[nodiscard]] Names names_of(const std::vector<Consistency>& models);

struct SmallStep {
    bool write = false;
    int key = 0;
    int value = 0;            ///< What was written; of a register also what was read, 0 for nil.
    std::vector<int> result;  ///< What was read of a list.
};

struct SmallTransaction {
    int client = 0;
    int invoked = 0;
    int completed = 0;
    history::Outcome outcome = history::Outcome::ok;
    int position = 0;
    std::vector<SmallStep> steps;
};

struct SmallHistory {
    history::TransactionKind kind = history::TransactionKind::list_append;
    std::vector<SmallTransaction> transactions;
};

/// Words are transactions: "ax1ry_" appends 1 to x and reads y as empty, "rx12" reads x as [1 2].
/// "wx1" writes a register. Behind that, "!fail" or "!info", "@3" the client, "#2" the position in
/// the log. All overlap, except that "->" stands where everything before it had ended.
[[nodiscard]] SmallHistory written(std::string_view text);

/// As text again, with the events at which each began and ended.
[[nodiscard]] std::string listing(const SmallHistory& history);

[[nodiscard]] history::TransactionHistory compact(const SmallHistory& history);

struct DrawnShape {
    history::TransactionKind kind = history::TransactionKind::list_append;
    std::uint64_t seed = 0;
    int transactions = 6;
};

/// What a store did that is serializable, or keeps snapshots, or is worse.
[[nodiscard]] SmallHistory drawn(const DrawnShape& shape);

/// Does some order of the transactions, or under snapshot isolation of their beginnings and ends,
/// explain what was read? For the six models from snapshot isolation to strict serializability.
[[nodiscard]] bool some_order_explains(const SmallHistory& history, Consistency model);

/// The same for any model, by its definition. Returns nothing for read uncommitted if two reads
/// disagree on the order of a list, because the model does not say which of them counts.
[[nodiscard]] std::optional<bool> holds_by_definition(const SmallHistory& history,
                                                      Consistency model);

/// Drops, duplicates, swaps or replaces one element: of a result, of the steps of a transaction, or
/// of the history. Returns false if the seed chose a change for which there is no place.
[[nodiscard]] bool mutate(SmallHistory& history, std::uint64_t seed);

}  // namespace squall::checker::transactions::testing
