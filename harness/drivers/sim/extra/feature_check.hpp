// Check "features": after a run, each feature must still work. Faults alone cannot show this,
// because a request that is refused or lost is a legal outcome while they last.
#pragma once

#include "checker/check.hpp"
#include "harness/drivers/sim/extra/feature_probe.hpp"
#include "harness/run/plan/draws.hpp"

namespace squall::harness::sim {

/// Tries a sample of the features, chosen by the plan's seed. It then submits `more_writes`.
[[nodiscard]] checker::Check check_features(HealthyCluster& cluster,
                                            const Plan& plan,
                                            std::size_t more_writes);

/// The parts of the check. They throw FeatureProbe::Broken.
void try_client_features(FeatureProbe& probe, Draws& draws);
void try_operator_features(FeatureProbe& probe, Draws& draws);

}  // namespace squall::harness::sim
