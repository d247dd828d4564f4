// Pairs of simulations: the same plan to the simulators of both builds, judged and decided here.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/jobs/compare/work/judged.hpp"
#include "harness/jobs/compare/work/losses.hpp"
#include "harness/jobs/compare/work/session.hpp"
#include "harness/jobs/compare/work/sides.hpp"
#include "harness/search/search.hpp"

namespace squall::harness::compare::work {

class SimulatedPairs {
  public:
    /// `sides` must outlive it. `lanes`: pairs that are simulated side by side. `described` returns
    /// the plan of a seed; if it is empty, or gives swarm plans, a search chooses the plans.
    SimulatedPairs(CompareSession& session,
                   const ComparedSides& sides,
                   unsigned lanes,
                   std::function<Plan(std::uint64_t)> described);

    /// Pairs until that time, a conviction, or a signal; at least one pair. A second call goes on
    /// where the first one ended. Throws Failure when one of the programs is no simulator.
    void go(CompareSession::Clock::time_point until);

    /// This plan only.
    void go_once(const Plan& plan);

    /// Returns the limits of the base's simulator. Throws Failure if it is none.
    [[nodiscard]] search::Scope scope() const;

    /// Adds the search's states and missing pairs of features to the session's findings.
    void describe_search() const;

    /// `go` calls it for each plan in which the patch had an effect.
    std::function<void(const Plan&)> on_difference = [](const Plan&) {};

  private:
    struct Tried {
        JudgedPair pair;
        search::Observation seen;
    };

    void begin_search();
    [[nodiscard]] Tried try_pair(campaign::Executor& base,
                                 campaign::Executor& patch,
                                 std::uint64_t number) const;
    [[nodiscard]] std::shared_ptr<campaign::Executor> start(bool patch) const;
    void note_obstacles(const Results& results, bool patch);
    [[nodiscard]] JudgedPair run_pair(campaign::Executor& base,
                                      campaign::Executor& patch,
                                      PairOutcome outcome,
                                      Plan plan) const;
    void take(JudgedPair& pair);
    void keep(JudgedPair& pair, bool patch);
    /// Runs the plan with fresh seeds on both sides, while the tally wants that for the group.
    void vary(const Plan& plan, const std::string& group);
    /// Repeats the part of the plan in which the sides differ, if the budget for that allows it.
    void look_for_setback(const JudgedPair& pair);
    void try_setbacks(const Plan& plan, std::uint64_t patience);

    CompareSession& session_;
    const ComparedSides& sides_;
    unsigned lanes_;
    std::function<Plan(std::uint64_t)> described_;
    std::optional<search::Search> search_;
    LossWatch losses_;
    std::uint64_t taken_ = 0;
    std::uint64_t variations_ = 0;
    std::uint64_t differing_ = 0;  ///< Of the pairs that were taken.
    std::uint64_t focused_ = 0;    ///< Further pairs, which looked for setbacks.
    mutable std::atomic<std::int64_t> identical_lead_ = 0;  ///< Over the pairs that differ.
    bool replaying_ = false;
};

}  // namespace squall::harness::compare::work
