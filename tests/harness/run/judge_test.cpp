#include "harness/verdict/judge/judge.hpp"

#include <algorithm>

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

checker::Verdict verdict_of(const Results& results, std::string_view name) {
    const auto found = std::find_if(
        results.checks.begin(), results.checks.end(), [&](const checker::Check& check) {
            return check.name == name;
        });
    return found == results.checks.end() ? checker::Verdict::valid : found->verdict;
}

RunRecord with_violated(const std::string& invariant) {
    checker::Check check;
    check.name = invariant;
    check.detector = "trace";
    check.verdict = checker::Verdict::invalid;
    check.reason = "n1 began the terms 2 to 10 one after the other";
    RunRecord record;
    record.trace_checks = {check};
    return record;
}

nemesis::PlannedFault full_disk() {
    nemesis::PlannedFault fault;
    fault.id = 1;
    fault.name = "disk";
    fault.action = nemesis::DiskFault{{{2, nemesis::DiskRule{}}}};
    return fault;
}

TEST(Judge, TermsThatGrowAreAFinding) {
    EXPECT_EQ(verdict_of(judge(with_violated("term-growth"), {}), "term-growth"),
              checker::Verdict::invalid);
}

TEST(Judge, TermsThatGrowWhileADiskDoesNotWriteAreNone) {
    RunRecord record = with_violated("term-growth");
    record.realised.faults.push_back(full_disk());
    EXPECT_EQ(verdict_of(judge(record, {}), "term-growth"), checker::Verdict::unknown);
}

TEST(Judge, TellsWhenTheMainPhaseWasEndedEarly) {
    RunRecord record;
    history::Event stop;
    stop.type = history::EventType::note;
    stop.text = "stop requested: interrupted";
    stop.time = std::chrono::seconds(7);
    EXPECT_FALSE(judge(record, {}).interrupted_after);
    record.events.push_back(stop);
    EXPECT_EQ(judge(record, {}).interrupted_after, std::chrono::seconds(7));
}

TEST(Judge, ANodeThatWasStoppedWithTheRunDidNotCrash) {
    RunRecord record;
    record.unplanned_exits = {{.node = 2, .how = "exit code 0", .last_words = "", .stopped = true}};
    EXPECT_EQ(verdict_of(judge(record, {}), "no-crash"), checker::Verdict::valid);
    record.unplanned_exits.push_back({.node = 3, .how = "signal 6 (Aborted)", .last_words = ""});
    EXPECT_EQ(verdict_of(judge(record, {}), "no-crash"), checker::Verdict::invalid);
}

TEST(Judge, DisksExcuseNoOtherInvariant) {
    RunRecord record = with_violated("election-safety");
    record.realised.faults.push_back(full_disk());
    EXPECT_EQ(verdict_of(judge(record, {}), "election-safety"), checker::Verdict::invalid);
}

/// `answered` of the operations end as given, the others are not known.
RunRecord with_operations(double rate, int asked, int answered, history::EventType outcome) {
    RunRecord record;
    record.plan.rate = rate;
    record.plan.time_limit = std::chrono::seconds(10);
    for (int i = 0; i < 2 * asked; ++i) {
        history::Event& event = record.events.emplace_back();
        const bool invocation = i % 2 == 0;
        event.index = static_cast<std::uint64_t>(i);
        event.client = static_cast<history::ClientId>(i / 2);
        event.type = invocation         ? history::EventType::invoke
                     : i / 2 < answered ? outcome
                                        : history::EventType::info;
        event.function = "read";
        event.error = event.type == history::EventType::fail ? "temporarily-unavailable" : "";
    }
    return record;
}

checker::Verdict coverage_of(const RunRecord& record) {
    return verdict_of(judge(record, {}), "coverage");
}

TEST(Judge, AQuarterOfAFewOperationsIsEnoughToJudge) {
    using history::EventType;
    EXPECT_EQ(coverage_of(with_operations(5, 53, 53, EventType::ok)), checker::Verdict::valid);
    EXPECT_EQ(coverage_of(with_operations(5, 50, 13, EventType::ok)), checker::Verdict::valid);
    EXPECT_EQ(coverage_of(with_operations(5, 50, 12, EventType::ok)), checker::Verdict::unknown);
    EXPECT_EQ(coverage_of(with_operations(0, 20, 5, EventType::ok)), checker::Verdict::valid);
}

