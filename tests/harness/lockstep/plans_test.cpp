// The swarm's plans for a host.
#include <array>
#include <set>

#include <gtest/gtest.h>

#include "harness/run/plan/host_settings.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/short_plan.hpp"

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

TEST(HostedSwarm, ASettingOfTheUserExcludesNoFault) {
    const HostOffer offer{.faults = {"pause", "kill"},
                          .settings = {{"a", {"2"}}},
                          .exclusions = {{{{"a", "2"}}, {"pause"}}}};

    EXPECT_FALSE(swarm_plan(1, {.host = &offer}).host_survives("pause"));
    EXPECT_TRUE(
        swarm_plan(1, {.host = &offer, .fixed_settings = {{"a", "2"}}}).host_survives("pause"));
}

TEST(HostedSwarm, SwarmAndSearchVarySettingsAndAvoidExclusions) {
    const HostOffer offer{
        .faults = {"pause", "member", "operator", "stall", "stall:apply", "action", "action:x"},
        .settings = {{"a", {"1", "2"}}, {"b", {"1", "2"}}, {"fixed", {"1", "2"}}},
        .scopes = {{"a", SettingScope::node},
                   {"b", SettingScope::start},
                   {"fixed", SettingScope::start}},
        .exclusions = {{{{"a", "2"}}, {"pause", "stall:apply"}}, {{{"a", "2"}, {"b", "2"}}, {}}}};
    std::array<std::set<std::string>, 2> drawn;
    bool by_node = false;
    bool by_start = false;

    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        const Plan swarm = swarm_plan(seed, {.host = &offer, .fixed_settings = {{"fixed", "3"}}});
        const Plan plan = plan_from_json(
            to_json(seed % 2 == 0 ? swarm : search::short_plan(swarm, {})), "plan.json");
        for (const nemesis::PlannedFault& fault : plan.faults) {
            drawn.at(seed % 2).insert(fault.name);
            EXPECT_FALSE((fault.name == "pause" || fault.name == "stall") &&
                         ever_set(plan, {{"a", "2"}}));
        }
        const HostSettings first = settings_at_start(plan, 1, 1);
        by_node = by_node || first.at("a") != settings_at_start(plan, 2, 1).at("a");
        by_start = by_start || first != settings_at_start(plan, 1, 2);
        EXPECT_EQ(first.at("a"), settings_at_start(plan, 1, 2).at("a"));
        EXPECT_FALSE(ever_set(plan, {{"a", "2"}, {"b", "2"}}));
        EXPECT_TRUE(always_set(plan, {{"fixed", "3"}}) && !plan.host_defaults.contains("fixed"));
    }

    EXPECT_TRUE(by_node && by_start);
    EXPECT_EQ(drawn[0], (std::set<std::string>{"pause", "member", "operator", "stall", "action"}));
    EXPECT_EQ(drawn[1], drawn[0]);
}

}  // namespace
}  // namespace squall::harness
