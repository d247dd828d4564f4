// Registers to which a value is written more than once, as in Knossos' multi-register histories. A
// read does not identify its write there, so dependencies cannot be inferred. Searches for an order
// decide strict and strong session serializability. A weaker model holds if one of these does, and
// is otherwise unknown, unless a read returned a value that no transaction can have written.
#pragma once

#include <optional>

#include "checker/check.hpp"
#include "checker/transactions/check.hpp"
#include "checker/transactions/consistency.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions {

/// Is a value written twice to a key, or the initial value written?
[[nodiscard]] bool repeats_values(const history::TransactionHistory& history);

/// Knossos' histories begin with 0 without saying so. Returns whether that may be the case here:
/// values repeat, no initial value is named, a read returned 0, and none returned nil.
[[nodiscard]] bool may_begin_with_zero(const history::TransactionHistory& history);

/// No `model` stands for the session models, all of which follow from sequential consistency.
[[nodiscard]] TransactionsResult check_repeated_values(const history::TransactionHistory& history,
                                                       std::optional<Consistency> model,
                                                       const Budget& budget);

}  // namespace squall::checker::transactions
