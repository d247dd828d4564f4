// The swarm's plans for a host.
#include <set>

#include <gtest/gtest.h>

#include "harness/plan/swarm.hpp"

namespace squall::harness {
namespace {

TEST(HostedSwarm, UsesAllOfTheOfferAndNothingElse) {
    const HostOffer offer{.workloads = {"set", "lin-kv"},
                          .traces = {"role"},
                          .faults = {"partition", "power", "member", "packet"},
                          .settings = {{"mode", {"1", R"("fast")"}}}};
    std::set<std::string> drawn;

    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        const Plan plan = plan_from_json(to_json(swarm_plan(seed, {.host = &offer})), "plan.json");
        drawn.insert({plan.workload, plan.host_settings.at("mode")});
        for (const nemesis::PlannedFault& fault : plan.faults) {
            drawn.insert(fault.shape == "duplicate" ? fault.shape : fault.name);
        }
        EXPECT_FALSE(plan.heal_quorum_only);
    }

    EXPECT_EQ(drawn,
              (std::set<std::string>{
                  "set", "lin-kv", "partition", "power", "member", "packet", "1", R"("fast")"}));
}

}  // namespace
}  // namespace squall::harness
