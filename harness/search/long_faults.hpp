// The faults of short plans that need more time than a burst.
#pragma once

#include <vector>

#include "harness/run/plan/draws.hpp"
#include "harness/search/features.hpp"

namespace squall::harness::search {

/// Adds one fault that outlasts the availability bound, which liveness bugs need, and lengthens the
/// plan for it. `drawn` must not be empty, and the plan must have no faults.
void draw_lasting_fault(Draws& draws,
                        const std::vector<Feature>& drawn,
                        const FeatureSet& possible,
                        const Scope& scope,
                        Plan& plan);

/// Adds the operator's procedures one after the other, each with its own network fault.
void draw_procedures(Draws& draws, Plan& plan);

}  // namespace squall::harness::search
