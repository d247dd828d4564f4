// What another build's simulator says is read as if this one had said it.
#include "harness/jobs/compare/recorded_run.hpp"

#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/jobs/compare/metrics.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::compare {
namespace {

RecordedRun recorded(const Plan& plan) {
    sim::Simulation simulation = sim::simulate(plan, {.keep_traces = true});
    return {std::move(simulation.record),
            std::move(simulation.traces),
            {simulation.messages_sent, simulation.payload_bytes}};
}

/// A line for each check.
std::string judged(const RunRecord& record) {
    const Results results = judge(record, {.version = "", .command = "sim"});
    std::string text = to_string(results.verdict);
    for (const checker::Check& check : results.checks) {
        text += "\n" + check.name + " " + checker::to_string(check.verdict) + " " + check.reason;
    }
    return text;
}

Plan plan_with(const std::string& bug, std::uint64_t seed) {
    Plan plan = swarm_plan(seed, {.newest = false});
    plan.bug = bug;
    return plan;
}

TEST(RecordedRun, IsJudgedLikeTheRunItself) {
    for (const char* bug : {"", "no-uptodate", "stale-read", "commit-no-min", "purged-stuck"}) {
        for (std::uint64_t seed = 1; seed <= 6; ++seed) {
            const Plan plan = plan_with(bug, seed);
            const RecordedRun run = recorded(plan);

            const RecordedRun read = decode(encode(run), plan);

            EXPECT_EQ(judged(read.record), judged(run.record)) << bug << " " << seed;
            EXPECT_EQ(read.record.events, run.record.events);
            EXPECT_EQ(to_json(read.record.realised), to_json(run.record.realised));
            EXPECT_EQ(encode(read), encode(run));
            EXPECT_EQ(read.traffic.messages, run.traffic.messages);
        }
    }
}

TEST(RecordedRun, KeepsEventsThatTheScannerDeclines) {
    const Plan plan = plan_with("", 3);
    RecordedRun run = recorded(plan);
    run.record.events.push_back({.index = run.record.events.size(),
                                 .time = run.record.events.back().time,
                                 .type = history::EventType::fail,
                                 .client = 1,
                                 .error = "a \"quoted\" word"});
    EXPECT_EQ(decode(encode(run), plan).record.events, run.record.events);

    history::Event& last = run.record.events.back();
    last.error = "plain";
    ++last.index;
    EXPECT_THROW(static_cast<void>(decode(encode(run), plan)), Failure);
    --last.index;
    last.time = {};
    EXPECT_THROW(static_cast<void>(decode(encode(run), plan)), Failure);
}

TEST(RecordedRun, KeepsFindingsThatTracesCannotShow) {
    const Plan plan = plan_with("", 3);
    RecordedRun run = recorded(plan);
    checker::Check& check =
        *std::ranges::find(run.record.trace_checks, "vote-rules", &checker::Check::name);
    check.verdict = checker::Verdict::invalid;
    check.rule = "one-vote";
    check.headline = "{} voted twice";
    check.messages = {{1, 2, Time(5), "a vote"}};
    run.record.trace_checks.back().deviations = {"a node waits"};

    const std::string again = encode(decode(encode(run), plan));

    EXPECT_EQ(again, encode(run));
    for (const char* part : {"one-vote", "voted twice", "a vote", "a node waits"}) {
        EXPECT_NE(again.find(part), std::string::npos) << part;
    }
}

TEST(RecordedRun, SaysTheSameTwice) {
    const Plan plan = plan_with("", 3);
    EXPECT_EQ(digest(encode(recorded(plan))), digest(encode(recorded(plan))));
    EXPECT_NE(digest(encode(recorded(plan))), digest(encode(recorded(plan_with("", 4)))));
    EXPECT_NE(digest("a"), digest("b"));
    EXPECT_NE(digest(std::string(8, '\0')), digest(std::string(9, '\0')));
}

TEST(RecordedRun, CutShortOrMadeUpIsRefused) {
    const Plan plan = plan_with("", 2);
    const std::string whole = encode(recorded(plan));
    for (std::size_t size = 0; size < whole.size(); size += 1 + whole.size() / 97) {
        EXPECT_THROW(static_cast<void>(decode(whole.substr(0, size), plan)), Failure) << size;
    }
    EXPECT_THROW(static_cast<void>(decode("99999999999999999999\n", plan)), Failure);
    EXPECT_THROW(static_cast<void>(decode("2\n{}", plan)), Failure);
    EXPECT_THROW(static_cast<void>(decode("1\n[", plan)), Failure);
}

TEST(Metrics, TellARunWithoutALeaderFromOneWith) {
    Plan plan = plan_with("", 1);
    plan.faults.clear();
    const RecordedRun calm = recorded(plan);
    const SimulatorFacts facts{calm.traffic.messages, calm.traffic.payload_bytes, {}};
    const Measured measured = measure(calm.record, calm.traces, &facts);

    ASSERT_TRUE(measured[0] && measured[1] && measured[2] && measured[3]);
    EXPECT_GT(*measured[0], 1);
    EXPECT_LT(*measured[2], 30);
    EXPECT_GT(*measured[3], 1);
    EXPECT_EQ(*measure(calm.record, std::vector<checker::TraceRecord>(1), &facts)[2], 100);
    EXPECT_FALSE(measure(calm.record, {}, nullptr)[2]);
}

}  // namespace
}  // namespace squall::harness::compare
