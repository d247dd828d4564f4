// Runs on real processes, judged here. In a pair, one side runs the plan after the other.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/jobs/compare/work/confirm.hpp"
#include "harness/jobs/compare/work/losses.hpp"
#include "harness/jobs/compare/work/session.hpp"
#include "harness/jobs/compare/work/suspicion.hpp"
#include "harness/verdict/judge/run_tally.hpp"

namespace squall::harness::compare::work {

struct RealPacing {
    unsigned clusters_max = 1;  ///< In parallel, as far as the CPUs allow.
    /// Until some run has failed, the base runs only one in so many plans, and those that the patch
    /// does not pass.
    std::uint64_t base_every = 1;
    /// A run starts only if so much time is left. Zero: runs may end after the budget.
    Duration run_time{};
    /// Further pairs after the budget, for a safety violation that has not recurred yet.
    std::uint64_t overtime_pairs = 0;
};

class RealPairs {
  public:
    using MixOf = std::function<std::string(std::uint64_t number)>;
    using PlanOf = std::function<Plan(const std::string& mix, std::uint64_t seed)>;

    RealPairs(CompareSession& session, SideExecutors sides, PlanOf plan_of, RealPacing pacing = {});

    /// As SimulatedPairs::go. The executors must have been prepared. Under a reaper only.
    /// `mix_of` may read the session.
    void go(CompareSession::Clock::time_point until, const MixOf& mix_of);

    /// This plan only.
    void go_once(const Plan& plan);

    /// Returns why the patch's runs together tested too little, or nothing. A short plan requires
    /// no coverage of its own. Some fault must have taken effect, and each class that the user
    /// `named`.
    [[nodiscard]] std::string coverage_gap(const std::vector<std::string>& classes,
                                           const std::vector<std::string>& named) const;

  private:
    struct Runs;

    struct Suspect {
        std::string check;
        std::string profile;
        Plan plan;
    };

    /// With an empty `mix_of`, every job repeats a suspect plan.
    void run_jobs(std::uint64_t count,
                  CompareSession::Clock::time_point until,
                  const MixOf& mix_of);
    [[nodiscard]] std::shared_ptr<Runs> choose(std::uint64_t number, const MixOf& mix_of);
    void run(Runs& runs, bool paired, const std::atomic<int>& stop_requests);
    void take(Runs& runs);
    void examine(const Runs& runs, const Results& base, const Results& patch);
    void close_suspicions(bool all);
    [[nodiscard]] bool awaits_repeat() const;
    void keep(const compare::PairOutcome& outcome, campaign::Trial& trial, bool patch);

    CompareSession& session_;
    SideExecutors sides_;
    PlanOf plan_of_;
    RealPacing pacing_;
    std::atomic<bool> failure_seen_ = false;
    std::atomic<bool> base_stores_data_ = false;
    std::atomic<std::uint64_t> pairs_ = 0;
    std::mutex mutex_;  ///< Guards the session's findings and the members below against jobs.
    LossWatch losses_;
    std::vector<Suspicion> suspicions_;
    /// One entry for each failure under suspicion, so that plans that fail often are repeated more.
    std::vector<Suspect> suspects_;
    std::uint64_t repeats_ = 0;
    RunTally covered_;
    std::uint64_t judged_ = 0;  ///< Plans.
};

}  // namespace squall::harness::compare::work
