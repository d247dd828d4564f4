#include "nemesis/episodes.hpp"

#include <algorithm>
#include <array>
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
    parameters.wide = true;
    return parameters;
}

std::vector<const FaultClass*> six_classes() {
    std::vector<const FaultClass*> classes;
    for (const char* name : {"partition", "kill", "pause", "packet", "ramp", "clock"}) {
        classes.push_back(find_fault_class(name));
    }
    return classes;
}

struct SeenEpisode {
    Time begin{};
    Time end{};
    std::set<std::string> classes{};
};

std::vector<SeenEpisode> episodes_in(const std::vector<PlannedFault>& faults) {
    std::vector<SeenEpisode> episodes;
    for (const PlannedFault& fault : faults) {
        if (episodes.empty() || fault.at > episodes.back().end + episode_gap(milliseconds(600))) {
            episodes.push_back({.begin = fault.at});
        }
        episodes.back().end = std::max(episodes.back().end, fault.at + fault.duration);
        episodes.back().classes.insert(fault.name);
    }
    return episodes;
}

RC_GTEST_PROP(Episodes, HaveThreeClassesAtMostAndLeaveNoneOut, (std::uint64_t seed)) {
    ScheduleParameters given = episode_parameters(seed, seconds(*rc::gen::inRange(9, 90)));
    given.interval = milliseconds(*rc::gen::element(100, 750, 3000, 60'000));
    RC_ASSERT(fits_episodes(6, given.length, given.election_timeout));

    std::set<std::string> seen;
    for (const SeenEpisode& episode : episodes_in(make_episodes(six_classes(), given))) {
        RC_ASSERT(episode.classes.size() <= 3U);
        RC_ASSERT(episode.end <= given.length);
        seen.insert(episode.classes.begin(), episode.classes.end());
    }
    RC_ASSERT(seen.size() == 6U);
}

// It is the longest of all, and no other kill detects nodes that forget their vote.
RC_GTEST_PROP(Episodes, LeaveRoomForASubsetRestart, (std::uint64_t seed)) {
    ScheduleParameters given = episode_parameters(seed, seconds(300));
    given.election_timeout = milliseconds(*rc::gen::inRange(100, 1000));

    const auto faults = make_episodes(six_classes(), given);

    RC_ASSERT(std::ranges::count(faults, "subset-restart", &PlannedFault::shape) > 0);
}

RC_GTEST_PROP(Episodes, PutFaultsBeforeAndAfterAChangeOfMembers, (std::uint64_t seed)) {
    auto classes = six_classes();
    classes.push_back(find_fault_class("member"));
    const auto faults = make_episodes(classes, episode_parameters(seed, seconds(200)));
    const auto encloses = [&faults](const char* outer, const char* inner) {
        return std::ranges::any_of(faults, [&](const PlannedFault& a) {
            return a.shape == outer && std::ranges::any_of(faults, [&](const PlannedFault& b) {
                       return b.shape == inner && a.at < b.at &&
                              b.at + b.duration < a.at + a.duration;
                   });
        });
    };

    RC_ASSERT(encloses("leader", "remove"));
    RC_ASSERT(encloses("demote", "all"));
}

TEST(Episodes, AGivenIntervalPutsHalfOfTheRunUnderFaults) {
    for (const int interval : {2, 5, 10, 30}) {
        Duration faulty{};
        for (std::uint64_t seed = 1; seed <= 20; ++seed) {
            ScheduleParameters given = episode_parameters(seed, seconds(60));
            given.interval = seconds(interval);
            for (const auto& fault :
                 make_episodes(std::array{find_fault_class("partition")}, given)) {
                faulty += fault.duration;
            }
        }
        EXPECT_NEAR(history::to_seconds(faulty) / 20, 30, 7) << interval;
    }
}

TEST(Episodes, OnlyWideSchedulesHaveLongFaultsAndTheseSpareAMajority) {
    ScheduleParameters given = episode_parameters(1, seconds(2000));
    const auto longest = [&given](std::string_view shape) {
        Duration most{};
        for (const PlannedFault& fault : find_fault_class("pause")->schedule(given)) {
            most = fault.shape == shape ? std::max(most, fault.duration) : most;
        }
        return most / given.election_timeout;
    };

    EXPECT_GE(longest("leader"), 10);
    EXPECT_LE(longest("majority"), 3);
    given.wide = false;
    EXPECT_LE(longest("leader"), 3);
}

}  // namespace
}  // namespace squall::nemesis
