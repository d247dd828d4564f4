// The one loop of `squall run` and `squall sim` over many runs. Plans come from a planner or the
// guided search, an executor runs them, a CampaignPolicy decides when to stop and what to keep, and
// a RunTally gives the verdict.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/jobs/suite/work/defect_labels.hpp"
#include "harness/run/deadlines.hpp"

namespace squall::harness::campaign {

inline constexpr std::uint64_t unlimited_runs = 1'000'000'000;

struct CampaignOptions {
    std::uint64_t runs = 1;
    std::uint64_t repeat = 0;  ///< If positive, all runs have the same plan.
    std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();
    std::optional<Duration> time = {};  ///< Counts from `begun`.
    unsigned jobs = 0;                  ///< 0: as many clusters as the machine carries.
    bool search = false;
    bool until_failure = false;
    bool keep_going = false;
    bool keep_data = false;
    bool shrink = false;
    std::optional<Duration> shrink_budget = {};
    std::string quarantine = {};
    std::string summary = {};
    std::string out = {};

    /// Whether the runs look for one failure, and the others are not reported.
    [[nodiscard]] bool hunts() const { return search || until_failure; }

    [[nodiscard]] bool single() const {
        return runs == 1 && repeat == 0 && !search && !keep_going && !time && summary.empty();
    }
};

struct Campaign {
    CampaignOptions options;
    const request::Planner& planner;
    std::uint64_t first_seed = 0;
    Executor& executor;
    /// Calls the executor, and shows the run on the terminal. Must allow concurrent calls.
    std::function<Trial(const Plan&, TrialOptions)> execute;
    /// Returns the count of the user's interruptions. Until its first call, they end the process.
    std::function<const std::atomic<int>&()> interruptions;
    std::vector<suite::KnownDefect> known_defects =
        suite::work::known_defects_of(planner.common().library.system, planner.common());

    /// Returns whether a failure may leave the campaign running. A search passes known defects.
    [[nodiscard]] bool outlasts_failures() const {
        return options.keep_going || (options.search && !known_defects.empty());
    }

    /// Returns the trial's symptoms with their known defects.
    [[nodiscard]] std::vector<triage::Symptom> symptoms_of(const Trial& trial) const {
        return suite::work::labelled(trial.symptoms(), known_defects, trial.results().plan);
    }
};

/// Returns the deadlines of a campaign whose first run starts `now`. Simulations get only a last
/// start, because a slow one may be a livelock.
[[nodiscard]] Deadlines campaign_deadlines(const Campaign& campaign, Deadlines::Moment now);

/// Runs, prints and stores the campaign, and returns the exit code. `calibration` is a failed run
/// that measured elections.
[[nodiscard]] int run_campaign(Campaign campaign, std::optional<Trial> calibration = std::nullopt);

}  // namespace squall::harness::campaign
