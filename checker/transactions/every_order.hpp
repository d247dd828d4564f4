// Small histories are decided exactly: whatever reads leave open of the order in which keys were
// written is tried in every way. Reads leave it open for registers, and for elements of lists that
// nobody read. A model holds if one of these orders violates nothing that it excludes.
#pragma once

#include <vector>

#include "checker/transactions/consistency.hpp"
#include "checker/transactions/facts.hpp"
#include "checker/transactions/graph.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions {

/// What a cycle must not contain under the model.
[[nodiscard]] EdgeFilter filter_of(Consistency model);

struct EveryOrderResult {
    /// The weakest models that no order allows.
    std::vector<Consistency> excluded;
    bool undecided = false;  ///< There are too many orders.
};

/// Looks at the models from consistent view to strict serializability that are not in `fallen`.
/// `certain`: the dependencies that hold in every order.
[[nodiscard]] EveryOrderResult try_every_order(const history::TransactionHistory& history,
                                               const Facts& facts,
                                               const GraphBuilder& certain,
                                               const ConsistencySet& fallen);

}  // namespace squall::checker::transactions
