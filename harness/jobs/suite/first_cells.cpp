#include "harness/jobs/suite/first_cells.hpp"

#include <algorithm>
#include <cmath>
#include <string>

#include "harness/jobs/suite/schedule.hpp"
#include "history/assert.hpp"

namespace squall::harness::suite {
namespace {

/// Returns the part of an attempt that can be shortened.
double adjustable_s(const Cell& cell) {
    return cell.swarm || cell.sweeps() ? 0 : history::to_seconds(cell.like.time_limit);
}

}  // namespace

FirstCells::FirstCells(std::span<const Cell> cells, std::uint64_t suite_seed) : cells_(cells) {
    std::vector<std::string> names;
    for (const Cell& cell : cells) {
        names.push_back(cell.name);
        ranks_.push_back(sample_rank(suite_seed, cell.name, cell.weight));
    }
    ranks_ = with_all_kinds_first(names, std::move(ranks_));
    for (std::uint32_t ordinal = 0; ordinal < cells.size(); ++ordinal) {
        if (ranks_[ordinal] < 0 && cells[ordinal].tier == Tier::processes) {
            real_.push_back(ordinal);
        }
    }
}

double FirstCells::needed_s(std::span<const std::uint32_t> waiting) const {
    double total_s = 0;
    for (const std::uint32_t ordinal : waiting) {
        SQUALL_ASSERT(ordinal < cells_.size());
        total_s += cells_[ordinal].attempt_s();
    }
    return total_s;
}

double FirstCells::spare_s(std::span<const std::uint32_t> waiting, RealTime time) const {
    double longest_s = 0;
    for (const std::uint32_t ordinal : waiting) {
        longest_s = std::max(longest_s, cells_[ordinal].attempt_s());
    }
    // The other jobs may stay busy, so the longest attempt must fit into this one.
    return std::min(time.left_s - longest_s, time.room_s() - needed_s(waiting));
}

void FirstCells::fit(std::span<const std::uint32_t> waiting, RealTime time) {
    constexpr double usable_share = 0.85;  // Retries and slow services take the rest.
    constexpr double length_min_s = 20;    // A shorter run has hardly any fault.
    const double excess_s = needed_s(waiting) - (usable_share * time.room_s());
    double lengths_s = 0;
    for (const std::uint32_t ordinal : waiting) {
        lengths_s += adjustable_s(cells_[ordinal]);
    }
    for (const std::uint32_t ordinal : waiting) {
        shortened_.erase(ordinal);
        const double length_s = adjustable_s(cells_[ordinal]);
        if (length_s <= length_min_s) {
            continue;
        }
        // However many jobs there are, one run cannot outlast the budget.
        const double cut_s = std::max(excess_s * length_s / lengths_s,
                                      cells_[ordinal].run_s - (usable_share * time.left_s));
        if (cut_s > 0) {
            const double fitted_s = std::max(length_min_s, std::floor(length_s - cut_s));
            Cell& cell = shortened_.emplace(ordinal, cells_[ordinal]).first->second;
            cell.like.time_limit = history::from_seconds(fitted_s);
            cell.run_s -= length_s - fitted_s;
        }
    }
}

const Cell& FirstCells::cell(std::uint32_t ordinal) const {
    SQUALL_ASSERT(ordinal < cells_.size());
    const auto found = shortened_.find(ordinal);
    return found == shortened_.end() ? cells_[ordinal] : found->second;
}

}  // namespace squall::harness::suite
