#include "harness/jobs/suite/schedule.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "history/assert.hpp"
#include "history/random.hpp"

namespace squall::harness::suite {
namespace {

/// A simulated cell of less would mostly start and stop.
constexpr double sim_least_s = 1;

double least_of(const PendingCell& cell) {
    return cell.tier == Tier::simulation ? std::max(cell.least_s, sim_least_s) : cell.least_s;
}

/// Distributes `total` over the cells so that each has weight times a common factor, but no less
/// than its least. Those that the factor leaves below their least get just that.
void distribute(const std::vector<PendingCell>& cells,
                const std::vector<std::size_t>& chosen,
                double total,
                std::vector<double>& shares) {
    std::vector<std::size_t> order = chosen;
    // By the factor from which on a cell gets more than its least.
    std::ranges::sort(order, [&](std::size_t a, std::size_t b) {
        return least_of(cells[a]) / cells[a].weight > least_of(cells[b]) / cells[b].weight;
    });
    double weight = 0;
    for (const std::size_t i : order) {
        weight += cells[i].weight;
    }
    for (const std::size_t i : order) {
        const double fair = weight > 0 ? std::max(0.0, total) * cells[i].weight / weight : 0;
        shares[i] = std::max(fair, least_of(cells[i]));
        total -= shares[i];
        weight -= cells[i].weight;
    }
}

double sum(const std::vector<double>& shares, const std::vector<std::size_t>& chosen) {
    return std::accumulate(chosen.begin(), chosen.end(), 0.0, [&](double total, std::size_t i) {
        return total + shares[i];
    });
}

double running_s(const ScheduleState& state, bool processes_only) {
    double total = 0;
    for (const RunningCell& cell : state.running) {
        total += processes_only && cell.tier == Tier::simulation ? 0 : std::max(0.0, cell.left_s);
    }
    return total;
}

std::size_t running_processes(const ScheduleState& state) {
    return static_cast<std::size_t>(
        std::ranges::count(state.running, Tier::processes, &RunningCell::tier));
}

}  // namespace

std::vector<double> shares(const ScheduleState& state) {
    std::vector<double> result(state.pending.size(), 0);
    std::vector<std::size_t> processes;
    std::vector<std::size_t> simulated;
    for (std::size_t i = 0; i < state.pending.size(); ++i) {
        (state.pending[i].tier == Tier::processes ? processes : simulated).push_back(i);
    }
    std::vector<std::size_t> both = processes;
    both.insert(both.end(), simulated.begin(), simulated.end());
    const double total = state.jobs * state.left_s - running_s(state, false);
    const double for_processes = state.process_jobs * state.left_s - running_s(state, true);
    distribute(state.pending, both, total, result);
    // Only so many run side by side, so that simulated ones may have what they cannot use.
    if (simulated.empty() || sum(result, processes) > for_processes) {
        distribute(state.pending, processes, std::min(total, for_processes), result);
        const double taken = std::min(sum(result, processes), std::max(0.0, for_processes));
        distribute(state.pending, simulated, total - taken, result);
    }
    for (double& share : result) {
        share = std::min(share, std::max(0.0, state.left_s));
    }
    return result;
}

double sample_rank(std::uint64_t suite_seed, const std::string& cell, double weight) {
    const double unit = history::Stream(suite_seed, "sample").unit(history::stream_hash(cell), 0);
    return -std::log1p(-unit) / weight;
}

std::vector<std::string> kinds_of_cell(const std::string& name) {
    std::vector<std::string> kinds;
    std::istringstream parts(name);
    std::string tier;
    std::getline(parts, tier, '/');
    for (std::string part; std::getline(parts, part, '/');) {
        std::istringstream classes(part);
        for (std::string word; std::getline(classes, word, '+');) {
            kinds.push_back(fmt::format("{}/{}", tier, word));
        }
    }
    return kinds;
}

std::vector<double> with_all_kinds_first(const std::vector<std::string>& names,
                                         std::vector<double> ranks) {
    SQUALL_ASSERT(names.size() == ranks.size());
    std::vector<std::vector<std::string>> missing(names.size());
    std::ranges::transform(names, missing.begin(), kinds_of_cell);
    // Random ranks are positive.
    for (auto rank = -static_cast<double>(names.size()); rank < 0; ++rank) {
        std::size_t best = 0;
        for (std::size_t i = 1; i < names.size(); ++i) {
            if (std::pair(missing[i].size(), -ranks[i]) >
                std::pair(missing[best].size(), -ranks[best])) {
                best = i;
            }
        }
        const std::vector<std::string> covered = missing[best];
        if (covered.empty()) {
            break;
        }
        ranks[best] = rank;
        for (std::vector<std::string>& kinds : missing) {
            std::erase_if(kinds, [&](const std::string& kind) {
                return std::ranges::count(covered, kind) > 0;
            });
        }
    }
    return ranks;
}

std::optional<Start> next_cell(const ScheduleState& state) {
    if (state.running.size() >= state.jobs || state.pending.empty()) {
        return std::nullopt;
    }
    const std::vector<double> share = shares(state);
    const bool process_allowed = running_processes(state) < state.process_jobs;
    std::optional<std::size_t> best;
    const auto heavier = [&](std::size_t a, std::size_t b) {
        const PendingCell& one = state.pending[a];
        const PendingCell& other = state.pending[b];
        if (one.tier != other.tier) {
            return one.tier == Tier::processes;
        }
        // Cells that get only their minimum may not all fit, so they start in random order.
        const auto key = [](const PendingCell& cell, double seconds) {
            return std::pair(seconds > least_of(cell) ? -seconds : cell.rank, cell.ordinal);
        };
        return key(one, share[a]) < key(other, share[b]);
    };
    std::size_t simulated = 0;
    for (std::size_t i = 0; i < state.pending.size(); ++i) {
        const PendingCell& cell = state.pending[i];
        const bool process = cell.tier == Tier::processes;
        simulated += process ? 0 : 1;
        if ((process && !process_allowed) || least_of(cell) > state.left_s) {
            continue;
        }
        if (!best || heavier(i, *best)) {
            best = i;
        }
    }
    if (!best) {
        return std::nullopt;
    }
    const PendingCell& cell = state.pending[*best];
    // Nothing comes after the last simulated cell, so it goes on to the end.
    const bool last = cell.tier == Tier::simulation && simulated == 1 && state.pending.size() == 1;
    return Start{cell.ordinal, last ? state.left_s : share[*best]};
}

std::vector<std::uint32_t> out_of_time(const ScheduleState& state) {
    std::vector<std::uint32_t> cells;
    for (const PendingCell& cell : state.pending) {
        if (least_of(cell) > state.left_s) {
            cells.push_back(cell.ordinal);
        }
    }
    return cells;
}

double seconds_to_end(const ScheduleState& state) {
    double longest = 0;
    bool fills = false;
    for (const RunningCell& cell : state.running) {
        longest = std::max(longest, cell.left_s);
    }
    for (const PendingCell& cell : state.pending) {
        fills = fills || cell.tier == Tier::simulation;
    }
    if (fills) {
        return std::max(state.left_s, longest);
    }
    const std::vector<double> share = shares(state);
    const double pending = std::accumulate(share.begin(), share.end(), 0.0);
    return std::max(longest,
                    (running_s(state, false) + pending) / std::max(1U, state.process_jobs));
}

double seconds_until(int until_minute, int begun_second) {
    constexpr int day = 24 * 3600;
    const int seconds = until_minute * 60 - begun_second;
    return seconds > 0 ? seconds : seconds + day;
}

}  // namespace squall::harness::suite
