// What `squall compare` is asked for.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/experiment/make_plan.hpp"

namespace squall::harness::compare::work {

struct CompareOptions {
    std::string base;   ///< A revision.
    std::string patch;  ///< A revision or a file.
    std::string base_command;
    std::string patch_command;
    std::vector<std::string> base_settings;  ///< NAME=VALUE, for a service.
    std::vector<std::string> patch_settings;
    std::string build;  ///< For the shell, in the root of each revision of the user's repository.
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
    bool jobs_given = false;
    bool shrink_budget_given = false;
    std::optional<std::uint64_t> seed;
    std::optional<std::uint64_t> max_pairs = {};
    /// Short runs at a low rate, so that a budget has room for many pairs.
    experiment::PlanOptions plan = {.time_limit_s = 10, .rate = 100};

    /// Whether plans come from the flags, as in `squall run`, instead of from the search.
    [[nodiscard]] bool described() const { return system != "raft-node" || !plan.given.empty(); }

    /// Whether the sides are commands or settings, instead of revisions.
    [[nodiscard]] bool commands() const { return base.empty() && patch.empty(); }

    /// Whether the sides are revisions of Squall's own Raft.
    [[nodiscard]] bool own_revisions() const { return !commands() && system == "raft-node"; }

    [[nodiscard]] bool hosted() const { return system == host_system; }

    /// Whether --bin or a command names the program.
    [[nodiscard]] bool user_program() const { return system == "maelstrom" || hosted(); }

    [[nodiscard]] bool service() const { return system != "raft-node" && !user_program(); }

    [[nodiscard]] bool simulates() const {
        return tier != "process" && (own_revisions() || hosted());
    }

    [[nodiscard]] bool runs_processes() const { return tier != "sim" && !hosted(); }
};

/// What a simulated pair is drawn from.
struct PairName {
    std::string mix;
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

}  // namespace squall::harness::compare::work
