// The cells that start first, so that a short budget reaches every system, workload and fault.
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "harness/jobs/suite/cells.hpp"

namespace squall::harness::suite {

/// The time that is left for cells with real processes.
struct RealTime {
    double left_s = 0;  ///< Of the budget.
    unsigned jobs = 1;
    double taken_s = 0;  ///< By the cells that are running.

    [[nodiscard]] double room_s() const { return (jobs * left_s) - taken_s; }
};

class FirstCells {
  public:
    /// The cells must outlive it.
    FirstCells(std::span<const Cell> cells, std::uint64_t suite_seed);

    /// Returns the cell's `PendingCell::rank`.
    [[nodiscard]] double rank(std::uint32_t ordinal) const { return ranks_.at(ordinal); }

    /// Returns the ordinals of the first cells that use real processes.
    [[nodiscard]] const std::vector<std::uint32_t>& real() const { return real_; }

    /// Returns for how long a free job may do other work, so that each of these cells still gets
    /// an attempt without shortening. It may be negative.
    [[nodiscard]] double spare_s(std::span<const std::uint32_t> waiting, RealTime time) const;

    /// Shortens the runs of these cells in proportion, until their attempts fit into the time. A
    /// later call may lengthen them again. Searches choose their own lengths.
    void fit(std::span<const std::uint32_t> waiting, RealTime time);

    /// Returns the cell as it is to run.
    [[nodiscard]] const Cell& cell(std::uint32_t ordinal) const;

    [[nodiscard]] bool is_shortened(std::uint32_t ordinal) const {
        return shortened_.contains(ordinal);
    }

  private:
    [[nodiscard]] double needed_s(std::span<const std::uint32_t> waiting) const;

    std::span<const Cell> cells_;
    std::vector<double> ranks_;
    std::vector<std::uint32_t> real_;
    std::map<std::uint32_t, Cell> shortened_;
};

}  // namespace squall::harness::suite
