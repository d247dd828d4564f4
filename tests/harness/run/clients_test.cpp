// Clients that ask one node alone, and which slot a client of a history has.
#include <map>
#include <set>

#include <gtest/gtest.h>

#include "fake_cluster.hpp"
#include "harness/run/plan/client_slots.hpp"

namespace squall::harness {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

Plan pinned_plan() {
    Plan plan;
    plan.seed = 7;
    plan.nodes = 3;
    plan.concurrency = 6;
    plan.pinned_clients = 4;
    plan.time_limit = seconds(5);
    return plan;
}

TEST(Clients, TheFirstSlotsArePinnedToTheirNodes) {
    const Plan plan = pinned_plan();
    FakeBehaviour behaviour;
    behaviour.is_unsure = 20;

    const FakeRun run = fake_run(plan, behaviour);

    // After an operation in doubt, a new client goes on in the slot of the previous one.
    ClientSlots slots(plan);
    std::map<std::uint32_t, std::set<NodeId>> asked;
    std::size_t next = 0;
    for (const history::Event& event : run.events) {
        if (event.type == history::EventType::invoke) {
            const Invocation& invocation = run.invocations.at(next++);
            EXPECT_EQ(invocation.pinned, !event.final_read && slots.of(event.client) < 4);
            if (!event.final_read) {
                EXPECT_EQ(slots.pinned(event.client), invocation.pinned);
                asked[slots.of(event.client)].insert(event.node);
            }
        }
        slots.see(event);
    }
    ASSERT_EQ(asked.size(), 6U);
    for (const auto& [slot, nodes] : asked) {
        EXPECT_EQ(nodes, std::set<NodeId>{slot % 3 + 1}) << slot;
    }
}

TEST(Clients, WithoutPinsEveryOperationMayTravel) {
    Plan plan = pinned_plan();
    plan.pinned_clients = 0;

    for (const Invocation& invocation : fake_run(plan).invocations) {
        EXPECT_FALSE(invocation.pinned);
    }
}

TEST(Clients, AListedOperationSaysItselfWhetherItIsPinned) {
    Plan plan = pinned_plan();
    plan.operations = {{.slot = 0, .node = 3, .at = milliseconds(5), .request = {"read", "a", {}}},
                       {.slot = 5,
                        .node = 2,
                        .at = milliseconds(9),
                        .request = {"read", "a", {}},
                        .pinned = true}};

    const FakeRun run = fake_run(plan);

    ASSERT_GE(run.invocations.size(), 2U);
    EXPECT_FALSE(run.invocations[0].pinned);
    EXPECT_TRUE(run.invocations[1].pinned);
    EXPECT_TRUE(ClientSlots(plan).pinned(5));
    EXPECT_FALSE(ClientSlots(plan).pinned(0));
}

/// Three rounds, 10 ms apart. The second slot has no operation in the second round.
Plan plan_with_rounds() {
    Plan plan = pinned_plan();
    plan.time_limit = seconds(60);
    plan.operations.emplace();
    for (const auto& [round, slot] :
         {std::pair{0, 0U}, {0, 1U}, {0, 1U}, {0, 1U}, {1, 0U}, {1, 2U}, {2, 1U}}) {
        plan.operations->push_back({.slot = slot,
                                    .at = round * milliseconds(10),
                                    .request = {"read", std::to_string(round), {}}});
    }
    return plan;
}

/// Returns the shortest time from a completion to an invocation of a later round.
Duration shortest_gap(const FakeRun& run) {
    std::vector<history::Event> events = run.events;
    std::erase_if(events, [](const history::Event& event) {
        return event.type == history::EventType::note || event.final_read;
    });
    EXPECT_EQ(events.size(), 2 * plan_with_rounds().operations->size());
    Duration shortest = Duration::max();
    for (const history::Event& ended : events) {
        for (const history::Event& begun : events) {
            if (ended.key < begun.key) {
                shortest = std::min(shortest, begun.time - ended.time);
            }
        }
    }
    return shortest;
}

TEST(Clients, ARoundWaitsForSlowAndUnansweredOperations) {
    Plan plan = plan_with_rounds();
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
        const FakeBehaviour behaviour{
            .seed = seed, .never_answers = 20, .fails = 20, .answer_within = milliseconds(500)};
        plan.operations_wait = false;
        EXPECT_LT(shortest_gap(fake_run(plan, behaviour)), Duration::zero()) << seed;

        plan.operations_wait = true;
        const FakeRun run = fake_run(plan, behaviour);
        EXPECT_EQ(run.problem, "") << seed;
        EXPECT_EQ(shortest_gap(run), milliseconds(10)) << seed;
        EXPECT_LT(run.realised.time_limit, seconds(6)) << seed;
    }
}

TEST(Clients, OfAProgramCountFromOne) {
    Plan plan = pinned_plan();
    plan.program = {"node"};

    const ClientSlots slots(plan);

    EXPECT_EQ(slots.of(1), 0U);
    EXPECT_EQ(slots.of(6), 5U);
    EXPECT_TRUE(slots.pinned(4));
    EXPECT_FALSE(slots.pinned(5));
}

}  // namespace
}  // namespace squall::harness
