#include <algorithm>
#include <set>
#include <vector>

#include <gtest/gtest.h>

#include "nemesis/fault_class.hpp"
#include "nemesis/topology.hpp"

namespace squall::nemesis {
namespace {

using std::chrono::milliseconds;

const ClusterView three{{1, 2, 3}, 0, {}};

Fault stair(const std::string& shape, std::uint64_t number) {
    PlannedFault planned;
    planned.name = "ramp";
    planned.shape = shape;
    planned.duration = milliseconds(200);
    planned.draw = number;
    planned.nodes = {2};
    return find_fault_class("ramp")->resolve(planned, three).value();
}

std::map<Link, LinkRule> rules(const Fault& fault) {
    return std::get<LinkFault>(fault.action).rules;
}

TEST(Ramp, EveryStairIsLaterThanTheOneBefore) {
    for (const std::string shape : {"towards", "from", "towards-then-cut"}) {
        Duration before{};
        for (std::uint64_t number = 1; number <= 6; ++number) {
            const Duration delay = rules(stair(shape, number)).begin()->second.delay +
                                   rules(stair(shape, number)).rbegin()->second.delay;
            EXPECT_GT(delay, before) << shape;
            before = delay;
        }
    }
}

TEST(Ramp, HasOneDirection) {
    const auto inward = rules(stair("towards", 3));
    EXPECT_EQ(inward.size(), 2U);
    EXPECT_EQ(inward.at({1, 2}).delay, milliseconds(300));
    EXPECT_EQ(inward.at({3, 2}).delay, milliseconds(300));
    const auto outward = rules(stair("from", 3));
    EXPECT_EQ(outward.size(), 2U);
    EXPECT_TRUE(outward.contains({2, 1}));
}

TEST(Ramp, CutsTheOtherDirectionInTheEndIfItsShapeSaysSo) {
    EXPECT_EQ(rules(stair("towards-then-cut", 5)).size(), 2U);
    const auto last = rules(stair("towards-then-cut", 6));
    EXPECT_TRUE(last.at({2, 1}).cut);
    EXPECT_TRUE(last.at({2, 3}).cut);
    EXPECT_FALSE(last.at({1, 2}).cut);
}

ScheduleParameters a_minute(std::uint64_t seed) {
    ScheduleParameters parameters;
    parameters.seed = seed;
    parameters.length = std::chrono::seconds(60);
    parameters.interval = std::chrono::seconds(3);
    parameters.election_timeout = milliseconds(600);
    return parameters;
}

TEST(Ramp, AllStairsOfAnInjectionHaveTheSameNode) {
    auto faults = find_fault_class("ramp")->schedule(a_minute(5));
    std::erase_if(faults, [](const PlannedFault& fault) { return fault.shape == "leader"; });

    ASSERT_EQ(faults.size() % 6, 0U);
    for (std::size_t i = 0; i < faults.size(); ++i) {
        EXPECT_EQ(faults[i].draw, i % 6 + 1);
        EXPECT_EQ(faults[i].nodes, faults[i - i % 6].nodes);
    }
}

TEST(Ramp, AWideOneHoldsItsDelayAndThenCutsForAsLong) {
    ScheduleParameters parameters = a_minute(3);
    parameters.wide = true;
    const FaultClass& ramp = *find_fault_class("ramp");
    const auto steps = ramp.schedule(parameters);
    std::set<Duration::rep> slopes;
    Duration before{};

    for (std::size_t i = 0; i < steps.size(); ++i) {
        const auto links = rules(ramp.resolve(steps[i], {{1, 2, 3, 4, 5}, 3, {}}).value());
        const Duration delay = std::max(links.begin()->second.delay, links.rbegin()->second.delay);
        const bool last = i + 1 == steps.size() || !steps[i + 1].continues;
        EXPECT_EQ(links.size(), last ? 8U : 4U);
        EXPECT_LE(steps[i].at + steps[i].duration, parameters.length);
        if (last) {
            EXPECT_TRUE(steps[i].shape.ends_with(":0:cut"));
            EXPECT_GE(steps[i].duration, before);
            EXPECT_GE(steps[i - 1].duration, before / 5);
        } else if (!steps[i].continues) {
            slopes.insert(10 * delay / steps[i].duration);
        }
        before = delay;
    }

    EXPECT_GT(slopes.size(), 2U);
}

TEST(Ramp, AMalformedShapeIsSkipped) {
    for (const char* shape : {"leader:", "leader:cut", "from:-1", "from:9999999", "up:5", ":cut"}) {
        EXPECT_FALSE(find_fault_class("ramp")->resolve({.shape = shape, .nodes = {1}}, three))
            << shape;
    }
}

/// The ramps at the leader, each with its entries.
std::vector<std::vector<PlannedFault>> leader_ramps(const ScheduleParameters& parameters) {
    std::vector<std::vector<PlannedFault>> ramps;
    for (const PlannedFault& fault : find_fault_class("ramp")->schedule(parameters)) {
        if (fault.shape == "leader" && !fault.continues) {
            ramps.emplace_back();
        }
        if (fault.shape == "leader") {
            ramps.back().push_back(fault);
        }
    }
    return ramps;
}

TEST(Ramp, AtTheLeaderGrowsInLowStairsAndThenNobodyHearsIt) {
    const FaultClass& ramp = *find_fault_class("ramp");
    const ClusterView led{{1, 2, 3}, 3, {}};
    Duration highest{};
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        for (const auto& stairs : leader_ramps(a_minute(seed))) {
            ASSERT_EQ(stairs.size(), 25U);
            Duration before{};
            for (std::size_t i = 0; i < stairs.size(); ++i) {
                const Fault fault = ramp.resolve(stairs[i], led).value();
                EXPECT_EQ(fault.targets, Nodes{3});
                const Duration delay = rules(fault).at({1, 3}).delay;
                EXPECT_EQ(rules(fault).at({2, 3}).delay, delay);
                EXPECT_LE(delay - before, milliseconds(200));  // A third of a timeout.
                EXPECT_GE(delay, before);
                before = delay;
                const bool last = i + 1 == stairs.size();
                EXPECT_EQ(rules(fault).size(), last ? 4U : 2U);
                EXPECT_EQ(last, rules(fault).contains({3, 1}) && rules(fault).at({3, 1}).cut);
                if (!last) {
                    EXPECT_EQ(stairs[i].at + stairs[i].duration, stairs[i + 1].at);
                }
            }
            highest = std::max(highest, before);
        }
    }
    EXPECT_GT(highest, 7 * milliseconds(600));
    EXPECT_LE(highest, 8 * milliseconds(600));
}

}  // namespace
}  // namespace squall::nemesis
