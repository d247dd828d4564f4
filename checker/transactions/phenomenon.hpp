// What can be wrong with a history of transactions, by Adya's names and those that Elle added. Each
// phenomenon excludes the models that promise its absence.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/transactions/consistency.hpp"

namespace squall::checker::transactions {

/// The worst first, as far as they can be compared.
enum class Phenomenon : std::uint8_t {
    // Cycles of dependencies. The names end in -item as no transaction reads by a predicate.
    g0,             ///< Writes alone.
    g1c,            ///< Writes and reads of what was written.
    g_single,       ///< One transaction missed a write: read skew, stale reads.
    g_nonadjacent,  ///< Several did, and none of them stands beside another: a long fork.
    g2,             ///< Several did: write skew.
    // What single transactions read.
    garbage_read,
    duplicate_elements,
    aborted_read,
    intermediate_read,
    dirty_update,
    incompatible_order,
    future_read,
    internal,
    lost_update,
    reordered_appends,
    fractured_read,
    /// No order of the writes explains the reads, though no cycle shows it.
    no_version_order
};

inline constexpr std::size_t cycle_phenomena = 5;
inline constexpr std::size_t all_phenomena =
    static_cast<std::size_t>(Phenomenon::no_version_order) + 1;

/// Which order a cycle rests on beside the dependencies. Each contains the ones before.
enum class OrderLevel : std::uint8_t {
    data,      ///< None.
    process,   ///< What one client did in sequence.
    real_time  ///< What had ended before something else began.
};

/// "G-single-item-process", "G1a".
[[nodiscard]] std::string name_of(Phenomenon phenomenon, OrderLevel level = OrderLevel::data);

/// What it means, without names of models: "a transaction missed a write that it should have seen".
[[nodiscard]] std::string_view meaning_of(Phenomenon phenomenon);

/// The weakest models that cannot have it.
[[nodiscard]] std::span<const Consistency> excluded_by(Phenomenon phenomenon, OrderLevel level);

/// A history with the first always has the second as well, so that it need not be searched for.
[[nodiscard]] bool implies(Phenomenon a, OrderLevel at, Phenomenon b, OrderLevel bt);

}  // namespace squall::checker::transactions
