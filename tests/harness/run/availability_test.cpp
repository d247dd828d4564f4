#include "harness/verdict/judge/availability.hpp"

#include <chrono>

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

using checker::Verdict;
using history::Event;
using history::EventType;
using history::FaultPhase;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// A run of three nodes, whose availability bound is 4.6 s, told event by event.
class Story {
  public:
    Story() {
        record_.plan.nodes = 3;
        record_.plan.timing.election_min = milliseconds(120);
        record_.plan.timing.election_max = milliseconds(360);
        record_.plan.rate = 10;
        record_.delays = {milliseconds(1), milliseconds(2), milliseconds(100)};
        record_.plan.operation_timeout = seconds(1);
        note(seconds(0), "phase: main");
    }

    Story& note(Time at, const std::string& text) {
        Event event = next(at, EventType::note);
        event.text = text;
        record_.events.push_back(event);
        return *this;
    }

    Story& begin(Time at, FaultId id, nemesis::Action action) {
        nemesis::PlannedFault planned;
        planned.id = id;
        planned.action = std::move(action);
        record_.realised.faults.push_back(std::move(planned));
        return fault(at, id, FaultPhase::begin);
    }

    Story& end(Time at, FaultId id) { return fault(at, id, FaultPhase::end); }

    /// Ten a second, of which none succeeds.
    Story& ask(Time from, Time to, const std::string& function, NodeId node = 2) {
        for (Time at = from; at < to; at += std::chrono::milliseconds(100)) {
            Event event = next(at, EventType::invoke);
            event.function = function;
            event.node = node;
            record_.events.push_back(event);
        }
        return *this;
    }

    Story& serve(Time at, const std::string& function) {
        Event event = next(at, EventType::ok);
        event.function = function;
        record_.events.push_back(event);
        return *this;
    }

    Story& refuse(Time at, const std::string& function, const std::string& error) {
        Event event = next(at, EventType::fail);
        event.function = function;
        event.error = error;
        record_.events.push_back(event);
        return *this;
    }

    [[nodiscard]] Verdict verdict() const { return availability_check(record_).verdict; }

    [[nodiscard]] RunRecord& record() { return record_; }

  private:
    Story& fault(Time at, FaultId id, FaultPhase phase) {
        Event event = next(at, EventType::fault);
        event.fault.emplace();
        event.fault->id = id;
        event.fault->phase = phase;
        record_.events.push_back(event);
        return *this;
    }

    [[nodiscard]] Event next(Time at, EventType type) const {
        Event event;
        event.index = record_.events.size();
        event.time = at;
        event.type = type;
        return event;
    }

    RunRecord record_;
};

nemesis::LinkFault cut_off(NodeId node) {
    nemesis::LinkFault links;
    for (NodeId other = 1; other <= 3; ++other) {
        if (other != node) {
            links.rules[{other, node}].cut = true;
        }
    }
    return links;
}

TEST(Availability, ARefusedSessionIsAnAnswerWherePlansMakeThemFew) {
    const auto refused = [](std::uint32_t max_sessions) {
        Story story;
        story.record().plan.limits = NodeLimits{.max_sessions = max_sessions};
        for (int second = 1; second < 10; ++second) {
            story.ask(seconds(second), seconds(second + 1), "write")
                .refuse(seconds(second + 1), "write", "session-expired");
        }
        story.note(seconds(10), "phase: heal");
        return story.verdict();
    };
    EXPECT_EQ(refused(10), Verdict::valid);
    EXPECT_EQ(refused(NodeLimits{}.max_sessions), Verdict::invalid);
}

TEST(Availability, APeriodWithoutWritesIsNoOutage) {
    const auto with_writes_until = [](Time end) {
        Story story;
        story.record().plan.mix_period = seconds(3);
        story.ask(seconds(0), end, "write").ask(seconds(8), milliseconds(8500), "write");
        return story.serve(milliseconds(8500), "write").verdict();
    };

    EXPECT_EQ(with_writes_until(seconds(1)), Verdict::valid);
    EXPECT_EQ(with_writes_until(seconds(8)), Verdict::invalid);
}

TEST(Availability, NotesOutsideTheFormatDoNotExcuseAnOutage) {
    for (const char* text : {"leader observed: n2, term 3", "a remark"}) {
        Story story;
        story.ask(seconds(1), seconds(3), "write").note(seconds(3), text);
        story.ask(seconds(3), seconds(7), "write").note(seconds(7), "phase: heal");

        EXPECT_EQ(story.verdict(), Verdict::invalid) << text;
    }
}

