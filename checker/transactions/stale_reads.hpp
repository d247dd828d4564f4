// Finds a read that a session model forbids. It uses no vector clocks, because every timeout adds a
// client. It sorts the operations causally, and then follows 64 versions at a time, as bits, from
// their writes to their last reads. Only versions whose key is written again in between need that.
#pragma once

#include <cstdint>
#include <optional>

#include "checker/transactions/facts.hpp"
#include "checker/transactions/sessions.hpp"
#include "checker/transactions/touches.hpp"
#include "history/transactions.hpp"

namespace squall::checker::transactions {

/// A read, and the newer version that its client had met before.
struct StaleRead {
    Touch read;
    history::ElementId newer = history::nothing;
};

struct StaleReadSearch {
    std::optional<StaleRead> found;  ///< The first one in causal order.
    /// Some operations influence themselves. They and what follows them were not examined.
    bool has_circle = false;
    std::uint64_t steps = 0;  ///< More than `steps_max` if the search ended early.
};

[[nodiscard]] StaleReadSearch find_stale_read(const history::TransactionHistory& history,
                                              const Facts& facts,
                                              SessionModel model,
                                              std::uint64_t steps_max);

}  // namespace squall::checker::transactions
