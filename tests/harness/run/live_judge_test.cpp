#include "harness/verdict/judge/live_judge.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <gtest/gtest.h>

#include "harness/run/early_end.hpp"
#include "harness/verdict/judge/early_findings.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "history/random.hpp"
#include "tests/checker/generated_history.hpp"
#include "tests/test_settings.hpp"

namespace squall::harness {
namespace {

using checker::Verdict;
using checker::testing::GeneratedShape;
using history::Event;
using history::EventType;
using history::Value;
using std::chrono::milliseconds;

/// Events of a run, 100 ms apart.
class ClientStory {
  public:
    ClientStory& asks(ClientId client,
                      const std::string& function,
                      const std::string& key,
                      Value value = {}) {
        open_[client] = {function, key};
        return add(EventType::invoke, client, std::move(value));
    }

    ClientStory& ok(ClientId client, Value value = {}) {
        return add(EventType::ok, client, std::move(value));
    }

    ClientStory& applied(ClientId client, bool applied, Value current = {}) {
        add(EventType::ok, client, std::move(current));
        events_.back().applied = applied;
        return *this;
    }

    ClientStory& fail(ClientId client) { return add(EventType::fail, client, {}); }

    ClientStory& info(ClientId client) { return add(EventType::info, client, {}); }

    ClientStory& note(const history::Note& note) {
        add(EventType::note, -1, {});
        events_.back().text = history::to_text(note);
        return *this;
    }

    [[nodiscard]] const std::vector<Event>& events() const { return events_; }

  private:
    ClientStory& add(EventType type, ClientId client, Value value) {
        Event& event = events_.emplace_back();
        event.index = events_.size() - 1;
        event.time = milliseconds(100) * event.index;
        event.type = type;
        event.client = client;
        event.node = 1;
        if (client >= 0) {
            std::tie(event.function, event.key) = open_[client];
        }
        event.value = std::move(value);
        return *this;
    }

    std::map<ClientId, std::pair<std::string, std::string>> open_;
    std::vector<Event> events_;
};

Plan plan_running(const std::string& workload) {
    Plan plan;
    plan.workload = workload;
    return plan;
}

/// Judges after every event, as a thread would that is never late.
std::vector<LiveFinding> follow(const std::vector<Event>& events,
                                const std::string& workload = "register") {
    LiveJudge judge(plan_running(workload));
    for (const Event& event : events) {
        judge.add(event);
        while (judge.judge_next()) {
        }
    }
    return judge.take_findings();
}

TEST(LiveJudge, AStaleReadIsFoundWhenItIsAnswered) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1).asks(1, "write", "k1", 6).ok(1);
    EXPECT_TRUE(follow(story.events()).empty());

    story.asks(2, "read", "k1").ok(2, 5).asks(2, "read", "k1").ok(2, 6);
    const std::vector<LiveFinding> found = follow(story.events());

    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found.front().at, milliseconds(500));
    EXPECT_EQ(found.front().check.name, "linearizable");
    EXPECT_TRUE(
        to_text(found.front(), 3).starts_with("INVALID so far, at 0.5 s: linearizable: key k1"))
        << to_text(found.front(), 3);
}

TEST(LiveJudge, AnOpenWriteMayHaveHappened) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1).asks(1, "write", "k1", 6);
    story.asks(2, "read", "k1").ok(2, 5).asks(2, "read", "k1").ok(2, 6);
    EXPECT_TRUE(follow(story.events()).empty());

    // Seen once, it cannot be undone.
    EXPECT_EQ(follow(story.asks(2, "read", "k1").ok(2, 5).events()).size(), 1U);
}

TEST(LiveJudge, AWriteThatHasNotBegunExplainsNothing) {
    ClientStory story;
    story.asks(2, "read", "k1").ok(2, 6);
    ASSERT_EQ(follow(story.events()).size(), 1U);
    EXPECT_EQ(follow(story.events()).front().at, milliseconds(100));
}

TEST(LiveJudge, AnUnknownOutcomeMayTakeEffectLater) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1).asks(3, "write", "k1", 6).info(3);
    story.asks(2, "read", "k1").ok(2, 5).asks(2, "read", "k1").ok(2, 6);
    EXPECT_TRUE(follow(story.events()).empty());
}

TEST(LiveJudge, AFailureConvictsAnEarlierReadOfItsValue) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).asks(2, "read", "k1").ok(2, 5);
    EXPECT_TRUE(follow(story.events()).empty());
    EXPECT_EQ(follow(story.fail(1).events()).size(), 1U);
}

TEST(LiveJudge, CompareAndSetCountsOnce) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1);
    story.asks(1, "cas", "k1", Value::List{5, 6}).applied(1, true);
    story.asks(2, "cas", "k1", Value::List{5, 7}).applied(2, false, 6);
    EXPECT_TRUE(follow(story.events()).empty());
    EXPECT_EQ(
        follow(story.asks(2, "cas", "k1", Value::List{5, 8}).applied(2, true).events()).size(), 1U);
}