TEST(Availability, AConnectedMajorityThatServesNobodyIsFound) {
    Story story;
    story.begin(seconds(1), 1, cut_off(1)).ask(seconds(1), seconds(7), "write").end(seconds(7), 1);

    EXPECT_EQ(story.verdict(), Verdict::invalid);
    EXPECT_EQ(availability_check(story.record()).reason,
              "for 6.000 s no mutation was served though a majority was up and connected, more "
              "than 4.604 s");
}

TEST(Availability, ReadsDoNotExcuseMutations) {
    Story story;
    story.ask(seconds(1), seconds(3), "write");
    for (int second = 1; second < 8; ++second) {
        story.ask(seconds(second), seconds(second + 1), "read").serve(seconds(second + 1), "read");
    }
    story.note(seconds(8), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::invalid);
}

TEST(Availability, ASuccessNowAndThenIsEnough) {
    Story story;
    for (int second = 1; second < 20; second += 3) {
        story.ask(seconds(second), seconds(second + 3), "write")
            .serve(seconds(second + 3), "write");
    }
    story.note(seconds(23), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, IsOwedWhileOnlyAMinorityOfDisksIsUnusable) {
    const auto verdict = [](std::map<NodeId, nemesis::DiskRule> rules) {
        Story story;
        story.begin(seconds(1), 1, nemesis::DiskFault{std::move(rules)})
            .ask(seconds(1), seconds(20), "write")
            .end(seconds(20), 1);
        return story.verdict();
    };
    EXPECT_EQ(verdict({{1, {.stuck = true}}}), Verdict::invalid);
    EXPECT_EQ(verdict({{1, {.sync_delay = seconds(1)}}}), Verdict::invalid);
    EXPECT_EQ(verdict({{1, {.sync_delay = milliseconds(300)}}}), Verdict::valid);
    EXPECT_EQ(verdict({{1, {.stuck = true}}, {3, {.full = true}}}), Verdict::valid);
}

TEST(Availability, WithAHangingDiskCountsFromTheFirstRequest) {
    Story story;
    story.begin(seconds(1), 1, nemesis::DiskFault{{{1, {.stuck = true}}}})
        .ask(seconds(19), seconds(20), "write")
        .end(seconds(20), 1);

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, WithoutAMajorityNothingIsOwed) {
    Story story;
    story.begin(seconds(1), 1, nemesis::KillFault{{1}})
        .begin(seconds(1), 2, cut_off(2))
        .ask(seconds(1), seconds(20), "write")
        .end(seconds(20), 1)
        .end(seconds(20), 2)
        .note(seconds(21), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, WhoAsksOthersThanTheMajorityProvesNothing) {
    Story story;
    story.begin(seconds(1), 1, cut_off(1)).ask(seconds(1), seconds(20), "write", 1);
    story.end(seconds(20), 1).note(seconds(21), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, NodesThatNeverStartAgainAreNoMajority) {
    Story story;
    story.note(seconds(1), "node n1 exited: refused to start")
        .begin(seconds(1), 1, nemesis::KillFault{{3}})
        .ask(seconds(1), seconds(20), "write")
        .end(seconds(20), 1)
        .note(seconds(21), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, ANodeWhoseDiskFailedIsAboutToStartAgain) {
    Story story;
    story.ask(seconds(1), seconds(4), "write")
        .note(seconds(4), "node n1 exited: its disk failed")
        .ask(seconds(4), seconds(8), "write")
        .note(seconds(8), "phase: heal");
    EXPECT_EQ(story.verdict(), Verdict::valid);

    story = Story();
    story.note(seconds(1), "node n1 exited: its disk failed")
        .ask(seconds(1), seconds(8), "write")
        .note(seconds(8), "phase: heal");
    EXPECT_EQ(story.verdict(), Verdict::invalid);
}

TEST(Availability, WithoutABoundNothingIsOwed) {
    Story story;
    story.record().plan.timing.election_max = milliseconds(124);
    story.ask(seconds(1), seconds(60), "write").note(seconds(61), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
    EXPECT_EQ(availability_check(story.record()).details.front(),
              "not checked: with these timeouts and limits no bound can be given");
}

TEST(Availability, ABoundBeyondTheMainPhaseIsSaidToJudgeNothing) {
    Story story;
    story.record().plan.time_limit = seconds(4);
    story.ask(seconds(1), seconds(4), "write").note(seconds(4), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
    EXPECT_TRUE(availability_check(story.record())
                    .details.front()
                    .starts_with("not checked: the bound, 4.6"));
}

TEST(Availability, SlowLinksOweNothing) {
    nemesis::LinkFault late;
    late.rules[{1, 2}].delay = seconds(1);
    Story story;
    story.begin(seconds(1), 1, late)
        .ask(seconds(1), seconds(20), "write")
        .end(seconds(20), 1)
        .note(seconds(21), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, EachChangeOfTheFaultsGivesNewTime) {
    Story story;
    for (int i = 0; i < 4; ++i) {
        const auto id = static_cast<FaultId>(i + 1);
        story.begin(seconds(1 + 5 * i), id, cut_off(1))
            .ask(seconds(1 + 5 * i), seconds(5 + 5 * i), "write")
            .end(seconds(5 + 5 * i), id);
    }
    story.note(seconds(20), "phase: heal");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, ClientsThatAskNothingGetNothing) {
    Story story;
    story.note(seconds(60), "phase: heal").ask(seconds(61), seconds(90), "write");

    EXPECT_EQ(story.verdict(), Verdict::valid);
}

TEST(Availability, AHarnessThatWasLateBlamesNobody) {
    Story story;
    story.ask(seconds(1), seconds(9), "write").note(seconds(9), "phase: heal");
    story.record().lag.loop_lag_max = seconds(1);

    EXPECT_EQ(story.verdict(), Verdict::unknown);
}

TEST(Availability, OnlyAStallDuringTheOutageExcusesIt) {
    const auto verdict = [](int stall_end, int length) {
        Story story;
        story.ask(seconds(1), seconds(9), "write").note(seconds(9), "phase: heal");
        story.record().lag = {.loop_lag_max = seconds(length),
                              .samples = {{seconds(stall_end), seconds(length)}}};
        return story.verdict();
    };

    EXPECT_EQ(verdict(5, 1), Verdict::unknown);
    EXPECT_EQ(verdict(14, 8), Verdict::unknown);
    EXPECT_EQ(verdict(14, 1), Verdict::invalid);
}

/// No write succeeds from second 1 to `end`, although clients ask n2 and `other`.
Verdict host_outage(HostElections elections,
                    const nemesis::Action& fault,
                    int end,
                    NodeId other = 3,
                    Story story = {}) {
    story.record().plan.program = {"host"};
    story.record().plan.time_limit = seconds(60);
    story.record().plan.recovery_bound = seconds(5);
    story.record().host_elections = elections;
    story.begin(seconds(1), 1, fault);
    for (int at = 1; at < end; ++at) {
        story.ask(seconds(at), seconds(at + 1), "write", at % 2 == 0 ? 2 : other);
    }
    return story.end(seconds(end), 1).verdict();
}

TEST(Availability, AHostOwesOnlyWhatItDeclares) {
    using enum HostElections;
    const nemesis::KillFault kill{{1}};
    EXPECT_EQ(host_outage(basic, kill, 30), Verdict::invalid);
    EXPECT_EQ(host_outage(basic, kill, 15), Verdict::valid);
    EXPECT_EQ(host_outage(pre_vote, kill, 15), Verdict::invalid);
    EXPECT_EQ(host_outage(pre_vote, cut_off(1), 30), Verdict::valid);
    EXPECT_EQ(host_outage(stable, cut_off(1), 30), Verdict::invalid);
}

TEST(Availability, APausedNodeMayKeepClientsFromTheLeaderOfAHost) {
    const nemesis::PauseFault pause{{1}};
    EXPECT_EQ(host_outage(HostElections::stable, pause, 30, 2), Verdict::valid);
    EXPECT_EQ(host_outage(HostElections::stable, pause, 30, 3), Verdict::invalid);
}

TEST(Availability, AHostGetsTimeForMissedEntries) {
    Story story;
    story.begin(seconds(0), 2, nemesis::KillFault{{2}});
    for (int write = 0; write < 200; ++write) {
        story.serve(milliseconds(write), "write");
    }
    story.end(seconds(1), 2);

    EXPECT_EQ(host_outage(HostElections::stable, nemesis::KillFault{{1}}, 15, 3, story),
              Verdict::valid);
    EXPECT_EQ(host_outage(HostElections::stable, nemesis::KillFault{{1}}, 30, 3, story),
              Verdict::invalid);
}

TEST(Availability, IsNotJudgedOfProgramsWhoseElectionsNobodyKnows) {
    Story story;
    story.ask(seconds(1), seconds(60), "write").note(seconds(61), "phase: heal");
    EXPECT_EQ(story.verdict(), Verdict::invalid);

    story.record().plan.program = {"raft.py"};

    EXPECT_EQ(story.verdict(), Verdict::valid);
    EXPECT_TRUE(availability_check(story.record()).idle);
}

}  // namespace
}  // namespace squall::harness
