// The progress line of a sweep over seeds, on both tiers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/verdict/judge/run_tally.hpp"

namespace squall::harness::campaign {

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
    Clock::time_point until = Clock::time_point::max();  ///< The end of --for.
    Clock::time_point begun = Clock::now();
    Clock::time_point shown = begun;

    /// Prints at most four times a second on a terminal, and otherwise twice a minute.
    void show(const RunTally& total, unsigned clusters = 0);

    /// Removes the line from a terminal.
    static void clear();
};

}  // namespace squall::harness::campaign
