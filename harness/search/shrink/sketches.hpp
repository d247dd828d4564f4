// Small plans that are likely to fail like a large run on real processes did. They are not cut out
// of its plan, because there the same faults at the same times seldom meet the same leader twice.
// They are made anew: a few operations like those that the violation consists of, and the plainest
// faults of the kinds that the run had, which do the same to every node, whoever leads. Whether
// they fail is for others to find out. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/search/shrink/observed_run.hpp"

namespace squall::harness::shrink {

/// What a person can still follow, and how large a plan of `sketches` and `repeated` can be.
inline constexpr std::size_t sketch_operations_max = 10;
inline constexpr std::size_t sketch_faults_max = 4;

/// The smallest first, but for one that convicts many.
[[nodiscard]] std::vector<Plan> sketches(const ObservedRun& run);

/// The last operations before the violation with the faults that were in force at the time, for
/// failures that no sketch shows. The shortest first; each may have more faults than a sketch.
[[nodiscard]] std::vector<Plan> last_moments(const ObservedRun& run);

/// Everything that a small plan does, done again on other keys: `times` times in all. So a failure
/// that needs luck gets more chances in each run. Nothing if that would be more than a sketch.
[[nodiscard]] std::optional<Plan> repeated(const Plan& plan, std::uint32_t times);

}  // namespace squall::harness::shrink
