// The progress line and the summary file of a sweep over seeds, on both tiers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/jobs/suite/sweep_summary.hpp"
#include "harness/verdict/judge/sweep_coverage.hpp"

namespace squall::harness::cli {

struct SweepProgress {
    std::uint64_t done = 0;
    std::uint64_t seeds = 0;  ///< Asked for.
    std::uint64_t unknown = 0;
    double seconds = 0;
    std::optional<double> seconds_left = {};  ///< When time ends the sweep, not the seeds.
    unsigned clusters = 0;  ///< Real clusters that are running; shown instead of the speed.
};

/// "1200 of 5000 seeds, 96 a second, 0:40 left; 3 unknown".
[[nodiscard]] std::string sweep_progress(const SweepProgress& progress);

struct SweepMeter {
    using Clock = std::chrono::steady_clock;

    std::uint64_t seeds = 0;                             ///< Asked for.
    Clock::time_point until = Clock::time_point::max();  ///< No seed starts later.
    Clock::time_point begun = Clock::now();
    Clock::time_point shown = begun;

    /// Prints at most four times a second on a terminal, and otherwise twice a minute.
    void show(const SweepCoverage& total, unsigned clusters = 0);

    /// Removes the line from a terminal.
    static void clear();
};

[[nodiscard]] suite::SweepSummary summary_of(const SweepCoverage& total,
                                             std::uint64_t first_seed,
                                             Duration elapsed,
                                             RunVerdict verdict);

/// Does nothing for an empty path. Reports an error and returns false, because the sweep's failure
/// must still be stored.
[[nodiscard]] bool write_sweep_summary(const std::string& path, const suite::SweepSummary& summary);

}  // namespace squall::harness::cli
