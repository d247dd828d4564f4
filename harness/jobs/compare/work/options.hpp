// What `squall compare` is asked for.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/request/planner.hpp"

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
    std::string definition = {};  ///< The file of a service; from `with_system`.
    /// The shipped host that is built against each revision of its library; from `with_system`.
    std::string library_host = {};
    /// The library of a shipped host that both sides run with other settings; from `with_system`.
    Library library = {};
    std::string repository = ".";  ///< A directory of the checkout that has the revisions.
    std::vector<std::string> allowed_losses = {};  ///< Names of capabilities.
    std::string budget = "10m";
    std::string shrink_budget = "1m";
    std::string tier = "both";
    std::string faults;  ///< Empty: as the plans draw them.
    std::string plan_file;
    std::string pair;  ///< "MIX:SEED", as a comparison names one of its simulated pairs.
    std::string out;
    std::string quarantine;
    double alpha = 0.01;
    unsigned jobs = 2;
    bool jobs_given = false;
    bool shrink_budget_given = false;
    std::optional<std::uint64_t> seed;
    std::optional<std::uint64_t> max_pairs = {};
    request::Request plan;                                       ///< The other options of a run.
    const systems::System* kind = systems::find_system(system);  ///< From `with_system`.

    [[nodiscard]] bool has(Ability ability) const { return kind->abilities().has(ability); }

    /// Whether plans come from the flags, as in `squall run`, instead of from the search.
    [[nodiscard]] bool described() const {
        return !has(Ability::own_raft) || plan.values.size() > plan.list("ignore-check").size();
    }

    /// Whether the sides are commands or settings, instead of revisions.
    [[nodiscard]] bool commands() const { return base.empty() && patch.empty(); }

    /// Commands of Squall's own Raft contain no simulator, but a user's program may be one.
    [[nodiscard]] bool simulates() const {
        return emulates() || (tier != "process" && has(Ability::simulation) &&
                              (!commands() || has(Ability::program)));
    }

    /// Whether a user's program or service runs unchanged in the simulator.
    [[nodiscard]] bool emulates() const { return tier == "sim" && has(Ability::emulation); }

    [[nodiscard]] bool runs_processes() const { return tier != "sim" && has(Ability::processes); }
};

/// What a simulated pair is drawn from.
struct PairName {
    std::string mix;
    std::uint64_t seed = 0;
};

/// Of `--pair`. Throws UsageError when it names no plans, or no seed.
[[nodiscard]] PairName read_pair(const std::string& text);

/// Returns the options with the system that they imply. Throws UsageError.
[[nodiscard]] CompareOptions with_system(CompareOptions options);

/// Throws UsageError on flags that contradict one another.
void check_compare_options(const CompareOptions& options);

/// Returns the options of `squall run` for the base of a described comparison.
[[nodiscard]] request::Request plan_options(const CompareOptions& options);

/// For the line that repeats the comparison.
[[nodiscard]] std::string compare_command_line(const CompareOptions& options, std::uint64_t seed);

}  // namespace squall::harness::compare::work
