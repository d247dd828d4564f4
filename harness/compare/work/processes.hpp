// Runs on real processes, judged here. In a pair, one side runs the plan after the other.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "harness/compare/work/confirm.hpp"
#include "harness/compare/work/session.hpp"
#include "harness/compare/work/suspicion.hpp"

namespace squall::harness::compare::work {

struct RealPacing {
    unsigned clusters_max = 1;  ///< In parallel, as far as the CPUs allow.
    /// Until some run has failed, the base runs only one in so many plans, and those that the patch
    /// does not pass.
    std::uint64_t base_every = 1;
    /// A run starts only if so much time is left. Zero: runs may end after the budget.
    Duration run_time{};
};

class RealPairs {
  public:
    using PlanOf = std::function<Plan(const std::string& mix, std::uint64_t seed)>;

    RealPairs(CompareSession& session, SideExecutors sides, PlanOf plan_of, RealPacing pacing = {});

    /// As SimulatedPairs::go. The executors must have been prepared. Under a reaper only.
    void go(CompareSession::Clock::time_point until,
            const std::function<std::string(std::uint64_t number)>& mix_of);

    /// This plan only.
    void go_once(const Plan& plan);

  private:
    struct Runs;

    [[nodiscard]] std::shared_ptr<Runs> run(const std::string& profile,
                                            Plan plan,
                                            bool paired,
                                            const std::atomic<int>& stop_requests);
    void take(Runs& runs);
    void examine(const Runs& runs, const Results& base, const Results& patch);
    void close_suspicion();

    /// Returns the suspect plan for every second job, and otherwise a new one.
    [[nodiscard]] Plan plan_for(const std::string& mix, std::uint64_t number);
    void keep(const compare::PairOutcome& outcome, campaign::Trial& trial, bool patch);

    CompareSession& session_;
    SideExecutors sides_;
    PlanOf plan_of_;
    RealPacing pacing_;
    std::atomic<bool> failure_seen_ = false;
    std::atomic<std::uint64_t> pairs_ = 0;
    std::optional<Suspicion> suspicion_;
    std::mutex mutex_;  ///< Guards the next member, which jobs read.
    std::optional<Plan> suspect_plan_;
    std::uint64_t judged_ = 0;  ///< Plans.
};

}  // namespace squall::harness::compare::work
