// Clusters whose members change while everything else goes wrong, too.
#include "harness/run/members.hpp"

#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "tests/harness/sim/plans.hpp"

namespace squall::harness::sim {
namespace {

/// One member fault after the other, each of this way, in an otherwise quiet cluster of five.
Plan quiet(nemesis::MemberWay way, std::vector<NodeId> nodes) {
    Plan plan = stormy_plan(5);
    plan.fault_classes = {"member"};
    plan.faults.clear();
    nemesis::PlannedFault fault;
    fault.id = 1;
    fault.name = "member";
    fault.at = std::chrono::seconds(1);
    fault.duration = std::chrono::seconds(2);
    fault.nodes = nodes;
    fault.action = nemesis::MemberFault{std::move(nodes), way};
    plan.faults = {fault};
    return plan;
}

std::int64_t members_changed(const RunRecord& record) {
    std::int64_t changed = 0;
    for (const history::Event& event : record.events) {
        if (event.fault && event.fault->phase == history::FaultPhase::end) {
            const auto effect = event.fault->effect.find("members_changed");
            changed += effect == event.fault->effect.end() ? 0 : effect->second;
        }
    }
    return changed;
}

TEST(MemberFaults, TakeEffectAndAreUndone) {
    for (const auto way :
         {nemesis::MemberWay::learner, nemesis::MemberWay::removed, nemesis::MemberWay::replaced}) {
        const RunRecord record = simulate(quiet(way, {2, 4})).record;

        EXPECT_EQ(problems(record), std::vector<std::string>{}) << to_string(way);
        EXPECT_EQ(members_changed(record), 2) << to_string(way);
        EXPECT_GT(count_ok(record), 200) << to_string(way);
    }
}

TEST(MemberFaults, TheCorrectBuildIsNeverConvicted) {
    std::int64_t changed = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        Plan plan = stormy_plan(seed);
        plan.fault_classes = {"partition", "kill", "pause", "disk", "member"};
        plan.heal_quorum_only = seed % 3 == 0;
        materialise_faults(plan);
        const RunRecord record = simulate(plan).record;

        for (const std::string& problem : problems(record)) {
            ADD_FAILURE() << "seed " << seed << ": " << problem;
        }
        changed += members_changed(record);
    }
    EXPECT_GT(changed, 100);
}

TEST(FixedMembers, LeaveTheOtherFaultsAsTheyAre) {
    Plan plan = stormy_plan(5);
    const std::size_t others = plan.faults.size();
    const Plan changing = quiet(nemesis::MemberWay::removed, {2});
    plan.faults.insert(plan.faults.end(), changing.faults.begin(), changing.faults.end());
    plan.followers_serve = true;

    const Plan fixed = with_fixed_members(plan);

    EXPECT_EQ(fixed.faults.size(), others);
    EXPECT_FALSE(fixed.followers_serve);
    EXPECT_FALSE(changes_members(fixed));
}

}  // namespace
}  // namespace squall::harness::sim
