// Transfers between accounts: whoever sees all accounts of a bank at once must see the same total.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "checker/check.hpp"
#include "history/compact_history.hpp"
#include "history/operation.hpp"

namespace squall::checker {

/// Operations are transactions, whose last steps read the accounts of one bank. Keys are
/// BANK.ACCOUNT. Accounts begin empty.
[[nodiscard]] Check bank_check(std::span<const history::Operation> operations);

struct BankRules {
    std::optional<std::int64_t> total;  ///< Nothing: the total of each bank's first read.
    bool negative_balances = false;     ///< Whether an account may be overdrawn.
};

/// Checks histories as Jepsen's tests write them: a `read` returns a list of [account, balance],
/// and each key is a bank. Every balance is a number. A wrong total is reported before a negative
/// balance.
[[nodiscard]] Check totals_check(const history::CompactHistory& history, const BankRules& rules);

/// The same with the default rules.
[[nodiscard]] Check totals_check(const history::CompactHistory& history);

}  // namespace squall::checker
