#include "harness/verdict/judge/judge.hpp"

#include <algorithm>
#include <array>

#include <gtest/gtest.h>

#include "storm.hpp"

namespace squall::harness {
namespace {

using testing::storm;

TEST(Judge, StormThatBitAndWasSurvivedIsValid) {
    const Results results = judge(storm(12, false).record_, {});

    EXPECT_EQ(results.verdict, RunVerdict::valid)
        << (results.reasons.empty() ? "" : results.reasons[0]);
    EXPECT_EQ(results.operations.ok, 150U);
    EXPECT_EQ(results.final_reads.ok, 1U);
    EXPECT_EQ(results.faults.at("partition").injected, 1U);
    EXPECT_EQ(exit_code(results.verdict), 0);
}

TEST(Judge, FaultThatDidNotBiteMakesValidUnknown) {
    const Results results = judge(storm(0, false).record_, {});

    EXPECT_EQ(results.verdict, RunVerdict::unknown);
    EXPECT_EQ(exit_code(results.verdict), 2);
}

TEST(Judge, FaultThatDidNotBiteNeverMasksInvalid) {
    const Results results = judge(storm(0, true).record_, {});

    EXPECT_EQ(results.verdict, RunVerdict::invalid);
    EXPECT_EQ(exit_code(results.verdict), 1);
}

TEST(Judge, VoidRunIsVoidWhateverItsChecksHold) {
    RunRecord record = storm(12, false).record_;
    record.void_reason = "no space left on device";

    const Results results = judge(record, {});

    EXPECT_EQ(results.verdict, RunVerdict::void_run);
    EXPECT_EQ(exit_code(results.verdict), 3);
}

TEST(Judge, VoidRunWhoseHistoryIsWrongStaysInvalid) {
    RunRecord record = storm(12, true).record_;
    record.void_reason = "no space left on device";

    EXPECT_EQ(judge(record, {}).verdict, RunVerdict::invalid);
}

TEST(Judge, UnplannedExitIsInvalid) {
    RunRecord record = storm(12, false).record_;
    record.unplanned_exits.push_back({3, "signal 6 (Aborted)", "assertion failed"});

    const Results results = judge(record, {});

    EXPECT_EQ(results.verdict, RunVerdict::invalid);
    EXPECT_NE(results.reasons.at(0).find("signal 6"), std::string::npos) << results.reasons.at(0);
}

TEST(Judge, InvalidTraceCheckDecides) {
    RunRecord record = storm(12, false).record_;
    record.trace_checks.push_back({.name = "election-safety",
                                   .detector = "trace",
                                   .verdict = checker::Verdict::invalid,
                                   .reason = "n1 and n2 both led term 4"});

    EXPECT_EQ(judge(record, {}).verdict, RunVerdict::invalid);
}

TEST(Judge, TermGrowthIsUnknownIfAFaultMaySeparateVotesFromPreVotes) {
    using Effect = nemesis::MessageRule::Effect;
    const auto verdict_after = [](const nemesis::Action& action) {
        RunRecord record = storm(12, false).record_;
        record.realised.faults.emplace_back().action = action;
        record.trace_checks.push_back({.name = "term-growth",
                                       .detector = "trace",
                                       .verdict = checker::Verdict::invalid,
                                       .reason = "n1 began the terms 2 to 10 in a row",
                                       .traced = {{.node = 1}}});
        const Results results = judge(record, {});
        return std::ranges::find(results.checks, "term-growth", &checker::Check::name)->verdict;
    };
    const auto on_link = [](const nemesis::LinkRule& rule) {
        return nemesis::LinkFault{.rules = {{{.from = 1, .to = 2}, rule}}};
    };
    const auto stall = [](nemesis::NodePart part) {
        return nemesis::StallFault{.nodes = {2}, .part = part};
    };
    using enum checker::Verdict;

    EXPECT_EQ(verdict_after(on_link({.message = {.effect = Effect::drop}})), unknown);
    EXPECT_EQ(verdict_after(on_link({.message = {.effect = Effect::hold}})), unknown);
    EXPECT_EQ(verdict_after(stall(nemesis::NodePart::storage)), unknown);
    for (const char* type : {"MsgVote", "request_vote_res", "ballot"}) {
        EXPECT_EQ(verdict_after(on_link({.message = {Effect::drop, type}})), unknown) << type;
    }
    for (const char* type : {"MsgApp", "append_reply", "MsgPreVote", "InstallSnapshot"}) {
        EXPECT_EQ(verdict_after(on_link({.message = {Effect::drop, type}})), invalid) << type;
    }
    EXPECT_EQ(verdict_after(nemesis::StallFault{.nodes = {1}, .part = nemesis::NodePart::storage}),
              invalid);
    EXPECT_EQ(verdict_after(on_link({.cut = true})), invalid);
    EXPECT_EQ(verdict_after(on_link({.message = {.effect = Effect::drop, .once = true}})), invalid);
    EXPECT_EQ(verdict_after(on_link({.message = {.effect = Effect::duplicate}})), invalid);
    EXPECT_EQ(verdict_after(stall(nemesis::NodePart::apply)), invalid);
}

// How to add a detector: a function over the evidence and a line in the registry.
std::vector<checker::Check> odd_values(const Evidence& evidence) {
    checker::Check check{.name = "odd-values", .detector = "example"};
    for (const history::Operation& operation : evidence.operations) {
        const std::int64_t* value = operation.argument.as_int();
        if (value != nullptr && *value % 2 == 0) {
            check.verdict = checker::Verdict::invalid;
            check.reason = "an even value was written";
            check.evidence.push_back(operation.invoked);
        }
    }
    return {check};
}

TEST(Judge, DetectorIsOneFunctionAndOneLine) {
    const std::array mine{Detector{"odd-values", "all written values are odd", odd_values}};

    const Results results = judge(storm(12, false).record_, {.detectors = mine});

    EXPECT_EQ(results.verdict, RunVerdict::invalid);
    ASSERT_EQ(results.checks.size(), 1U);
    EXPECT_EQ(results.checks[0].evidence.size(), 75U);
}

TEST(Judge, BareHistoryWithStaleReadIsInvalid) {
    const RunRecord record = storm(12, true).record_;

    const auto checks = judge_history(record.events, "register", {});

    EXPECT_EQ(checker::worst(checks), checker::Verdict::invalid);
}

}  // namespace
}  // namespace squall::harness
