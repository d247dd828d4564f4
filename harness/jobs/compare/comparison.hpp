// Everything that a comparison found, as one value: what the reports are made from.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/compare/changes.hpp"
#include "harness/jobs/compare/coverage.hpp"
#include "harness/jobs/compare/decider.hpp"
#include "harness/jobs/compare/metrics.hpp"
#include "harness/jobs/compare/paired_difference.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare {

inline constexpr int comparison_version = 1;

struct Side {
    std::string name;    ///< As the user named it: a revision, a file, a command.
    std::string commit;  ///< What the revision means; empty for others.
    std::string tree;    ///< Of what was built; empty for commands.
};

/// How often a shrunk plan fails, measured: on the patch, and on the base.
struct Reproduced {
    std::uint64_t failed = 0;
    std::uint64_t runs = 0;
    std::uint64_t base_failed = 0;
    std::uint64_t base_runs = 0;
};

/// A failure that was kept.
struct KeptFailure {
    std::string check;
    Tier tier = Tier::simulation;
    std::string profile;
    std::uint64_t seed = 0;
    bool patch = true;  ///< Whose it is; else the base's.
    std::string reason;
    bool simulator_died = false;           ///< It left no run that could be taken apart.
    std::vector<std::string> details;      ///< The counterexample, in words.
    std::string directory;                 ///< Of the run, within the comparison's own.
    std::string shrunk;                    ///< What is left of it, in words; empty: not shrunk.
    std::string base_on_shrunk;            ///< What the base does with that; empty: not asked.
    std::string not_shrunk;                ///< Why not, in words; empty: it was, or was not tried.
    std::optional<Reproduced> reproduced;  ///< Of what is left; nothing: it was not shrunk.
    std::string replay;                    ///< The command.
    std::string cause;                     ///< What went wrong, in one line; empty: nobody looked.
    std::vector<std::string> story;        ///< What led to it, a sentence each, in order.
    /// The command that needs no file of this comparison; empty: there is none.
    std::string again;
    std::string rule{};   ///< Empty if the check names none.
    std::string group{};  ///< Empty if its check alone identifies it.
};

struct MetricDifference {
    Tier tier = Tier::simulation;
    Metric metric;
    PairedDifference difference;
};

struct Comparison {
    std::string version;
    std::string command;  ///< That repeats it.
    Side base;
    Side patch;
    std::uint64_t seed = 0;
    std::vector<ChangedFile> changes;    ///< In raft/.
    std::vector<std::string> not_taken;  ///< Files that the patch changes elsewhere.
    std::vector<std::string> remarks;    ///< What a reader must know, a sentence each.
    std::vector<std::string> targets;    ///< How plans were chosen, a sentence each.
    /// Of the search: the pairs of features that no run had.
    std::vector<std::string> missing_pairs;
    Decision decision;
    Decider decider;
    Coverage coverage;
    std::string compiler_output;  ///< Of the side that does not build.
    std::vector<KeptFailure> failures;
    std::vector<MetricDifference> metrics;
    double alpha_of_interval = 0.05;  ///< Of each interval.
    double build_seconds = 0;
    double compare_seconds = 0;
    double budget_seconds = 0;
    bool interrupted = false;
};

/// What a terminal shows.
[[nodiscard]] std::string to_text(const Comparison& comparison, const std::string& directory);

/// For a pull request.
[[nodiscard]] std::string to_markdown(const Comparison& comparison);

/// docs/reference/compare.md is its reference.
[[nodiscard]] std::string to_json(const Comparison& comparison);

[[nodiscard]] std::string to_junit(const Comparison& comparison);

}  // namespace squall::harness::compare
