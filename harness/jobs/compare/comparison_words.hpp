// Sentences that terminal and pull request share.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/compare/comparison.hpp"

namespace squall::harness::compare {

/// "1 in 420", "none".
[[nodiscard]] std::string rate_words(const std::optional<double>& rate);

/// What could have been seen, a line for each tier that ran.
[[nodiscard]] std::vector<std::string> sight_lines(const Comparison& comparison);

/// What was out of reach, a sentence each: whether the patch changed anything in the simulator, and
/// how rare a failure may be that was missed.
[[nodiscard]] std::vector<std::string> limits_of(const Comparison& comparison);

/// "+3.1 % (between +2.9 % and +3.3 %)"; empty without an interval.
[[nodiscard]] std::string change_words(const MetricDifference& each, double alpha);

/// The interval leaves zero out.
[[nodiscard]] bool clear(const MetricDifference& each, double alpha);

[[nodiscard]] std::string number_words(double value);

/// Its details but for what only says the reason again; so many at most.
[[nodiscard]] std::vector<std::string> details_of(const KeptFailure& failure, std::size_t most);

/// "HEAD (1a2b3c4d5e)".
/// What became of shrinking it, in a sentence or two without the last full stop; empty: nothing was
/// tried.
[[nodiscard]] std::string shrinking_words(const KeptFailure& failure);

[[nodiscard]] std::string side_words(const Side& side);

/// A line for each deviation from a policy that only one side has.
[[nodiscard]] std::vector<std::string> changed_behaviour(const Comparison& comparison);

}  // namespace squall::harness::compare
