// Adds crashes at moments that timed faults rarely hit: inside the first start, inside a recovery,
// and at rare disk calls, such as those of a snapshot. Pure: the result follows from the seed.
#pragma once

#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// Adds triggered entries of the classes `kill` and `power`, as far as the plan has these. Its
/// faults must be complete, with ids. Real processes need mounted disks for that, on which some
/// file operations fail, so a plan that needs none so far stays as it is.
void add_crash_points(Plan& plan, Tier tier);

/// Returns whether the entry waits for a disk call.
[[nodiscard]] bool awaits_disk(const nemesis::PlannedFault& fault);

/// Returns whether the entry crashes one node before that has ever finished a start.
[[nodiscard]] bool interrupts_first_start(const nemesis::PlannedFault& fault);

}  // namespace squall::harness