TEST(LiveJudge, KeysAreJudgedEachForItself) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1).asks(1, "write", "k2", 6).ok(1);
    story.asks(2, "read", "k1").ok(2, 5).asks(2, "read", "k2").ok(2, 6);
    EXPECT_TRUE(follow(story.events()).empty());
    const auto found = follow(story.asks(2, "read", "k2").ok(2, 5).events());
    ASSERT_EQ(found.size(), 1U);
    EXPECT_NE(found.front().check.reason.find("k2"), std::string::npos);
}

TEST(LiveJudge, WhatWaitsIsJudgedOnceAndOnlyOnce) {
    LiveJudge judge(plan_running("register"));
    EXPECT_FALSE(judge.judge_next());
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1).asks(1, "write", "k1", 6).ok(1);
    for (const Event& event : story.events()) {
        judge.add(event);
    }
    EXPECT_TRUE(judge.judge_next());
    EXPECT_FALSE(judge.judge_next());
}

TEST(LiveJudge, TwoLeadersOfATermAreFound) {
    ClientStory story;
    story.asks(1, "leader", "election").ok(1, Value::List{1, 7});
    story.asks(2, "leader", "election").ok(2, Value::List{Value(), 7});
    story.asks(2, "leader", "election").ok(2, Value::List{1, 7});
    EXPECT_TRUE(follow(story.events(), "election").empty());
    story.asks(2, "leader", "election").ok(2, Value::List{2, 7});
    const auto found = follow(story.events(), "election");
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found.front().check.name, "one-leader-per-term");
    EXPECT_EQ(found.front().at, milliseconds(700));
}

TEST(LiveJudge, TwoHoldersOfALockAreFound) {
    ClientStory story;
    story.asks(1, "acquire", "l1", 1).ok(1, 4).asks(2, "acquire", "l2", 2).ok(2, 5);
    story.asks(3, "acquire", "l1", 3);
    EXPECT_TRUE(follow(story.events(), "lock").empty());
    story.ok(3, 9);
    const auto found = follow(story.events(), "lock");
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found.front().check.name, "mutual-exclusion");
    EXPECT_TRUE(follow(story.events(), "fenced-lock").empty());
}

TEST(LiveJudge, AHistoryThatNobodyCanHaveMadeIsLeftToTheJudge) {
    ClientStory story;
    story.asks(1, "write", "k1", 5).ok(1).ok(1).asks(2, "read", "k1").ok(2, 9);
    EXPECT_TRUE(follow(story.events()).empty());
}

std::vector<Event> events_with(const std::vector<history::Operation>& operations) {
    std::uint64_t size = 0;
    for (const history::Operation& operation : operations) {
        const bool ended = operation.completed != history::never;
        size = std::max(size, 1 + (ended ? operation.completed : operation.invoked));
    }
    std::vector<Event> events(size);
    for (std::uint64_t index = 0; index < size; ++index) {
        events[index].index = index;
        events[index].time = milliseconds(index);
    }
    for (const history::Operation& operation : operations) {
        Event& begin = events[operation.invoked];
        begin.type = EventType::invoke;
        begin.client = operation.client;
        begin.function = operation.function;
        begin.key = operation.key;
        begin.value = operation.argument;
        if (operation.completed != history::never) {
            Event& end = events[operation.completed];
            end = begin;
            end.index = operation.completed;
            end.time = milliseconds(end.index);
            end.type = operation.outcome == history::Outcome::ok ? EventType::ok : EventType::fail;
            end.value = operation.result;
            end.applied = operation.applied;
        }
    }
    return events;
}

TEST(LiveJudgeProperty, NoPrefixOfALinearizableHistoryIsAccused) {
    for (std::uint64_t seed = 1; seed <= test_settings::cases(300); ++seed) {
        const GeneratedShape shape{.seed = seed,
                                   .operations = 60,
                                   .concurrency = 1 + seed % 6,
                                   .crash = seed % 3 == 0 ? 0.2 : 0,
                                   .values = seed % 4 == 0 ? 4U : 0U};
        const auto found = follow(events_with(checker::testing::generate_valid(shape)));
        ASSERT_TRUE(found.empty()) << "seed " << seed << ": " << found.front().check.reason;
    }
}

