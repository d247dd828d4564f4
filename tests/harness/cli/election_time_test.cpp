#include "harness/jobs/experiment/election_time.hpp"

#include <vector>

#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"

namespace squall::harness::experiment {
namespace {

using history::Event;
using history::EventType;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// A history that is written down event by event.
class Story {
  public:
    Story& pause(Time at, NodeId node) { return fault(at, node, history::FaultPhase::begin); }

    Story& resume(Time at, NodeId node) { return fault(at, node, history::FaultPhase::end); }

    Story& write(Time asked, Time answered, NodeId by) {
        add(EventType::invoke, asked, 0);
        return add(EventType::ok, answered, by);
    }

    Story& ask(Time at) { return add(EventType::invoke, at, 0); }

    Story& answer(Time at, NodeId by) { return add(EventType::ok, at, by); }

    [[nodiscard]] std::optional<Duration> measured() const { return election_time(events_); }

  private:
    Story& add(EventType type, Time at, NodeId node) {
        Event event;
        event.type = type;
        event.time = at;
        event.client = 1;
        event.node = node;
        event.function = "write";
        events_.push_back(event);
        return *this;
    }

    Story& fault(Time at, NodeId node, history::FaultPhase phase) {
        Event event;
        event.type = EventType::fault;
        event.time = at;
        event.fault = history::FaultRecord{1, "pause", phase, "", {{node, "unknown"}}, {}};
        events_.push_back(event);
        return *this;
    }

    std::vector<Event> events_;
};

TEST(ElectionTime, IsTheLongestOfThreeTakeovers) {
    Story story;
    story.pause(seconds(1), 1).write(milliseconds(1100), milliseconds(1400), 2);
    story.write(milliseconds(1900), milliseconds(1950), 2).resume(seconds(2), 1);
    story.pause(seconds(3), 2).write(milliseconds(3100), milliseconds(3700), 3);
    story.resume(seconds(4), 2).write(milliseconds(4100), milliseconds(4900), 1);
    story.pause(seconds(5), 3);
    EXPECT_EQ(story.measured(), std::nullopt);

    story.write(milliseconds(5100), milliseconds(5500), 1);

    EXPECT_EQ(story.measured(), milliseconds(700));
}

TEST(ElectionTime, WhatWasAskedBeforeThePauseOrIsAnsweredByThePausedNodeTellsNothing) {
    Story story;
    for (const int second : {1, 3, 5}) {
        const Time at = seconds(second);
        story.ask(at - milliseconds(5)).pause(at, 1).answer(at + milliseconds(5), 2);
        story.write(at + milliseconds(10), at + milliseconds(20), 1);
        story.write(at + milliseconds(30), at + milliseconds(400), 2);
        story.resume(at + milliseconds(900), 1);
    }

    EXPECT_EQ(story.measured(), milliseconds(400));
}

/// The plan of the measurement does not know the nodes' timeout.
RunRecord simulated_calibration(std::uint32_t nodes, Duration timeout) {
    Plan plan;
    plan.nodes = nodes;
    plan.seed = 9;
    plan = election_time_plan(plan);
    plan.timing = timing_for(timeout);
    return sim::simulate(plan).record;
}

TEST(ElectionTime, PausesLastAsLongAsTheFailoversTake) {
    for (const Duration timeout : {milliseconds(300), milliseconds(12'000)}) {
        const RunRecord record = simulated_calibration(3, timeout);

        const Duration measured = election_time(record.events).value_or(Duration{});
        EXPECT_GT(measured, timeout / 3);
        EXPECT_LT(measured, 2 * timeout);
        EXPECT_LT(record.realised.time_limit, 10 * timeout);
    }
}

TEST(ElectionTime, AClusterThatCannotFailOverHasNone) {
    EXPECT_EQ(election_time(simulated_calibration(2, milliseconds(300)).events), std::nullopt);
}

}  // namespace
}  // namespace squall::harness::experiment
