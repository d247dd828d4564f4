// Smaller plans made from a plan whose runs take long and fail only now and then: each lacks a
// large part of it, because there is no time to remove things one by one. Pure.
#pragma once

#include <optional>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::shrink {

/// The same workload and faults, and nothing that would come after the violation.
[[nodiscard]] Plan up_to(const Plan& plan, std::optional<Time> violation);

/// The largest part first. For plans that list their operations, down to single ones.
[[nodiscard]] std::vector<Plan> bites(const Plan& plan);

}  // namespace squall::harness::shrink
