// Coverage over the runs of one plan with many seeds: `sim --seeds`, `run --seeds`, a suite's cell.
// A run that lacks only coverage does not make its sweep unknown if the other runs supply it. Any
// other undecided check does. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/judge/results.hpp"

namespace squall::harness {

/// Whether the run is unknown although every check other than coverage holds.
[[nodiscard]] bool lacks_only_coverage(const Results& results);

struct SweepCoverage {
    std::uint64_t runs = 0;
    std::uint64_t unknown = 0;
    std::uint64_t uncovered = 0;  ///< Unknown runs that lack only coverage.
    std::uint64_t ok_operations = 0;
    std::set<std::string> effective = {};  ///< Fault classes that took effect in some run.

    void add(const Results& results);

    /// Returns why these runs of `plan` are unknown together, or an empty string if they are not.
    /// Every requested class must have taken effect in some run, and the runs must average the
    /// number of successful operations that one run needs.
    [[nodiscard]] std::string gap(const Plan& plan) const;

    /// As above, with an explicit total of successful operations.
    [[nodiscard]] std::string gap(const Plan& plan, std::uint64_t ok_operations_min) const;

    /// A line for the terminal that explains the unknown runs; empty if there are none.
    [[nodiscard]] std::string explanation(const Plan& plan) const;
};

}  // namespace squall::harness
