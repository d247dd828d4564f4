// Read atomic and monotonic atomic view: a transaction that reads a version of another transaction
// must not read an older version of any key that the other one wrote. Monotonic atomic view asks
// this only of later reads. A list counts as a version of the transaction that appended last.
#pragma once

#include <optional>

#include "checker/transactions/consistency.hpp"
#include "checker/transactions/cycles.hpp"
#include "checker/transactions/facts.hpp"
#include "checker/transactions/graph.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions {

/// Returns a read that certainly missed such a write, as a cycle of two transactions. Where the
/// order of two register versions is open, it adds the order that the model requires to `graph`;
/// the model holds if that closes no G1c. The history must be read committed.
[[nodiscard]] std::optional<Cycle> require_atomic_reads(const history::TransactionHistory& history,
                                                        const Facts& facts,
                                                        Consistency model,
                                                        GraphBuilder& graph);

}  // namespace squall::checker::transactions
