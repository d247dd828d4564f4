#include "harness/drivers/sim/extra/feature_check.hpp"

#include "harness/drivers/sim/extra/setting_features.hpp"

namespace squall::harness::sim {

checker::Check check_features(HealthyCluster& cluster, const Plan& plan, std::size_t more_writes) {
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
        constexpr std::size_t burst = 64;
        for (std::size_t written = 0; written < more_writes; written += burst) {
            probe.require("writes", "a leader did not accept writes", [&](const auto& roles) {
                return probe.ask_all(roles.leader, std::vector(burst, any_write()))
                           .front()
                           .status == raft::replica::ReplyStatus::ok;
            });
        }
    } catch (const FeatureProbe::Broken& broken) {
        check.verdict = checker::Verdict::invalid;
        check.rule = broken.rule;
        check.headline = broken.headline;
        check.reason = broken.headline + broken.detail;
    }
    check.deviations.assign(probe.deviations().begin(), probe.deviations().end());
    return check;
}

}  // namespace squall::harness::sim