TEST(Judge, OfManyOperationsAHundredAreEnough) {
    using history::EventType;
    EXPECT_EQ(coverage_of(with_operations(500, 300, 100, EventType::ok)), checker::Verdict::valid);
    EXPECT_EQ(coverage_of(with_operations(500, 99, 99, EventType::ok)), checker::Verdict::unknown);
}

TEST(Judge, WhoeverRefusesEverythingHasShownNothing) {
    EXPECT_EQ(coverage_of(with_operations(5, 50, 50, history::EventType::fail)),
              checker::Verdict::unknown);
    EXPECT_EQ(coverage_of(with_operations(0, 0, 0, history::EventType::ok)),
              checker::Verdict::unknown);
}

RunRecord that_serves_nobody() {
    RunRecord record;
    record.unplanned_exits = {{.node = 3, .how = "exit code 1", .last_words = "no answer"}};
    return record;
}

TEST(Judge, ANodeThatEndsIsAFinding) {
    EXPECT_EQ(verdict_of(judge(that_serves_nobody(), {}), "no-crash"), checker::Verdict::invalid);
}

TEST(Judge, NodesThatNeedNoLinksAreExcusedOnlyFromLinkFaults) {
    RunRecord record = with_operations(5, 50, 50, history::EventType::ok);
    record.plan.fault_classes = {"partition", "packet"};
    EXPECT_EQ(coverage_of(record), checker::Verdict::unknown);

    record.wiring_checks = {{.name = std::string(unused_links_check)}};
    EXPECT_EQ(coverage_of(record), checker::Verdict::valid);

    record.plan.fault_classes.emplace_back("kill");
    EXPECT_EQ(coverage_of(record), checker::Verdict::unknown);
}

/// Three writes through n1 succeed, and one through n2 ends as given during a fault of `target`.
checker::Verdict ok_fraction(double required,
                             history::EventType last,
                             const char* fault,
                             NodeId target) {
    RunRecord record;
    record.plan.availability = required;
    const auto add = [&record](history::Event event) {
        event.index = record.events.size();
        record.events.push_back(std::move(event));
    };
    history::Event begin;
    begin.type = history::EventType::fault;
    begin.fault = history::FaultRecord{.id = 1, .name = fault};
    begin.fault->targets.push_back({target, "follower"});
    add(begin);
    for (ClientId client = 1; client <= 4; ++client) {
        history::Event event;
        event.type = history::EventType::invoke;
        event.client = client;
        event.node = client == 4 ? 2 : 1;
        event.function = "write";
        event.key = "k";
        event.value = std::int64_t{1};
        add(event);
        event.type = client == 4 ? last : history::EventType::ok;
        add(event);
    }
    return verdict_of(judge(record, {}), "ok-fraction");
}

TEST(Judge, AvailabilityIsTheShareOfOkAmongOperationsOfRunningNodes) {
    using checker::Verdict;
    using history::EventType;

    EXPECT_EQ(ok_fraction(1, EventType::ok, "partition", 2), Verdict::valid);
    EXPECT_EQ(ok_fraction(1, EventType::fail, "partition", 2), Verdict::invalid);
    EXPECT_EQ(ok_fraction(0.76, EventType::info, "pause", 3), Verdict::invalid);
    EXPECT_EQ(ok_fraction(0.75, EventType::info, "pause", 3), Verdict::valid);
    EXPECT_EQ(ok_fraction(1, EventType::info, "pause", 2), Verdict::valid);
    EXPECT_EQ(ok_fraction(0, EventType::fail, "partition", 2), Verdict::valid);
}

TEST(Judge, NodesHaveTheirNamesInAllThatIsSaid) {
    RunRecord record = that_serves_nobody();
    record.plan.nodes = 3;
    record.plan.nodes_from_zero = true;
    record.remarks = {"n3 has not read its input since 12.1 s"};

    const Results results = judge(record, {});

    EXPECT_EQ(results.reasons.front(), "no-crash: n0 ended by itself: exit code 1");
    EXPECT_EQ(results.remarks.front(), "n0 has not read its input since 12.1 s");
}

}  // namespace
}  // namespace squall::harness
