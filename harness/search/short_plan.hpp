// Short, small plans in which every feature is sampled independently. Most bugs need two or three
// faults and a handful of operations, so these plans reach them in a fraction of a swarm plan's
// events.
#pragma once

#include "harness/run/plan/plan.hpp"
#include "harness/search/families.hpp"
#include "harness/search/features.hpp"

namespace squall::harness::search {

/// Redraws the size, load, settings and faults of a swarm plan from its seed. The system, the bug
/// and the workload stay. The plan has all `required` features that are possible.
[[nodiscard]] Plan short_plan(Plan plan, const Scope& scope, const FeatureSet& required = {});

/// Turns a swarm plan into one of the family, which must not be that of branches.
[[nodiscard]] Plan family_plan(Method method, Plan plan, const Scope& scope);

}  // namespace squall::harness::search
