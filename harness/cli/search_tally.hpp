// The verdict of many short real runs without a violation. A search fills the machine, so a few
// runs may stall or fail to start; they are set aside and counted. Any other undecided check makes
// the search unknown, and so does a system that hardly serves. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/judge/sweep_coverage.hpp"

namespace squall::harness::cli {

/// Returns whether the run was void or stalled. Either can hide a violation, so a search repeats
/// its plan once.
[[nodiscard]] bool is_set_aside(const Results& results);

/// Returns whether the repeat replaces the run that was set aside. A pass does not replace a void
/// run, because the system may have caused it.
[[nodiscard]] bool repeat_counts(RunVerdict first, RunVerdict repeat);

struct SearchTally {
    /// In the order in which a run is worth keeping as the example of an unknown search.
    enum class Kind : std::uint8_t { valid, void_run, uncovered, stalled, undecided };

    std::vector<std::string> required = {};  ///< Fault classes that must take effect in some run.
    SweepCoverage total = {};                ///< Without the stalled and void runs.
    std::uint64_t invalid = 0;
    std::uint64_t stalled = 0;
    std::uint64_t voids = 0;
    std::string void_reason = {};  ///< Of the first void run.
    std::uint64_t served = 0;      ///< Runs of `total` that served clients in their main phase.
    std::uint64_t ok_wanted =
        UINT64_MAX;  ///< In total: what the smallest plan needs as a single run.
    std::set<std::string> planned = {};  ///< The classes of the planned faults.
    std::uint64_t runs_wanted = 0;  ///< A replay needs all its repeats to rule out a rare failure.
    bool start_failed = false;      ///< In a plan that interrupts a first start.
    Duration elapsed{};

    Kind count(const Results& results);

    [[nodiscard]] std::uint64_t runs() const { return total.runs + stalled + voids; }

    /// Whether so many runs were void that further ones are pointless.
    [[nodiscard]] bool hopeless() const;

    /// Returns why the runs together are not valid, or an empty string.
    [[nodiscard]] std::string gap() const;

    [[nodiscard]] RunVerdict verdict() const;

    /// Returns lines for the terminal, each after a newline.
    [[nodiscard]] std::string explanation() const;
};

}  // namespace squall::harness::cli
