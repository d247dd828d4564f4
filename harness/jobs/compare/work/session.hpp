// What the parts of a running comparison share: what was found so far, where it is kept, and when
// to end.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/compare/comparison.hpp"
#include "harness/jobs/compare/metrics.hpp"
#include "harness/jobs/compare/work/counter_file.hpp"
#include "harness/jobs/request/request.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::compare::work {

/// Every phase draws seeds of its own, so that its pair number n does not depend on how many the
/// phase before it had time for.
enum class ComparePhase : std::uint8_t { general, real };

/// The profile name of pairs whose plans come from flags.
inline constexpr const char* described_profile = "as described";

struct CompareSession {
    using Clock = std::chrono::steady_clock;

    compare::Comparison found;
    std::string directory;
    const std::atomic<int>& stop_requests;
    request::Request measured = {};  ///< Options that a repetition needs for the same plans.
    Clock::time_point begun = Clock::now();
    std::set<std::pair<bool, std::string>> kept;  ///< (the patch's, group) of `found.failures`.
    Clock::time_point shown{};
    std::optional<std::vector<std::string>> fault_classes;  ///< See compare_faults.hpp.

    Duration run_time{};                ///< Of one run of the user's system; zero for raft-node.
    std::string obstacle_to_pass = {};  ///< Why "no difference" would mean too little.
    unsigned clusters_max = 1;          ///< Of real processes, in parallel.
    std::shared_ptr<const compare::ProbeMap> probes = {};  ///< Of the patch; null: not measured.
    std::uint64_t pairs_max = UINT64_MAX;                  ///< In each tier.
    std::vector<std::string> ignored_checks = {};          ///< For the plans that no planner makes.
    triage::Excuse excuse = {};                            ///< May be empty.
    /// Sets the known defects of the symptoms of a run. May be empty.
    std::function<void(std::vector<triage::Symptom>&, const Plan&)> label = {};

    /// The directory, by suspect group, of a run whose plan the base failed in another way. A run
    /// that only the patch failed is better evidence, and replaces it in `order_failures`.
    std::map<std::string, std::string> provisional_runs = {};

    [[nodiscard]] bool over(Clock::time_point until) const {
        return stop_requests > 0 || found.decider.settled() || Clock::now() >= until;
    }

    [[nodiscard]] bool budget_spent() const {
        return std::chrono::duration<double>(Clock::now() - begun).count() >= found.budget_seconds;
    }

    /// None comes twice.
    [[nodiscard]] std::uint64_t seed_of(ComparePhase phase, std::uint64_t number) const {
        constexpr std::uint64_t apart = 1'000'000'000;
        return found.seed + static_cast<std::uint64_t>(phase) * apart + number;
    }

    /// Allows concurrent calls.
    [[nodiscard]] std::vector<FailedGroup> groups_of(const campaign::Trial& trial) const;

    /// Puts the failures that prove something first, and drops the patch's runs of known groups.
    void order_failures();

    /// Tells the decider and the coverage of a pair.
    void add_pair(const compare::PairOutcome& pair, const compare::RunCoverage& coverage);

    void add_metrics(Tier tier, const compare::Measured& base, const compare::Measured& patch);

    /// Where the failure of a side is to be kept; empty: there is one of that kind already.
    [[nodiscard]] std::string keep(const compare::PairOutcome& pair,
                                   const Results& results,
                                   bool patch);

    /// The same for a run that could not be judged; empty: there is one of that side already.
    [[nodiscard]] std::string keep_undecided(bool patch);

    /// On a terminal, a few times a second: how far it is.
    void show_progress(const char* phase);
    static void hide_progress();
};

}  // namespace squall::harness::compare::work
