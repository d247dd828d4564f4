// Coverage over the runs of one plan with many seeds: `sim --seeds`, `run --seeds`, a suite's cell.
// A run that lacks only coverage does not make its sweep unknown if the other runs supply it. The
// same holds for trace events of another Raft, which may hide its no-ops. Any other undecided check
// does. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness {

/// Whether the run is unknown although every check other than coverage holds.
[[nodiscard]] bool lacks_only_coverage(const Results& results);

struct SweepCoverage {
    std::uint64_t runs = 0;
    std::uint64_t unknown = 0;
    std::uint64_t uncovered = 0;  ///< Unknown runs that lack only coverage.
    std::uint64_t ok_operations = 0;
    std::set<std::string> effective = {};           ///< Fault classes that took effect in some run.
    std::set<std::string> ignored_violations = {};  ///< Ignored checks that some run violated.

    std::uint64_t untraced = 0;  ///< Other unknown runs that lack only trace events and coverage.
    std::uint64_t untraced_only = 0;              ///< Those of them that have coverage.
    std::map<std::string, bool> traced = {};      ///< By trace check: whether some run decided it.
    std::vector<checker::RuleStatus> rules = {};  ///< A rule counts if some run checked it.
    std::map<std::string, std::uint64_t> deviations = {};  ///< The number of runs with each.

    void add(const Results& results);

    /// Returns the number of unknown runs that lack at most coverage, given the other runs' traces.
    [[nodiscard]] std::uint64_t hollow() const;

    /// Returns why these runs of `plan` are unknown together, or an empty string if they are not.
    /// Every requested class must have taken effect in some run, and the runs must average the
    /// number of successful operations that one run needs.
    [[nodiscard]] std::string gap(const Plan& plan) const;

    /// As above, with an explicit total of successful operations.
    [[nodiscard]] std::string gap(const Plan& plan, std::uint64_t ok_operations_min) const;

    /// Returns lines for the terminal on unknown runs, rules and deviations, each after a newline.
    [[nodiscard]] std::string explanation(const Plan& plan) const;

    /// Returns only the lines on rules and deviations.
    [[nodiscard]] std::string rule_lines() const;
};

}  // namespace squall::harness
