// Links with a bandwidth, large values, and the check `stable-leader`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/large_values.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/judge/stable_leader.hpp"
#include "nemesis/link_fate.hpp"
#include "nemesis/topology.hpp"
#include "tests/harness/sim/plans.hpp"

namespace squall::harness::sim {
namespace {

Plan plan_with_bandwidth(std::uint32_t kbit_per_s, Duration queue) {
    nemesis::LinkFault links;
    for (const nemesis::Link& link : nemesis::one_way({1, 2, 3}, {1, 2, 3})) {
        links.rules[link] = {.kbit_per_s = kbit_per_s, .queue = queue};
    }
    Plan plan = plan_with("bandwidth", links);
    plan.nodes = 3;
    return plan;
}

Plan plan_with_large_writes(std::uint32_t kbit_per_s, std::uint32_t value_bytes) {
    Plan plan = plan_with_bandwidth(kbit_per_s, seconds(4));
    plan.rate = 10;
    plan.time_limit = seconds(20);
    plan.faults.front().duration = seconds(18);
    plan.value_bytes = value_bytes;
    return plan;
}

TEST(NarrowLinks, AMessageWaitsBehindOthersAndNoBacklogIsUnbounded) {
    const nemesis::LinkRule rule{.kbit_per_s = 8, .queue = milliseconds(100)};
    nemesis::Bottleneck link;
    const auto send = [&](int at_ms, std::size_t bytes) {
        nemesis::Fate fate;
        link.apply(rule, milliseconds(at_ms), bytes, fate);
        return fate;
    };

    EXPECT_EQ(send(0, 60).queued, milliseconds(60));
    EXPECT_EQ(send(10, 1).queued, milliseconds(51));
    EXPECT_EQ(send(10, 1'000'000).queued, milliseconds(151));
    EXPECT_TRUE(send(10, 1).overflowed);
    EXPECT_EQ(send(500, 1).queued, milliseconds(1));
}

TEST(NarrowLinks, TheLowerOfTwoBandwidthsApplies) {
    const nemesis::LinkRule low{.kbit_per_s = 8, .queue = seconds(2)};
    const nemesis::LinkRule high{.kbit_per_s = 80, .queue = seconds(1)};

    EXPECT_EQ(nemesis::combine(low, high), low);
    EXPECT_EQ(nemesis::combine(high, low), low);
    EXPECT_EQ(nemesis::combine(high, {}), high);
    EXPECT_EQ(nemesis::combine({}, high), high);
}

TEST(NarrowLinks, OverflowAndHealWithoutAccusingTheRaft) {
    const RunRecord record = simulate(plan_with_bandwidth(8, milliseconds(200))).record;

    EXPECT_THAT(problems(record), ::testing::IsEmpty());
    const history::FaultRecord* end = find_fault(record, 1, history::FaultPhase::end);
    ASSERT_NE(end, nullptr);
    EXPECT_GT(end->effect.at("messages_queued"), 0);
    EXPECT_GT(end->effect.at("messages_overflowed"), 0);
    EXPECT_TRUE(stable_leader_check(record).value_or(checker::Check{}).idle);
}

TEST(NarrowLinks, APlanKeepsThemAndRejectsABandwidthWithoutAQueue) {
    const Plan plan = plan_with_large_writes(512, 1000);
    const Plan stored = plan_from_json(to_json(plan), "plan.json");

    EXPECT_EQ(stored.faults.front().action, plan.faults.front().action);
    EXPECT_EQ(stored.value_bytes, 1000U);
    EXPECT_THROW(
        static_cast<void>(plan_from_json(to_json(plan_with_bandwidth(8, {})), "plan.json")),
        Failure);
}

TEST(NarrowLinks, TheLeaderSurvivesMessagesThatOutlastItsTimeouts) {
    Plan plan = plan_with_large_writes(8000, 600'000);
    plan.followers_serve = true;

    const RunRecord record = simulate(plan).record;

    EXPECT_THAT(problems(record), ::testing::IsEmpty());
    const auto check = stable_leader_check(record).value_or(checker::Check{.idle = true});
    EXPECT_FALSE(check.idle);
    EXPECT_EQ(check.verdict, checker::Verdict::valid) << check.reason;
    EXPECT_LT(history_text(record).size(), 200'000U);
}

// These messages are too small to be announced, so the Raft's timeouts do not grow with them.
TEST(NarrowLinks, ElectionsAreAViolationOnlyIfTheBandwidthIsSufficient) {
    RunRecord record = simulate(plan_with_large_writes(256, 24'000)).record;
    EXPECT_TRUE(stable_leader_check(record).value_or(checker::Check{}).idle);

    record.plan.timing.election_min = seconds(10);
    ASSERT_LE(sufficient_kbit_per_s(record.plan), 256U);

    EXPECT_EQ(stable_leader_check(record).value_or(checker::Check{}).verdict,
              checker::Verdict::invalid);
}

TEST(LargeValueTexts, ReturnAsNumbersUnlessTheyAreDamaged) {
    Plan plan;
    plan.value_bytes = 5000;
    const LargeValues values(plan);
    std::size_t largest = 0;
    for (std::int64_t number = 1; number <= 100; ++number) {
        const history::Value sent = values.expanded({"write", "k0", number}).value;
        EXPECT_EQ(values.contracted(sent), history::Value(number));
        const history::Value::List both{number, number};
        EXPECT_EQ(values.expanded({"cas", "k0", both}).value,
                  history::Value(history::Value::List{sent, sent}));
        const std::string* text = sent.as_string();
        if (text == nullptr) {
            continue;
        }
        largest = std::max(largest, text->size());
        std::string flipped = *text;
        flipped.back() = 'z';
        for (const std::string& damaged :
             {flipped, text->substr(0, text->size() - 1), text->substr(1), *text + "a"}) {
            const history::Value seen = values.contracted(damaged);
            ASSERT_NE(seen.as_string(), nullptr);
            EXPECT_LT(seen.as_string()->size(), 80U);
        }
    }
    EXPECT_EQ(largest, 5000U);
}

}  // namespace
}  // namespace squall::harness::sim
