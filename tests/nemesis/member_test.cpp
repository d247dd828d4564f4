#include <set>

#include <gtest/gtest.h>

#include "nemesis/active_faults.hpp"
#include "nemesis/fault_class.hpp"

namespace squall::nemesis {
namespace {

std::optional<Fault> resolve_member(const std::string& shape,
                                    std::uint64_t draw,
                                    const ClusterView& view) {
    PlannedFault planned;
    planned.name = "member";
    planned.shape = shape;
    planned.draw = draw;
    return find_fault_class("member")->resolve(planned, view);
}

TEST(MemberFaults, EachShapeHasItsWayAndItsNodes) {
    const ClusterView view{{1, 2, 3, 4, 5}, 4, {}};
    std::set<MemberWay> ways;
    for (std::uint64_t draw = 0; draw < 50; ++draw) {
        const auto fault = [&](const char* shape) {
            return std::get<MemberFault>(resolve_member(shape, draw, view)->action);
        };

        EXPECT_EQ(fault("demote").way, MemberWay::learner);
        EXPECT_EQ(fault("remove").way, MemberWay::removed);
        EXPECT_EQ(fault("replace").way, MemberWay::replaced);
        EXPECT_EQ(fault("replace").nodes.size(), 1U);
        EXPECT_EQ(fault("shrink").nodes.size(), 2U);
        EXPECT_EQ(fault("leader").nodes, std::vector<NodeId>{4});
        ways.insert(fault("leader").way);
    }
    EXPECT_EQ(ways.size(), 3U);
}

TEST(MemberFaults, SomebodyStays) {
    EXPECT_FALSE(resolve_member("remove", 1, {{1}, 1, {}}));
    EXPECT_FALSE(resolve_member("remove", 1, {{1, 2, 3}, 0, {1, 2, 3}})) << "nobody is up";
}

TEST(MemberFaults, TheFurthestAwayCounts) {
    ActiveFaults faults;
    EXPECT_EQ(faults.member(2), std::nullopt);
    faults.begin(1, Fault{"member", "", {2}, MemberFault{{2}, MemberWay::replaced}});
    faults.begin(2, Fault{"member", "", {1, 2}, MemberFault{{1, 2}, MemberWay::learner}});

    EXPECT_EQ(faults.member(1), MemberWay::learner);
    EXPECT_EQ(faults.member(2), MemberWay::replaced);
    faults.end(1);
    EXPECT_EQ(faults.member(2), MemberWay::learner);
}

TEST(MemberFaults, WhereTheyAreNoDiskRots) {
    ScheduleParameters parameters;
    parameters.length = std::chrono::seconds(120);
    parameters.interval = std::chrono::seconds(1);
    parameters.election_timeout = std::chrono::milliseconds(600);
    const auto rots = [&](const std::vector<const FaultClass*>& classes) {
        std::size_t count = 0;
        for (parameters.seed = 0; parameters.seed < 20; ++parameters.seed) {
            for (const PlannedFault& fault : make_schedule(classes, parameters)) {
                count += fault.shape == "bit-flip" ? 1U : 0U;
            }
        }
        return count;
    };

    EXPECT_GT(rots({find_fault_class("disk")}), 0U);
    EXPECT_EQ(rots({find_fault_class("disk"), find_fault_class("member")}), 0U);
}

}  // namespace
}  // namespace squall::nemesis
