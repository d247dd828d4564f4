// What a sweep over seeds came to, as `squall sim --sweep-summary` writes it
// (docs/reference/suites.md): where no run is kept it is all that there is.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "harness/jobs/suite/fault_states.hpp"

namespace squall::harness::suite {

inline constexpr int sweep_version = 1;

struct SweepSummary {
    std::uint64_t first_seed = 0;
    std::uint64_t seeds = 0;  ///< From the first one on; the last one is bad when the verdict is.
    std::uint64_t unknown = 0;
    std::uint64_t hollow = 0;  ///< Of the unknown ones those where only coverage was lacking.
    std::uint64_t ok_operations = 0;
    double simulated_s = 0;
    std::string verdict;
    Coverage covered;
    std::set<std::string> effective;  ///< Fault classes that took effect in some seed.
    /// The main classes that a timed search still lacks.
    std::set<std::string> untried{};
    bool lacks_only_untried = false;  ///< With those classes, the search would be valid.
    /// Of a search: the pairs of features that no run had.
    std::optional<std::vector<std::string>> missing_pairs{};
    std::vector<checker::RuleStatus> rules{};  ///< Written, but not read back.
    std::string note{};                        ///< It qualifies the verdict.
    std::string library{};                     ///< As a host names it. Not read back.
};

[[nodiscard]] std::string to_json(const SweepSummary& summary);

/// Throws Failure with `name: field: problem`.
[[nodiscard]] SweepSummary sweep_from_json(const std::string& text, const std::string& name);

}  // namespace squall::harness::suite
