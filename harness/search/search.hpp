// A guided search over plans. It interleaves several families of new plans, and branches: an
// earlier plan up to a rare state, followed by new faults. Simulations repeat, so a branch is an
// ordinary plan. The sequence of plans depends only on the seed and on the runs, not on the number
// of threads.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "harness/run/node_message.hpp"
#include "harness/run/plan/draws.hpp"
#include "harness/run/record.hpp"
#include "harness/search/avoidance.hpp"
#include "harness/search/escalation.hpp"
#include "harness/search/families.hpp"
#include "harness/search/features.hpp"
#include "harness/search/states.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::search {

struct Proposal {
    Method method = Method::swarm;
    Plan plan;
};

/// The lessons of one run.
struct Observation {
    Method method = Method::short_plan;
    double cost = 1;  ///< Proportional to the run's CPU time, but the same on every machine.
    std::vector<std::uint64_t> states;  ///< All abstract states, also those unfit for a branch.
    /// Identifies each block of the tested code that ran, if its build counts them.
    std::vector<std::uint64_t> code;
    std::shared_ptr<const Plan> plan;  ///< Null if the run cannot be branched from.
    std::vector<Moment> moments;
    std::vector<Moment> changes;  ///< See `mark_change`.
    bool differs = false;         ///< `changes` begin at a known difference.
    /// Whether a patch had an effect, and whether its code ran. Empty: that is not known.
    std::optional<bool> had_effect;
    std::optional<bool> reached_change;
    std::optional<Precursor> precursor;
    FeatureSet features;
    std::set<std::string> ingredients;
    /// Set by a caller that continues after failures. The search then avoids similar plans.
    bool failed = false;
};

/// Returns the time from which the moments and the faults of a run count.
[[nodiscard]] Time main_phase_start(const RunRecord& record);

/// `traces` must be in the order of their times.
[[nodiscard]] Observation observe(Method method,
                                  const RunRecord& record,
                                  const Results& results,
                                  std::span<const checker::TraceRecord> traces,
                                  std::span<const NodeMessage> messages = {});

/// Records that a patch had an effect in the run: first at this trace record, or at an unknown time
/// if it is null.
void mark_change(const RunRecord& record, const checker::TraceRecord* first, Observation& seen);

/// Returns `parent` up to the moment, followed by new faults.
[[nodiscard]] Plan branch(const Plan& parent,
                          const Moment& moment,
                          const Scope& scope,
                          Draws& draws);

/// Returns the plan of `start` with further faults shortly before and after its moment.
[[nodiscard]] Plan escalate(const Escalations::Start& start, const Scope& scope, Draws& draws);

struct SearchOptions {
    std::uint64_t seed = 0;
    /// Returns the swarm plan of a seed, with its system and bug. Must allow concurrent calls.
    std::function<Plan(std::uint64_t seed)> swarm;
    /// With `real_time`, `swarm` returns finished short plans. Without branches, runs may
    /// then be told in any order, but no calls may be concurrent.
    Scope scope = {};
    bool branches = true;
    bool probes = false;  ///< Some plans are those of promise_probes.hpp.
};

class Search {
  public:
    /// Plan n depends only on the runs up to n - lag, so that many can run in parallel.
    static constexpr std::uint64_t lag = 64;

    explicit Search(SearchOptions options);

    /// Run `number - lag` must have been told, and run `number` must not. Under that condition,
    /// calls may be concurrent with each other and with `tell`.
    [[nodiscard]] Proposal propose(std::uint64_t number) const;

    /// Call it for every run, in order.
    void tell(const Observation& seen);

    /// Returns one line about the states and the pairs of features so far.
    [[nodiscard]] std::string summary() const;

    [[nodiscard]] const PairCoverage& pairs() const { return pairs_; }

    [[nodiscard]] FeatureSet possible() const;

  private:
    struct Point {
        std::shared_ptr<const Plan> plan;
        Moment moment;
    };

    /// Keeps one point for each state, and prefers the states that are rare and early.
    class Pool {
      public:
        void add(const std::shared_ptr<const Plan>& plan,
                 std::span<const Moment> moments,
                 Draws& draws);
        [[nodiscard]] std::optional<Point> choose(Draws& draws);

        [[nodiscard]] std::size_t size() const { return entries_.size(); }

      private:
        struct Entry {
            Point point;
            double cost = 1;
            std::uint64_t runs = 0;
            std::uint64_t chosen = 0;
            std::uint64_t last_run = 0;
        };

        std::vector<Entry> entries_;
        std::map<std::uint64_t, std::size_t> by_state_;
        std::uint64_t runs_ = 0;
    };

    /// What `tell` has decided for a plan.
    struct Turn {
        Method method = Method::short_plan;
        std::optional<Point> point;  ///< Of a branch.
        std::optional<Escalations::Start> escalated;
        SkipRates skip_rates;
    };

    /// Returns the number of states and blocks that no earlier run has reached. Adds a moment of
    /// the run to `rare_code` for each block that few runs have.
    std::uint64_t count_new(const Observation& seen, Draws& draws, std::vector<Moment>& rare_code);
    [[nodiscard]] SkipRates skip_rates() const;
    [[nodiscard]] Turn choose_turn(Draws& draws);
    [[nodiscard]] std::uint64_t seed_of(std::uint64_t number) const;

    SearchOptions options_;
    Portfolio portfolio_;
    std::unordered_map<std::uint64_t, std::uint32_t> runs_by_mark_;  ///< By state or block.
    Pool rare_;
    Pool changed_;
    Escalations escalations_;
    bool differs_ = false;  ///< Then `changed_` has only points at differences.
    PairCoverage pairs_;
    std::array<Turn, lag> turns_{};  ///< By plan number modulo `lag`.
    Avoidance failures_;
    Avoidance without_effect_;
    Avoidance not_reaching_;
    std::uint64_t told_ = 0;
    std::uint64_t code_marks_ = 0;  ///< The keys of `runs_by_mark_` that are blocks.
};

}  // namespace squall::harness::search
