#include "harness/sim/feature_check.hpp"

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
        if (draws.percent(50)) {
            try_client_features(probe, draws);
            try_operator_features(probe, draws);
        } else {
            try_operator_features(probe, draws);
            try_client_features(probe, draws);
        }
    } catch (FeatureProbe::Broken& broken) {
        check.verdict = checker::Verdict::invalid;
        check.reason = std::move(broken.reason);
    }
    return check;
}

}  // namespace squall::harness::sim
