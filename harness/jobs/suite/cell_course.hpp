// The course of one cell: what an attempt's end means for it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite {

/// What a suite allows its cells.
struct CourseLimits {
    std::uint32_t void_retries = 2;
    std::uint32_t failures_max = 3;
    /// A cell that lacks only coverage may exceed its share until it has made this many attempts
    /// after its first.
    std::uint32_t coverage_retries = 0;
};

struct TimeLeft {
    double share_s = 0;   ///< Of the cell's share.
    double budget_s = 0;  ///< Of the suite's budget.
};

/// One more attempt, from this seed on.
struct Again {
    std::uint64_t first_seed = 0;
    double for_s = 0;
    std::uint64_t seeds_max = 0;  ///< 0: as many as fit.
    std::string faults{};         ///< If not empty, it replaces the cell's `--faults`.
};

using NextStep = std::variant<Again, store::CellEnd>;

/// invalid beats void beats unknown beats valid; "" is better than all.
[[nodiscard]] std::string worse_verdict(const std::string& a, const std::string& b);

/// `attempts`: those of the cell that ended, in their order; lost ones do not count.
/// `first_seed`: of the cell.
[[nodiscard]] NextStep next_step(const Cell& cell,
                                 const std::vector<store::AttemptRow>& attempts,
                                 TimeLeft left,
                                 std::uint64_t first_seed,
                                 const CourseLimits& limits);

/// First seed of a cell, by its name: the same whatever else is in the suite. Below 2^31.
[[nodiscard]] std::uint64_t first_seed_of(std::uint64_t suite_seed, const std::string& cell);

/// Returns the `--for` of a search on real processes. With its overtime, the search takes the share
/// or the time for one attempt, whichever is longer. A timeout, if positive, limits the latter.
[[nodiscard]] double real_search_s(const Cell& cell, double share_s, double cell_timeout_s);

}  // namespace squall::harness::suite
