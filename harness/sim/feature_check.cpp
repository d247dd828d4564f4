#include "harness/sim/feature_check.hpp"

#include <array>
#include <utility>

namespace squall::harness::sim {

checker::Check check_features(HealthyCluster& cluster, const Plan& plan) {
    checker::Check check;
    check.name = "features";
    check.detector = "answers";
    FeatureProbe probe(cluster, plan);
    Draws draws(plan.seed, "features");
    try {
        // Clients meet either the configuration of the run, or one that the operator leaves.
        std::array parts{try_client_features, try_operator_features};
        std::swap(parts.front(), parts.at(draws.between(0, 1)));
        for (const auto& part : parts) {
            part(probe, draws);
        }
    } catch (FeatureProbe::Broken& broken) {
        check.verdict = checker::Verdict::invalid;
        check.reason = std::move(broken.reason);
    }
    return check;
}

}  // namespace squall::harness::sim
