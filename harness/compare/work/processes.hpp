// Pairs of runs on real processes: the same plan, one side after the other, judged here.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "harness/compare/work/confirm.hpp"
#include "harness/compare/work/session.hpp"

namespace squall::harness::compare::work {

class RealPairs {
  public:
    using PlanOf = std::function<Plan(const compare::Mix& mix, std::uint64_t seed)>;

    RealPairs(CompareSession& session, SideExecutors sides, PlanOf plan_of);

    /// As SimulatedPairs::go, by one thread. Under a reaper only.
    void go(CompareSession::Clock::time_point until,
            const std::function<compare::Mix(std::uint64_t number)>& mix_of);

    /// This plan only.
    void go_once(const Plan& plan);

  private:
    void pair(const std::string& profile, std::uint64_t seed, const Plan& plan);
    void keep(const compare::PairOutcome& outcome, campaign::Trial& trial, bool patch);

    CompareSession& session_;
    SideExecutors sides_;
    PlanOf plan_of_;
    std::uint64_t judged_ = 0;  ///< Pairs.
};

}  // namespace squall::harness::compare::work
