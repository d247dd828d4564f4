// What `squall compare` is asked for.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/compare/profiles.hpp"
#include "harness/experiment/make_plan.hpp"

namespace squall::harness::compare::work {

struct CompareOptions {
    std::string base;   ///< A revision.
    std::string patch;  ///< A revision or a file.
    std::string base_command;
    std::string patch_command;
    std::string system = "raft-node";
    std::string budget = "10m";
    std::string shrink_budget = "1m";
    std::string tier = "both";
    std::string faults;  ///< Empty: as the plans draw them.
    std::string plan_file;
    std::string pair;  ///< "MIX:SEED", as a comparison names one of its simulated pairs.
    std::string out;
    double alpha = 0.01;
    unsigned jobs = 2;
    std::optional<std::uint64_t> seed;
    /// Short runs at a low rate, so that a budget has room for many pairs.
    experiment::PlanOptions plan = {.time_limit_s = 10, .rate = 100};

    /// Whether plans come from the flags, as in `squall run`, instead of from profiles.
    [[nodiscard]] bool described() const { return system != "raft-node" || !plan.given.empty(); }

    [[nodiscard]] bool commands() const { return !base_command.empty(); }

    [[nodiscard]] bool simulates() const { return tier != "process" && !commands(); }

    [[nodiscard]] bool runs_processes() const { return tier != "sim"; }
};

/// What a simulated pair is drawn from.
struct PairName {
    compare::Mix mix;
    std::uint64_t seed = 0;
};

/// Of `--pair`. Throws UsageError when it names no plans, or no seed.
[[nodiscard]] PairName read_pair(const std::string& text);

/// Throws UsageError on flags that contradict one another.
void check_compare_options(const CompareOptions& options);

/// Returns the options of `squall run` for the base of a described comparison.
[[nodiscard]] experiment::PlanOptions plan_options(const CompareOptions& options);

/// For the line that repeats the comparison.
[[nodiscard]] std::string compare_command_line(const CompareOptions& options, std::uint64_t seed);

/// A command line as a shell splits it: words, quotes, backslashes; nothing else means anything.
/// Throws UsageError naming the flag when a quote is open or there is no word.
[[nodiscard]] std::vector<std::string> split_command(const std::string& flag,
                                                     const std::string& text);

}  // namespace squall::harness::compare::work
