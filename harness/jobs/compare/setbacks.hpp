// Regressions of liveness that break no bound: a patch deposes leaders, or recovers much later. One
// pair proves nothing, because any change of timing makes some runs better and others worse. So a
// plan in which the sides differ is cut down to the faults around that difference, and repeated
// with new seeds. A few pairs select a measure, and further ones test it. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/jobs/compare/metrics.hpp"
#include "harness/jobs/compare/sequential_test.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::compare {

struct Setback {
    std::string_view name;    ///< For --allow-loss. It takes the place of a check's name.
    std::string_view metric;  ///< In which more is worse.
    /// By how many election timeouts a side must be slower. A change of policy costs less than
    /// that.
    int timeouts = 0;
    std::string_view words;  ///< What the worse side does.
};

inline constexpr std::array<Setback, 3> setbacks{{
    {"stable-leaders", "changes of leader", 0, "changes its leader more often"},
    {"prompt-recovery", "time to recover", 3, "recovers three election timeouts later"},
    {"prompt-catch-up",
     "time to catch up",
     3,
     "has a node that lags three election timeouts longer"},
}};

/// Returns null if no setback has this name.
[[nodiscard]] const Setback* find_setback(std::string_view name);

/// Returns 1 if the patch is worse, -1 if the base is, and otherwise 0. A patch that serves more by
/// changing its leader has only failed over sooner, which counts in its favour.
[[nodiscard]] int worse_side(const Setback& setback,
                             const Plan& plan,
                             const Measured& base,
                             const Measured& patch);

/// Returns the plan with only the last `kept` faults that begin by the time of the difference. It
/// ends soon after them.
[[nodiscard]] Plan focused_plan(Plan plan, Time difference, std::size_t kept);

/// Returns the plan with all faults and the gaps between them three times as long, and as many
/// requests. A longer outage leaves more to recover from.
[[nodiscard]] Plan stretched(Plan plan);

/// Decides about one focused plan.
class SetbackTrial {
  public:
    /// `patience` is the number of pairs in which a setback must first appear. `alpha` is the error
    /// rate of the test, if one begins.
    SetbackTrial(std::uint64_t patience, double alpha) : patience_(patience), alpha_(alpha) {}

    /// Takes the results of `worse_side` for a pair with a new seed, in the order of `setbacks`.
    void add(const std::array<int, setbacks.size()>& sides);

    [[nodiscard]] bool wants_pair() const;

    /// Returns the index of the setback whose test has begun.
    [[nodiscard]] std::optional<std::size_t> tested() const { return tested_; }

    /// Returns a sentence if the test has shown the setback.
    [[nodiscard]] std::optional<std::string> proof() const;

    /// Returns a sentence if the test has ended with at least this evidence, but without proof.
    [[nodiscard]] std::optional<std::string> doubt(double evidence) const;

  private:
    [[nodiscard]] std::string counts_in_words() const;

    std::uint64_t patience_;
    double alpha_;
    std::optional<std::size_t> tested_;
    /// These restart with the test, because the pairs that selected it must not count.
    std::uint64_t pairs_ = 0;
    std::array<Discordant, setbacks.size()> counts_{};
};

}  // namespace squall::harness::compare
