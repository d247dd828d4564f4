#include "harness/run/plan/swarm.hpp"

#include <map>
#include <set>
#include <string>

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

TEST(Swarm, TheSameSeedGivesTheSamePlan) {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        EXPECT_EQ(to_json(swarm_plan(seed)), to_json(swarm_plan(seed)));
    }
}

TEST(Swarm, PlansAreReadBack) {
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        const std::string text = to_json(swarm_plan(seed));

        EXPECT_EQ(to_json(plan_from_json(text, "plan.json")), text);
    }
}

TEST(Swarm, SeedsDifferInWhatMatters) {
    std::set<std::uint32_t> sizes;
    std::set<std::uint64_t> intervals;
    std::set<std::uint32_t> windows;
    std::set<std::string> workloads;
    std::set<std::string> classes;
    std::set<bool> quorum_only;
    std::set<std::set<std::string>> mixes;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        const Plan plan = swarm_plan(seed);
        sizes.insert(plan.nodes);
        intervals.insert(plan.snapshot_interval);
        windows.insert(plan.limits.value().max_inflight);
        std::set<std::string> mix;
        for (const nemesis::PlannedFault& fault : plan.faults) {
            mix.insert(fault.name);
            classes.insert(fault.name);
        }
        workloads.insert(plan.workload);
        quorum_only.insert(plan.heal_quorum_only);
        mixes.insert(mix);
    }
    EXPECT_EQ(sizes, (std::set<std::uint32_t>{1, 2, 3, 4, 5, 6, 7}));
    EXPECT_EQ(workloads,
              (std::set<std::string>{"register",
                                     "append",
                                     "set",
                                     "counter",
                                     "lin-kv",
                                     "list-append",
                                     "bank",
                                     "queue",
                                     "fenced-lock"}));
    EXPECT_EQ(classes,
              (std::set<std::string>{"partition",
                                     "kill",
                                     "pause",
                                     "packet",
                                     "ramp",
                                     "clock",
                                     "disk",
                                     "member",
                                     "operator",
                                     "catch-up",
                                     "transfer"}));
    EXPECT_EQ(quorum_only.size(), 2U);
    EXPECT_GE(*intervals.begin(), 8U);
    EXPECT_LE(*intervals.rbegin(), 2000U);
    EXPECT_GE(windows.size(), 5U);
    EXPECT_GE(mixes.size(), 20U);
    EXPECT_TRUE(mixes.contains({}));
}

TEST(Swarm, SomeRunsTakeTurnsAndSomeTakeOneLeaderAfterTheOther) {
    std::set<std::string> ways;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        const Plan plan = swarm_plan(seed);
        const auto touches = [&plan](std::size_t i) {
            const nemesis::PlannedFault& before = plan.faults[i];
            return before.at + before.duration == plan.faults[i + 1].at;
        };
        // Ramps are made of steps that touch.
        bool without_pause = plan.faults.size() > 2 && plan.faults.front().name != "ramp";
        for (std::size_t i = 0; without_pause && i + 1 < plan.faults.size(); ++i) {
            without_pause = touches(i);
        }
        if (without_pause) {
            ways.insert(plan.faults.front().shape);
            EXPECT_LE(plan.faults.back().at + plan.faults.back().duration, plan.time_limit);
        }
    }
    EXPECT_EQ(ways, (std::set<std::string>{"leader", "turns"}));
}

TEST(Swarm, SomeRunsPinUpToHalfOfTheirClients) {
    int pinned = 0;
    for (std::uint64_t seed = 1; seed <= 400; ++seed) {
        const Plan plan = swarm_plan(seed);
        EXPECT_LE(plan.pinned_clients, plan.nodes);
        EXPECT_LE(2 * plan.pinned_clients, plan.concurrency);
        pinned += plan.pinned_clients > 0 ? 1 : 0;
    }
    EXPECT_GT(pinned, 60);
    EXPECT_LT(pinned, 140);
}

TEST(Swarm, SomeRunsHaveSmallLimits) {
    std::map<std::string, int> small;
    for (std::uint64_t seed = 1; seed <= 400; ++seed) {
        const Plan plan = swarm_plan(seed);
        const NodeLimits& limits = plan.limits.value();
        constexpr NodeLimits usual;
        EXPECT_GE(limits.max_sessions, plan.concurrency);
        small["sessions"] += limits.max_sessions < usual.max_sessions ? 1 : 0;
        small["guard"] += limits.session_guard < usual.session_guard ? 1 : 0;
        small["waiting"] += limits.max_waiting < usual.max_waiting ? 1 : 0;
        small["uncommitted"] += limits.max_uncommitted_bytes < usual.max_uncommitted_bytes ? 1 : 0;
        small["margin"] += limits.compaction_margin ? 1 : 0;
        small["repeated"] += plan.repeated_values > 0 ? 1 : 0;
        EXPECT_FALSE(plan.keep_level_1);
    }
    for (const char* what : {"sessions", "guard", "waiting", "uncommitted", "margin", "repeated"}) {
        EXPECT_GT(small[what], 20) << what;
        EXPECT_LT(small[what], 160) << what;
    }
}

TEST(Swarm, EarlierVersionsGetWhatTheyCanRead) {
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const Plan plan = swarm_plan(seed, {.newest = false});
        const NodeLimits& limits = plan.limits.value();
        EXPECT_EQ(plan.repeated_values, 0U);
        EXPECT_EQ(limits,
                  (NodeLimits{.segment_bytes = limits.segment_bytes,
                              .max_inflight = limits.max_inflight,
                              .max_append_bytes = limits.max_append_bytes,
                              .snapshot_chunk_bytes = limits.snapshot_chunk_bytes}));
    }
}

TEST(Swarm, RealProcessesGetNoDisks) {
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        for (const nemesis::PlannedFault& fault : swarm_plan(seed, {.real_time = true}).faults) {
            EXPECT_NE(fault.name, "disk") << seed;
        }
    }
}

}  // namespace
}  // namespace squall::harness
