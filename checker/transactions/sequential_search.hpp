// Searches for a serial order of register transactions that keeps the order of each client and
// ignores real time. The problem is NP-complete, so this serves only where values repeat.
#pragma once

#include <vector>

#include "checker/check.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions {

/// `is_initial` says of each element whether it equals the initial value. The verdict is unknown
/// when the budget is spent.
[[nodiscard]] Verdict find_sequential_order(const history::TransactionHistory& history,
                                            const std::vector<bool>& is_initial,
                                            const Budget& budget);

}  // namespace squall::checker::transactions
