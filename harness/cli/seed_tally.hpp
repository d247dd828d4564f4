// What runs of one seed after the other came to: which of them ends the row, and what is said of
// them all. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/judge/sweep_coverage.hpp"

namespace squall::harness::cli {

struct SeedTally {
    enum class Next : std::uint8_t { go_on, end };

    std::uint64_t first = 0;
    std::uint64_t wanted = 0;
    std::uint64_t begun = 0;
    Plan plan = {};  ///< Of the last run that counted.
    SweepCoverage total = {};
    std::uint64_t interrupted = 0;  ///< Cut short without a finding: tells nothing of its seed.
    Duration elapsed{};

    /// `code`: the exit code of a run of its own; `stopped`: somebody had it end. A run that is
    /// invalid or void ends the row, unless it is void for having been stopped.
    Next count(const Results& results, int code, bool stopped);

    /// "VALID: 12 seeds from 7, ...".
    [[nodiscard]] std::string summary() const;

    /// 0 valid, 2 unknown.
    [[nodiscard]] int exit_code() const;
};

}  // namespace squall::harness::cli
