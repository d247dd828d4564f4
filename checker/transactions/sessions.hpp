// What weaker models promise to each client of registers: it never reads a version that came before
// one that it had met. A version came before another one if its write could have had an influence
// on that write: by the order of clients, and by who read what from whom. Concurrent writes may be
// seen in different orders.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checker/check.hpp"
#include "checker/transactions/check.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions {

enum class SessionModel : std::uint8_t {
    monotonic_reads,   ///< Nothing older than what the client had read.
    read_your_writes,  ///< Nothing older than what it had written.
    causal             ///< Nothing older than what had any influence on it.
};

/// "monotonic-reads".
[[nodiscard]] std::string_view name_of(SessionModel model);

[[nodiscard]] std::optional<SessionModel> find_session_model(std::string_view name);

/// Takes linear memory, and about linear time unless many reads are very stale; the budget bounds
/// both.
[[nodiscard]] TransactionsResult check_sessions(const history::TransactionHistory& history,
                                                SessionModel model,
                                                const Budget& budget);

}  // namespace squall::checker::transactions
