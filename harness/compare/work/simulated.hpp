// Pairs of simulations: the same plan to the simulators of both builds, judged and decided here.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>

#include "harness/compare/turns.hpp"
#include "harness/compare/work/judged.hpp"
#include "harness/compare/work/session.hpp"
#include "harness/compare/work/sides.hpp"

namespace squall::harness::compare::work {

class SimulatedPairs {
  public:
    /// `sides` must outlive it. `lanes`: pairs that are simulated side by side. `described` returns
    /// the plan of a seed; if it is empty, plans are drawn from profiles.
    SimulatedPairs(CompareSession& session,
                   const ComparedSides& sides,
                   unsigned lanes,
                   std::function<Plan(std::uint64_t)> described);

    /// Pairs until that time, a conviction, or a signal; at least one pair. A second call goes on
    /// where the first one ended. Throws Failure when one of the programs is no simulator.
    void go(CompareSession::Clock::time_point until);

    /// This plan only.
    void go_once(const Plan& plan);

  private:
    [[nodiscard]] std::pair<compare::PairOutcome, Plan> pair_of(std::uint64_t number);
    [[nodiscard]] std::shared_ptr<campaign::Executor> start(bool patch) const;
    void note_unrepeatable(const Results& results, bool patch);
    void take(JudgedPair& pair);

    CompareSession& session_;
    const ComparedSides& sides_;
    unsigned lanes_;
    std::function<Plan(std::uint64_t)> described_;
    std::mutex mutex_;  ///< Of what follows: lanes ask for their plans by themselves.
    compare::Turns turns_;
    std::uint64_t taken_ = 0;
};

}  // namespace squall::harness::compare::work
