// A guided search over plans. It interleaves swarm plans, short plans, and branches: an earlier
// plan up to a rare state, followed by new faults. Simulations repeat, so a branch is an ordinary
// plan. The sequence of plans depends only on the seed and on the runs, not on the number of
// threads.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "harness/run/node_message.hpp"
#include "harness/run/plan/draws.hpp"
#include "harness/run/record.hpp"
#include "harness/search/avoidance.hpp"
#include "harness/search/features.hpp"
#include "harness/search/states.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::search {

/// `change` is a branch at a point where a patch had an effect.
enum class Method : std::uint8_t { swarm, short_plan, branch, change };

/// Returns "general", "short", "branch" or "change".
[[nodiscard]] const char* to_string(Method method);

struct Proposal {
    Method method = Method::swarm;
    Plan plan;
};

/// The lessons of one run.
struct Observation {
    std::shared_ptr<const Plan> plan;  ///< Null if the run cannot be branched from.
    std::vector<Moment> moments;
    std::vector<Moment> changes;  ///< See `mark_change`.
    bool differs = false;         ///< `changes` begin at a known difference.
    FeatureSet features;
    std::set<std::string> ingredients;
    /// Set by a caller that continues after failures. The search then avoids similar plans.
    bool failed = false;
};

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

struct SearchOptions {
    std::uint64_t seed = 0;
    /// Returns the swarm plan of a seed, with its system and bug. Must allow concurrent calls.
    std::function<Plan(std::uint64_t seed)> swarm;
    /// With `real_time`, `swarm` returns finished short plans, and there are no branches. Runs may
    /// then be told in any order, but no calls may be concurrent.
    Scope scope = {};
    bool branches = true;
};

class Search {
  public:
    /// Plan n depends only on the runs up to n - lag, so that many can run in parallel.
    static constexpr std::uint64_t lag = 64;

    explicit Search(SearchOptions options) : options_(std::move(options)) {}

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
        Method method = Method::branch;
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

    SearchOptions options_;
    Pool rare_;
    Pool changed_;
    bool differs_ = false;  ///< Then `changed_` has only points at differences.
    PairCoverage pairs_;
    std::array<std::optional<Point>, lag> next_{};  ///< By plan number modulo `lag`.
    Avoidance avoidance_;
    std::array<SkipRates, lag> skip_rates_{};  ///< Indexed like `next_`.
    std::uint64_t told_ = 0;
};

}  // namespace squall::harness::search
