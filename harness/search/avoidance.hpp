// Steers a search away from the settings and fault classes with which its runs fail to be useful:
// they end in a failure that hides rarer ones, or they miss the patch under test. Nothing is
// excluded entirely, and a search without such runs is unaffected. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::search {

/// Returns the plan's fault classes, the main ones that it lacks, how often it takes snapshots, and
/// its settings as NAME=VALUE.
[[nodiscard]] std::set<std::string> ingredients_of(const Plan& plan);

/// The percentage of plans to skip, by ingredient.
using SkipRates = std::map<std::string, std::uint64_t>;

class Avoidance {
  public:
    void add(const std::set<std::string>& ingredients, bool failed);

    /// Lists the ingredients with which runs fail significantly more often than without.
    [[nodiscard]] SkipRates rates() const;

  private:
    struct Count {
        double runs = 0;
        double failed = 0;
    };

    Count all_;
    std::map<std::string, Count> with_;
};

/// Returns the plan of `seed`, or that of a derived seed if it is skipped.
[[nodiscard]] Plan plan_avoiding(const SkipRates& rates,
                                 std::uint64_t seed,
                                 const std::function<Plan(std::uint64_t)>& plan_of);

}  // namespace squall::harness::search
