#include "nemesis/episodes.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace squall::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

ScheduleParameters episode_parameters(std::uint64_t seed, Duration length) {
    ScheduleParameters parameters;
    parameters.seed = seed;
    parameters.length = length;
    parameters.interval = seconds(3);
    parameters.election_timeout = milliseconds(600);
    return parameters;
}

std::vector<const FaultClass*> six_classes() {
    std::vector<const FaultClass*> classes;
    for (const char* name : {"partition", "kill", "pause", "packet", "ramp", "clock"}) {
        classes.push_back(find_fault_class(name));
    }
    return classes;
}

RC_GTEST_PROP(Episodes, HaveTwoClassesAtMostAndLeaveNoneOut, (std::uint64_t seed)) {
    const auto count = *rc::gen::inRange<std::size_t>(3, 20);
    const Duration episode = seconds(8);

    const auto faults =
        make_episodes(six_classes(), episode_parameters(seed, episode * static_cast<int>(count)));

    std::map<Duration::rep, std::set<std::string>> together;
    std::map<std::string, std::string> first;
    for (std::size_t i = 0; i < faults.size(); ++i) {
        const PlannedFault& fault = faults[i];
        RC_ASSERT(fault.id == i + 1);
        RC_ASSERT((i == 0 || faults[i - 1].at <= fault.at));
        together[fault.at / episode].insert(fault.name);
        RC_ASSERT(fault.at + fault.duration <= (fault.at / episode + 1) * episode);
        first.emplace(fault.name, fault.shape);
    }
    RC_ASSERT(together.size() == count);
    for (const auto& [number, names] : together) {
        RC_ASSERT(names.size() <= 2U);
    }
    RC_ASSERT(first.size() == 6U);
    for (const auto& [name, shape] : first) {
        // Kills go on with a subset restart, which cannot miss.
        RC_ASSERT(shape != "leader" || name == "kill");
        RC_ASSERT(!shape.starts_with("jump-"));
    }
}

// It is the longest of all, and no other kill convicts nodes that forget their vote.
RC_GTEST_PROP(Episodes, LeaveRoomForASubsetRestart, (std::uint64_t seed)) {
    ScheduleParameters given = episode_parameters(seed, seconds(300));
    given.election_timeout = milliseconds(*rc::gen::inRange(100, 5000));

    const auto faults = make_episodes(six_classes(), given);

    RC_ASSERT(std::ranges::count(faults, "subset-restart", &PlannedFault::shape) > 0);
}

TEST(Episodes, ShortRunsHaveAllClassesTogether) {
    const ScheduleParameters given = episode_parameters(5, seconds(20));

    const auto faults = make_episodes(six_classes(), given);
    const auto usual = make_schedule(six_classes(), given);

    ASSERT_EQ(faults.size(), usual.size());
    for (std::size_t i = 0; i < faults.size(); ++i) {
        EXPECT_EQ(faults[i].name, usual[i].name);
        EXPECT_EQ(faults[i].at, usual[i].at);
        EXPECT_EQ(faults[i].draw, usual[i].draw);
    }
}

}  // namespace
}  // namespace squall::nemesis
