// Searches for an order of etcd's requests that respects real time, and explains every response and
// every watch. It is a depth-first search with a memo of visited states (Lowe 2017).
//
// Responses report revisions, so the order is nearly fixed: a revision cannot be left while a
// response still needs it, and a request that only observes is taken as soon as it fits. The choice
// that remains is which request without a response created a revision that no response claims.
// Reads of earlier revisions and watch events are compared when the store reaches their revision.
//
// The memo keeps a 64-bit hash of each state, because a state includes the whole store (hash
// compaction: Wolper and Leroy 1993). *Valid* is exact, since the order was executed. A collision
// can hide an order and so give a false *invalid*. With uniform hashes, its probability among n
// states is below n^2 / 2^65. Each state costs at least 8 steps, so that is below one in a million
// for both searches of a check within the default budget.
#pragma once

#include "checker/check.hpp"
#include "checker/etcd/store.hpp"

namespace squall::checker::etcd {

struct SearchOptions {
    Budget budget;
    bool watches = true;  ///< They must have passed `check_watch_alone`.
    /// Lets a request without a response take effect any number of times. That merges many states,
    /// so *invalid* comes sooner and is still right, but *valid* means nothing.
    bool relaxed = false;
};

struct SearchResult {
    Check check;
    std::int64_t revision = 1;  ///< The last one that some order explains.
};

[[nodiscard]] SearchResult search_order(const Report& report, const SearchOptions& options);

}  // namespace squall::checker::etcd
