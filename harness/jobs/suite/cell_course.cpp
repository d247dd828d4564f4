#include "harness/jobs/suite/cell_course.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/run/deadlines.hpp"
#include "harness/verdict/judge/run_tally.hpp"
#include "history/assert.hpp"
#include "history/random.hpp"

namespace squall::harness::suite {
namespace {

/// A simulated attempt of less is not worth its start.
constexpr double worth_s = 0.5;

std::size_t rank(const std::string& verdict) {
    constexpr std::array<const char*, 5> order = {"", "valid", "unknown", "void", "invalid"};
    const auto* found = std::ranges::find(order, verdict);
    return static_cast<std::size_t>(found - order.begin());
}

std::set<std::string> parts_of(const std::string& joined) {
    std::set<std::string> parts;
    std::istringstream in(joined);
    for (std::string part; std::getline(in, part, '+');) {
        parts.insert(part);
    }
    return parts;
}

/// The store has only the sums of each attempt's runs.
RunTally tally_of(const Cell& cell,
                  const std::vector<store::AttemptRow>& attempts,
                  CampaignPolicy::Standard standard) {
    using enum CampaignPolicy::Standard;
    RunTally tally{.policy = {.standard = standard}};
    tally.require_coverage_of(cell.like);
    for (const store::AttemptRow& attempt : attempts) {
        // An older store does not say why an attempt was unknown.
        const bool undecided = attempt.verdict == "unknown" && standard != majority;
        tally.unknown += std::max<std::uint64_t>(attempt.measured.undecided, undecided ? 1 : 0);
        tally.uncovered += attempt.measured.hollow;
        tally.runs += attempt.seeds;
        tally.served += attempt.verdict == "valid" ? attempt.seeds : 0;
        tally.ok_operations += attempt.ok_operations;
        tally.effective.merge(parts_of(attempt.measured.effective));
    }
    return tally;
}

/// A simulated search may also pool its seeds, as any simulation does.
bool are_valid_together(const Cell& cell, const std::vector<store::AttemptRow>& attempts) {
    using enum CampaignPolicy::Standard;
    const auto meet = [&](CampaignPolicy::Standard standard) {
        return tally_of(cell, attempts, standard).verdict() == RunVerdict::valid;
    };
    return (cell.tier == Tier::simulation && meet(average)) ||
           (cell.search ? meet(majority) : cell.tier == Tier::processes && meet(pooled));
}

/// Returns the main classes that some attempt lacked, and that no other supplied.
std::set<std::string> untried_by_all(const std::vector<store::AttemptRow>& attempts) {
    std::set<std::string> untried;
    std::set<std::string> effective;
    for (const store::AttemptRow& attempt : attempts) {
        untried.merge(parts_of(attempt.measured.untried));
        effective.merge(parts_of(attempt.measured.effective));
    }
    std::erase_if(untried, [&](const std::string& name) { return effective.contains(name); });
    return untried;
}

/// Returns the time in which a simulated retry can make twice as many runs as the one before it,
/// starting with two. A single run of a slow system often lacks coverage. Such a retry pools its
/// runs, and outweighs the earlier retries together.
double doubled_retry_s(const std::vector<store::AttemptRow>& attempts, std::uint32_t completed) {
    SQUALL_ASSERT(!attempts.empty() && completed > 0);
    constexpr double retry_max_s = 120;
    const store::AttemptRow& last = attempts.back();
    const double run_s = static_cast<double>(last.duration_ms) / 1000 /
                         static_cast<double>(std::max<std::uint64_t>(last.seeds, 1));
    return std::min(run_s * std::exp2(completed), retry_max_s);
}

}  // namespace

std::string worse_verdict(const std::string& a, const std::string& b) {
    return rank(a) < rank(b) ? b : a;
}

NextStep next_step(const Cell& cell,
                   const std::vector<store::AttemptRow>& attempts,
                   TimeLeft left,
                   std::uint64_t first_seed,
                   const CourseLimits& limits) {
    const double left_s = left.share_s;
    std::uint64_t seeds = 0;
    std::uint32_t completed = 0;
    bool only_coverage = true;
    std::uint64_t next_seed = first_seed;
    std::uint32_t failures = 0;
    std::uint32_t voids = 0;  // In a row.
    double longest_s = cell.run_s;
    std::string verdict;
    std::string reason;
    std::string note;  // The reason of a valid attempt qualifies its verdict.
    for (const store::AttemptRow& attempt : attempts) {
        const bool is_void = attempt.verdict == "void";
        voids = is_void ? voids + 1 : 0;
        if (is_void && voids <= limits.void_retries) {
            continue;  // It is run again, with the same seed.
        }
        ++completed;
        only_coverage = only_coverage && attempt.measured.undecided == attempt.measured.hollow;
        seeds += attempt.seeds;
        next_seed = attempt.first_seed + std::max<std::uint64_t>(attempt.seeds, 1);
        failures += attempt.verdict == "invalid" ? 1U : 0U;
        if (!cell.sweeps()) {
            longest_s = std::max(longest_s, static_cast<double>(attempt.duration_ms) / 1000);
        }
        note = note.empty() && attempt.verdict == "valid" ? attempt.reason : note;
        if (worse_verdict(verdict, attempt.verdict) != verdict) {
            verdict = attempt.verdict;
            reason = attempt.reason;
        }
    }
    if (voids > 0 && voids <= limits.void_retries) {
        return Again{next_seed,
                     std::max(left_s, cell.sweeps() ? 1.0 : 0.0),
                     cell.seeds_max == 0 ? 0 : cell.seeds_max - seeds};
    }
    const bool first = verdict.empty();
    const bool enough = (cell.seeds_max != 0 && seeds >= cell.seeds_max) || voids > 0 ||
                        failures >= limits.failures_max;
    const bool fits =
        left_s >= (cell.tier == Tier::processes ? std::max(longest_s, cell.attempt_s()) : worth_s);
    if (first || (!enough && fits)) {
        return Again{next_seed, left_s, cell.seeds_max == 0 ? 0 : cell.seeds_max - seeds};
    }
    // As with --seeds, a cell that has run all the plans that it asked for needs no more.
    const bool complete = cell.seeds_max != 0 && seeds >= cell.seeds_max;
    const auto untried = complete ? std::set<std::string>() : untried_by_all(attempts);
    if (verdict == "valid" || (verdict == "unknown" && are_valid_together(cell, attempts))) {
        if (untried.empty()) {
            return store::CellEnd{store::CellState::done, "valid", note};
        }
        verdict = "unknown";
        reason = fmt::format(
            "coverage: the time ran out before any {} took effect; raise the budget or "
            "coverage_retries",
            fmt::join(untried, " or "));
    }
    // A share may hold only one run, in which a fault can miss by chance. Further seeds can supply
    // coverage, but cannot decide a seed that is unknown for another reason.
    const double retry_s = std::max(longest_s, 1.0);
    // A slow system finishes one plan per attempt, so the retry aims at the missing classes. A
    // simulated one takes seconds, and may exceed the budget, or the last such cell would be
    // unknown.
    if (verdict == "unknown" && only_coverage && !enough && completed <= limits.coverage_retries &&
        (left.budget_s >= retry_s || (!untried.empty() && cell.tier == Tier::simulation))) {
        const double doubled_s =
            cell.tier == Tier::simulation ? doubled_retry_s(attempts, completed) : 0;
        return Again{next_seed,
                     std::max(retry_s, std::min(doubled_s, left.budget_s)),
                     cell.seeds_max == 0 ? 0 : cell.seeds_max - seeds,
                     fmt::format("{}", fmt::join(untried, ","))};
    }
    if (failures > 1) {
        reason += fmt::format(" (and {} more)", failures - 1);
    }
    return store::CellEnd{store::CellState::done, verdict, reason};
}

double real_search_s(const Cell& cell, double share_s, double cell_timeout_s) {
    const double overtime_s = history::to_seconds(Deadlines::overtime);
    // A second overtime is left for judging and storing the last runs.
    const double needed_s = cell_timeout_s > 0
                                ? std::min(cell.attempt_s(), cell_timeout_s - overtime_s)
                                : cell.attempt_s();
    return std::max(std::max(share_s, needed_s) - overtime_s, 1.0);
}

std::uint64_t first_seed_of(std::uint64_t suite_seed, const std::string& cell) {
    constexpr std::uint64_t below = std::uint64_t{1} << 31U;
    return history::Stream(suite_seed, "cell").below(below, history::stream_hash(cell), 0);
}

}  // namespace squall::harness::suite
