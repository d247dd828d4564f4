// The load that nodes get with Plan::mix_period and Plan::clients_back_off.
#include "harness/run/mix.hpp"

#include <gtest/gtest.h>

#include "fake_cluster.hpp"
#include "harness/run/attempts.hpp"
#include "harness/run/plan/client_slots.hpp"
#include "harness/run/serving.hpp"
#include "model_store.hpp"

namespace squall::harness {
namespace {

/// Cuts off the leader for 2 s, at 1 s and then every 3 s.
Plan deposing_plan(int partitions) {
    Plan plan = audited_plan();
    plan.nodes = 3;
    plan.concurrency = 6;
    plan.pinned_clients = 3;
    plan.keys = 1;
    plan.time_limit = partitions * 3s + 1s;
    plan.fault_classes = {"partition"};
    plan.faults.clear();
    for (int i = 0; i < partitions; ++i) {
        plan.faults.push_back({.id = plan.faults.size() + 1,
                               .name = "partition",
                               .shape = "leader",
                               .at = 1s + i * 3s,
                               .duration = 2s});
    }
    plan.clients_back_off = true;
    plan.late_bound = 2s;
    return plan;
}

TEST(Mix, ExposesADeposedLeaderThatAnyWriteWouldSilence) {
    Plan plan = deposing_plan(8);
    EXPECT_EQ(audited_run({.deposed_reads = true}, plan).verdict, RunVerdict::valid);

    plan.mix_period = 900ms;

    EXPECT_EQ(audit_check(audited_run({.deposed_reads = true}, plan), "linearizable").verdict,
              checker::Verdict::invalid);
    EXPECT_EQ(audited_run({}, plan).verdict, RunVerdict::valid);
}

TEST(Mix, EveryWorkloadWithReadsFollowsIt) {
    for (const workloads::Workload* workload : workloads::workloads()) {
        Plan plan;
        plan.workload = workload->name();
        plan.time_limit = 2s;
        plan.rate = 100;
        plan.mix_period = 300ms;
        Mix mix(plan);
        int only_reads = 0;

        for (const history::Event& event : fake_run(plan, {.fails = 1}).events) {
            mix.advance(event.time, {});
            if (event.type == history::EventType::invoke && event.time < plan.time_limit &&
                mix.of(event.node) == Blend::only_reads) {
                ++only_reads;
                EXPECT_FALSE(is_write(event)) << plan.workload;
            }
        }

        EXPECT_EQ(only_reads > 0, can_only_read(plan)) << plan.workload;
    }
}

TEST(Mix, ATransferBecomesAReadOfTheWholeBank) {
    const auto bank = workloads::find_workload("bank")->generator({.slots = 1, .keys = 1});
    for (std::uint64_t ordinal = 0; ordinal < 10; ++ordinal) {
        const workloads::Request read = as_read(bank->operation(0, ordinal));
        EXPECT_EQ(read, bank->final_requests().front());
    }
}

TEST(Mix, ARedirectDoesNotBringAWriteToAShieldedNode) {
    const auto redirected = [](NodeMask avoided) {
        Attempts attempts({.node = 1, .request = {"write", "k", 1}, .avoided = avoided}, 3);
        static_cast<void>(attempts.start());
        return attempts.on_reply({.status = NodeReply::Status::not_leader, .leader = 2});
    };

    EXPECT_EQ(std::get<Attempts::Send>(redirected(0)).node, 2U);
    EXPECT_EQ(std::get<Attempts::Send>(redirected(node_bit(2))).node, 3U);
    EXPECT_EQ(std::get<Answer>(redirected(~NodeMask{})).outcome, history::Outcome::fail);
}

TEST(BackOff, MoreOperationsSucceedThanFailAlthoughMostClientsAreRefused) {
    Plan plan = deposing_plan(0);
    plan.time_limit = 4s;
    plan.rate = 200;
    plan.nodes = plan.concurrency = plan.pinned_clients = 5;
    const auto mostly_succeeds = [&plan] {
        int balance = 0;
        for (const history::Event& event : ModelStore(plan, {.forwards = false}).play().events) {
            balance += event.type == history::EventType::ok                                ? 1
                       : event.type == history::EventType::fail && event.function != "cas" ? -1
                                                                                           : 0;
        }
        return balance > 0;
    };

    EXPECT_TRUE(mostly_succeeds());
    plan.clients_back_off = false;
    EXPECT_FALSE(mostly_succeeds());
}

TEST(BackOff, ANodeThatHoldsItsClientsKeepsGettingReadsOfCurrentKeys) {
    Plan plan = deposing_plan(1);
    plan.operations_per_key = 12;
    const ClientSlots slots(plan);
    Time previous = 1500ms;
    int newest_key = 0;

    for (const history::Event& event : ModelStore(plan, {}).play().events) {
        if (event.type != history::EventType::invoke || event.final_read) {
            continue;
        }
        const int key = std::stoi(event.key.substr(1));
        EXPECT_GE(key, std::exchange(newest_key, key));
        if (event.node == 1 && event.time > previous && event.time < 3s) {
            EXPECT_LT(event.time - std::exchange(previous, event.time), 200ms);
        }
        if (slots.of(event.client) >= plan.concurrency) {
            EXPECT_TRUE(event.function == "read" && event.node == 1 && slots.pinned(event.client));
            EXPECT_LE(event.time, 3s);
        }
    }

    EXPECT_GT(previous, 2800ms);
}

TEST(BackOff, AListedOperationMayHaveASpareSlot) {
    Plan plan;
    plan.time_limit = 1s;
    plan.clients_back_off = true;
    plan.operations = {{.slot = slot_count(plan) - 1, .node = 2, .request = {"read", "k", {}}}};

    const Invocation first = fake_run(plan_from_json(to_json(plan), "plan")).invocations.at(0);

    EXPECT_EQ(ClientSlots(plan).of(first.client), slot_count(plan) - 1);
}

}  // namespace
}  // namespace squall::harness