/// Also where it judges rarely, and so does not see every prefix.
TEST(LiveJudgeProperty, FindsWhatTheJudgeOfTheWholeHistoryFinds) {
    std::map<Verdict, int> seen;
    for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
        const std::vector<Event> events =
            events_with(checker::testing::generate_arbitrary(seed, 1 + seed % 12));
        const Verdict whole = checker::worst(judge_history(events, "register", {}));
        ++seen[whole];

        LiveJudge judge(plan_running("register"));
        const history::Stream stream(seed, "judges now and then");
        for (const Event& event : events) {
            judge.add(event);
            while (stream.below(3, event.index, 0) == 0 && judge.judge_next()) {
            }
        }
        while (judge.judge_next()) {
        }

        ASSERT_EQ(judge.take_findings().empty(), whole != Verdict::invalid) << "seed " << seed;
        ASSERT_EQ(follow(events).empty(), whole != Verdict::invalid) << "seed " << seed;
    }
    EXPECT_GT(seen[Verdict::valid], 50);
    EXPECT_GT(seen[Verdict::invalid], 50);
}

/// Names of the checks that are violated.
std::vector<std::string> violated(const Plan& plan, const std::string& how) {
    const std::vector<checker::Check> wiring = {{.name = "protocol", .verdict = Verdict::invalid}};
    std::vector<std::string> names;
    for (const checker::Check& check :
         node_violations(plan, {{.node = 2, .how = how, .last_words = ""}}, wiring)) {
        names.push_back(check.name);
    }
    return names;
}

TEST(NodeViolations, AreBreachesAndCrashesThatNobodyExcuses) {
    using Names = std::vector<std::string>;
    const Plan plan;
    EXPECT_EQ(violated(plan, "signal 6 (Aborted)"), (Names{"protocol", "no-crash"}));
    EXPECT_EQ(violated(plan, "signal 9 (Killed)"), Names{"protocol"});
    Plan copies = plan;
    copies.faults.emplace_back().name = "duplicate";
    EXPECT_EQ(violated(copies, "signal 6 (Aborted)"), Names{"no-crash"});
}

/// The record of a run that a violation ended after four seconds of thirty.
RunRecord ended_run(Value read) {
    ClientStory story;
    story.note(history::PhaseBegan{history::RunPhase::main});
    story.asks(1, "write", "k1", 5).ok(1).asks(2, "read", "k1").ok(2, std::move(read));
    story.note(stop_at_violation()).note(history::PhaseBegan{history::RunPhase::heal});
    RunRecord record;
    record.events = story.events();
    record.plan.fault_classes = {"partition"};
    record.live_findings = {
        {milliseconds(400),
         {.name = "linearizable", .verdict = Verdict::invalid, .reason = "key k1: n1 lied"}}};
    return record;
}

const checker::Check* check_in(const Results& results, const std::string& name) {
    const auto found = std::ranges::find(results.checks, name, &checker::Check::name);
    return found == results.checks.end() ? nullptr : &*found;
}

TEST(EarlyEnd, AnUndecidedFinalCheckKeepsTheLiveFinding) {
    RunRecord record = ended_run(7);
    record.events[1].function = record.events[2].function = "unknown-to-the-model";

    EXPECT_EQ(judge(record, {}).verdict, RunVerdict::invalid);
    record.live_findings.clear();
    EXPECT_EQ(judge(record, {}).verdict, RunVerdict::unknown);
}

TEST(EarlyEnd, WhatOnlyACompleteRunCanShowIsNotAskedFor) {
    const Results results = judge(ended_run(7), {});

    EXPECT_EQ(results.verdict, RunVerdict::invalid);
    EXPECT_TRUE(results.ended_at_violation);
    EXPECT_EQ(results.interrupted_after, milliseconds(500));
    EXPECT_EQ(check_in(results, "progress"), nullptr);
    ASSERT_NE(check_in(results, "coverage"), nullptr);
    EXPECT_TRUE(check_in(results, "coverage")->idle);
    EXPECT_EQ(results.reasons.size(), 1U);
    EXPECT_TRUE(results.remarks.empty());
}

TEST(EarlyEnd, AFindingThatTheWholeHistoryDoesNotConfirmIsNoViolation) {
    const Results results = judge(ended_run(5), {});

    EXPECT_EQ(results.verdict, RunVerdict::unknown);
    ASSERT_EQ(results.reasons.size(), 1U);
    EXPECT_TRUE(
        results.reasons.front().starts_with("coverage: the run was stopped at a violation"));
    ASSERT_EQ(results.remarks.size(), 1U);
    EXPECT_NE(results.remarks.front().find("key k1: n1 lied"), std::string::npos);
}

TEST(EarlyEnd, ACompleteRunIsJudgedAsEver) {
    RunRecord record = ended_run(5);
    std::erase_if(record.events, [](const Event& event) { return event.text.starts_with("stop"); });

    const Results results = judge(record, {});

    EXPECT_FALSE(results.ended_at_violation);
    EXPECT_NE(check_in(results, "progress"), nullptr);
    EXPECT_EQ(results.remarks.size(), 1U) << "what was said meanwhile was wrong";
}

}  // namespace
}  // namespace squall::harness
