// The plans of pairs outside the search. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/run/plan/plan.hpp"
#include "harness/search/features.hpp"

namespace squall::harness::compare {

/// Returns the plan that `--pair MIX:SEED` names, or nothing if there is no such mix. The mixes are
/// the families of the search, and "short-NAME" with a feature related to the mix NAME of 0.1.0.
/// Throws UsageError for the mixes of 0.1.0 themselves, because another plan could pass in their
/// place.
[[nodiscard]] std::optional<Plan> plan_of_mix(std::string_view mix,
                                              std::uint64_t seed,
                                              const search::Scope& scope);

/// Returns the plan with the same faults at the same times, and everything else drawn again.
[[nodiscard]] Plan neighbour(const Plan& plan, std::uint64_t number);

/// Returns the plan with so many requests that some meet every step of the protocol.
[[nodiscard]] Plan under_load(Plan plan);

}  // namespace squall::harness::compare
