// Drives a Shrinker where runs are deterministic, so that one run decides each candidate. Pure: the
// caller runs the plans and reads the clock.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "harness/search/shrink/race.hpp"
#include "harness/search/shrink/shrinker.hpp"

namespace squall::harness::shrink {

struct SessionOptions {
    /// Returns whether the plan fails like the original run.
    std::function<bool(const Plan&)> run;
    /// Called before each run with the smallest failing plan so far. True ends the search.
    std::function<bool(const Plan&)> stop = [](const Plan&) { return false; };
    ShrinkerOptions shrinker = {.redraws = 6};
    /// If set, it replaces `run` for the last run, which confirms the result.
    std::function<bool(const Plan&)> confirm = {};
};

struct Shrunk {
    Plan plan;
    Rate base;             ///< Repetitions of the original run.
    Rate confirmed;        ///< Fresh runs of `plan`.
    bool complete = true;  ///< No candidate was left.
    std::uint64_t attempts = 0;
    std::uint64_t runs = 0;
    /// The number of operations in the failing run of a plan that does not list them.
    std::optional<std::size_t> operations = {};
    bool same_runs = false;  ///< `base` counts the runs of `confirmed`, and no others.

    [[nodiscard]] bool reproduced() const { return base.failed > 0 || confirmed.failed > 0; }
};

[[nodiscard]] Shrunk shrink(const ObservedRun& run, const SessionOptions& options);

}  // namespace squall::harness::shrink
