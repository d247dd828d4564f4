// Late responses, recovery and the basis, in whole runs against the model store.
#include <gtest/gtest.h>

#include "harness/run/operations.hpp"
#include "harness/run/own_entries.hpp"
#include "harness/run/plan/client_slots.hpp"
#include "harness/run/replica_reads.hpp"
#include "history/notes.hpp"
#include "model_store.hpp"

namespace squall::harness {
namespace {

constexpr Offers with_local_reads{.keys = true, .local_reads = true};
constexpr Offers with_digests{.keys = true, .digests = true};

Plan observed_plan() {
    Plan plan = audited_plan();
    plan.nodes = 3;
    observe_fully(plan);
    return plan;
}

Plan plan_with_disk_error() {
    Plan plan = observed_plan();
    nemesis::DiskFault disks;
    disks.rules[2].write_error = 1;
    plan.faults[0].action = disks;
    return plan;
}

::testing::AssertionResult mentions(const std::vector<std::string>& lines, const char* text) {
    const std::string all = ::testing::PrintToString(lines);
    return ::testing::AssertionResult(all.find(text) != std::string::npos) << all;
}

::testing::AssertionResult run_passes(const Results& results) {
    return ::testing::AssertionResult(results.verdict == RunVerdict::valid)
           << ::testing::PrintToString(results.reasons);
}

::testing::AssertionResult run_fails(const Results& results, const char* text) {
    return ::testing::AssertionResult(results.verdict == RunVerdict::invalid &&
                                      mentions(results.reasons, text))
           << ::testing::PrintToString(results.reasons);
}

Basis run_basis(const Results& results) {
    return results.basis.value_or(Basis{});
}

TEST(OwnEntries, NeedAWriteOrANewIndexInTheLeadersTerm) {
    ClusterWatch watch(3);
    OwnEntries own;
    const auto leads = [&](Time now, NodeId node, std::uint64_t term, std::uint64_t applied) {
        watch.observe(
            now, {.node = node, .up = true, .role = "leader", .term = term, .applied = applied});
        own.see(now, watch);
    };
    leads(1s, 2, 2, 8);
    own.see(2s, watch, 1500ms);
    EXPECT_TRUE(own.committed(true));

    leads(3s, 1, 8, 3);
    own.see(4s, watch, 2500ms);  // The earlier leader may have committed this write.
    EXPECT_FALSE(own.committed(false));

    leads(5s, 1, 8, 9);
    EXPECT_TRUE(own.committed(false));
    EXPECT_FALSE(own.committed(true));  // The index may be that of a restored snapshot.
}

TEST(RivalLeaders, FailConvergence) {
    EXPECT_TRUE(run_passes(audited_run({.pretender = 1}, observed_plan())));
    EXPECT_TRUE(
        run_fails(audited_run({.offers = with_local_reads, .pretender = 3}, observed_plan()),
                  "all claimed to lead"));

    Plan sharded = observed_plan();
    sharded.variants = {"several_leaders_per_term"};
    EXPECT_TRUE(run_passes(audited_run({.offers = with_local_reads, .pretender = 3}, sharded)));
}

TEST(ReplicaThatIgnoresOverwrites, DiffersOnTheKeysOfTheWorkload) {
    const StoreTraits broken{.offers = with_local_reads, .outdated = 3};
    Plan plan = observed_plan();
    EXPECT_TRUE(run_passes(audited_run(broken, plan)));

    plan.audit_workload_keys = true;
    EXPECT_TRUE(run_fails(audited_run(broken, plan), "replicas"));
    EXPECT_TRUE(run_passes(audited_run({.offers = with_local_reads, .lag = 500ms}, plan)));
}

/// The reads keep their object, so that the members of a set may come in any order.
TEST(ReplicaRequests, CoverCollectionsOnlyInTheAudit) {
    Plan plan;
    plan.workload = "set";
    const std::vector<workloads::Request> reads{{"read", "s0", {}, workloads::Object::set}};

    const auto requests = replica_requests(plan, with_local_reads, reads, true);

    ASSERT_EQ(requests.size(), 1U);
    EXPECT_EQ(requests.front().function, "local-read");
    EXPECT_EQ(requests.front().object, workloads::Object::set);
    EXPECT_TRUE(replica_requests(plan, with_local_reads, reads).empty());
}

TEST(LateResponses, AreChecked) {
    const Results correct = audited_run({.slow_reads = 4s}, observed_plan());

    EXPECT_TRUE(run_passes(correct));
    EXPECT_GT(run_basis(correct).timeouts.late, 0U);
    EXPECT_TRUE(run_fails(audited_run({.slow_reads = 4s, .slow_reads_lie = true}, observed_plan()),
                          "linearizable"));
}

TEST(LateResponses, BeyondTheBoundAreCountedInTheBasis) {
    for (Plan plan : {audited_plan(), observed_plan()}) {
        plan.faults.clear();
        plan.fault_classes.clear();

        const Results results =
            audited_run({.slow_reads = 1s + plan.late_bound, .slow_reads_lie = true}, plan);

        EXPECT_TRUE(run_passes(results));
        EXPECT_GT(run_basis(results).timeouts.unanswered, 0U);
        EXPECT_EQ(run_basis(audited_run({}, plan)).timeouts.unanswered, 0U);
    }
}

TEST(LateResponses, DoNotHoldUpTheirSlotsAndAreBounded) {
    Plan plan = observed_plan();
    plan.concurrency = 100;
    plan.rate = 0;
    ClientSlots slots(plan);
    std::uint32_t open = 0;
    std::uint32_t open_max = 0;

    for (const history::Event& event : ModelStore(plan, {.delay = 60s}).play().events) {
        if (event.type == history::EventType::invoke) {
            open_max = std::max(open_max, ++open);
            ASSERT_TRUE(event.final_read || event.node == slots.of(event.client) % plan.nodes + 1);
        } else if (event.client >= 0) {
            --open;
        }
        slots.see(event);
    }

    EXPECT_EQ(open_max, plan.concurrency + overdue_max);
    EXPECT_EQ(open, 0U);
}

TEST(LateResponses, StoreThatIsAlwaysLateIsAudited) {
    StoreTraits traits{.offers = with_local_reads, .delay = 1200ms};
    Plan plan = observed_plan();
    plan.write_once_rate = 1;

    EXPECT_TRUE(run_passes(audited_run(traits, plan)));
    traits.halted = 3;
    EXPECT_TRUE(run_fails(audited_run(traits, plan), "n3 is behind"));
}

TEST(HealedCluster, NodeThatOnlyReturnsErrorsIsDetected) {
    for (const Plan& plan : {audited_plan(), observed_plan()}) {
        for (const StoreTraits& traits :
             std::vector<StoreTraits>{{.broken = {{3, Reception::error}}},
                                      {.broken = {{3, Reception::silent}}},
                                      {.broken = {{3, Reception::error}}, .stop = 8s},
                                      {.broken = {{3, Reception::refusal}}},
                                      {.forwards = false, .broken = {{3, Reception::error}}},
                                      {.forwards = false,
                                      .followers = Reception::redirect,
                                      .broken = {{3, Reception::refusal}}}}) {
            EXPECT_TRUE(run_fails(audited_run(traits, plan), "n3 neither served nor redirected"));
        }
    }
    EXPECT_TRUE(run_fails(
        audited_run({.broken = {{2, Reception::error}, {3, Reception::error}}}, observed_plan()),
        "n2 neither served"));
}

TEST(HealedCluster, FollowersMayRedirectInAnyWay) {
    for (const Reception way : {Reception::error, Reception::refusal, Reception::redirect}) {
        const Results results = audited_run({.forwards = false, .followers = way}, observed_plan());

        EXPECT_TRUE(run_passes(results));
        EXPECT_EQ(audited_run({.forwards = false, .followers = way}).final_reads.fail, 0U);
        EXPECT_EQ(static_cast<bool>(mentions(results.remarks, "assumed to be redirects")),
                  way == Reception::error);
    }
    EXPECT_TRUE(run_passes(audited_run(
        {.offers = with_digests, .broken = {{3, Reception::redirect}}}, observed_plan())));
}

TEST(HealedCluster, FailoverMustSucceedHoweverReplicasAreCompared) {
    for (StoreTraits traits :
         std::vector<StoreTraits>{{},
                                  {.offers = with_local_reads},
                                  {.offers = with_digests, .tells_roles = false},
                                  {.offers = with_digests, .tells_roles = false, .forwards = false},
                                  {.offers = with_local_reads, .reads_need_leader = false},
                                  {.lease = 1s},
                                  {.offers = with_digests, .lease = 1s}}) {
        const Results correct = audited_run(traits, observed_plan());
        traits.fails_over = false;

        EXPECT_TRUE(run_passes(correct));
        EXPECT_EQ(run_basis(correct).failed_over, true);
        const Results stuck = audited_run(traits, observed_plan());
        EXPECT_TRUE(mentions(stuck.reasons, "did not serve again"));
        EXPECT_EQ(stuck.verdict, traits.tells_roles ? RunVerdict::invalid : RunVerdict::unknown);
    }
}

TEST(HealedCluster, SystemWithoutRolesOwesAFailoverIfItServedWithoutThatNodeBefore) {
    RunRecord record =
        ModelStore(observed_plan(), {.tells_roles = false, .fails_over = false}).play();
    EXPECT_EQ(judge(record, {}).verdict, RunVerdict::unknown);

    for (history::Event& event : record.events) {
        if (event.fault) {
            event.fault->targets = {{1, ""}};
        }
    }
    EXPECT_TRUE(run_fails(judge(record, {}), "did not serve again"));
}

TEST(HealedCluster, DamageFromTheFailoverIsDetected) {
    EXPECT_TRUE(run_fails(
        audited_run({.offers = with_digests, .wedged_by_failover = true}, observed_plan()),
        "n1 neither served"));
    EXPECT_EQ(
        audited_run({.offers = with_digests, .emptied_by_failover = true}, observed_plan()).verdict,
        RunVerdict::invalid);
}

TEST(HealedCluster, EveryNodeMustAlsoTakeOrRedirectWrites) {
    EXPECT_TRUE(
        run_fails(audited_run({.refuses_writes = 3}, observed_plan()), "n3 neither served"));
}

TEST(HealedCluster, FailoverNeedsNoAudit) {
    Plan plan = observed_plan();
    plan.audit = false;
    plan.write_once_rate = 0;

    EXPECT_TRUE(run_passes(audited_run({}, plan)));
    EXPECT_TRUE(run_fails(audited_run({.fails_over = false}, plan), "did not serve again"));
    plan.full_recovery = false;
    EXPECT_TRUE(run_passes(audited_run({.fails_over = false}, plan)));
}

TEST(HealedCluster, EveryNodeMustApplyTheCommittedEntries) {
    EXPECT_TRUE(run_passes(audited_run({.tells_applied = true}, observed_plan())));
    EXPECT_TRUE(run_fails(audited_run({.halted = 3, .tells_applied = true}, observed_plan()),
                          "n3 had not applied"));
}

TEST(HealedCluster, EveryMemberMustReturn) {
    Plan plan = observed_plan();
    plan.faults[0].action = nemesis::MemberFault{{2}, nemesis::MemberWay::replaced};
    plan.faults.push_back(plan.faults[0]);
    plan.faults[1].id = 2;
    plan.faults[1].at = 8s;

    EXPECT_TRUE(run_passes(audited_run({.promotion = 18s}, plan)));
    EXPECT_TRUE(
        run_fails(audited_run({.promotion = 999s}, plan), "the change of n2 is incomplete"));
    plan.faults.erase(plan.faults.begin());
    const Results unproven = audited_run({.promotion = 999s}, plan);
    EXPECT_EQ(unproven.verdict, RunVerdict::unknown);
    EXPECT_TRUE(mentions(unproven.reasons, "the change of n2 is incomplete"));
}

TEST(HealedCluster, NodeThatHaltedAfterADiskErrorIsRestartedFirst) {
    for (StoreTraits traits : std::vector<StoreTraits>{{.offers = with_local_reads, .halted = 2},
                                                       {.offers = with_digests, .halted = 2},
                                                       {.halted = 2, .tells_applied = true},
                                                       {.writes_end = 2500ms},
                                                       {.broken = {{2, Reception::error}}},
                                                       {.broken = {{2, Reception::refusal}}}}) {
        EXPECT_EQ(audited_run(traits, plan_with_disk_error()).verdict, RunVerdict::invalid);
        traits.restart_repairs = true;
        const Results repaired = audited_run(traits, plan_with_disk_error());

        EXPECT_TRUE(run_passes(repaired));
        EXPECT_TRUE(mentions(repaired.remarks, "restart of n2"));
        EXPECT_EQ(audited_run(traits, observed_plan()).verdict, RunVerdict::invalid);
    }
    EXPECT_FALSE(mentions(audited_run({}, plan_with_disk_error()).remarks, "restart"));
}

TEST(HealedCluster, RestartDoesNotHideHoles) {
    EXPECT_TRUE(
        run_fails(audited_run({.offers = with_local_reads, .forgetful = 2, .restart_repairs = true},
                              plan_with_disk_error()),
                  "n2 has holes"));
}

TEST(HealedCluster, StallExcusesDelaysButNoHoles) {
    const auto stalled = [](const StoreTraits& traits) {
        RunRecord record = ModelStore(observed_plan(), traits).play();
        record.lag = {2s, 2s};
        return judge(record, {});
    };

    for (const StoreTraits& traits : std::vector<StoreTraits>{
             {.offers = with_local_reads, .halted = 3}, {.fails_over = false}}) {
        const Results results = stalled(traits);
        EXPECT_EQ(results.verdict, RunVerdict::unknown);
        EXPECT_TRUE(mentions(results.reasons, "the machine stalled"));
    }
    EXPECT_TRUE(run_fails(stalled({.offers = with_local_reads, .forgetful = 2}), "n2 has holes"));
}

TEST(HealedCluster, ShortStallsExcuseOnlyIfTheyUseUpTheBound) {
    Plan plan = observed_plan();
    plan.timing = {20ms, 100ms, 200ms};
    plan.recovery_bound = 10s;
    RunRecord record = ModelStore(plan, {.fails_over = false}).play();
    const auto verdict = [&record](Duration worst, Duration sum) {
        record.lag = {
            .loop_lag_max = worst, .loop_lag_recovery_max = worst, .recovery_stalls = sum};
        return judge(record, {}).verdict;
    };

    EXPECT_EQ(verdict(150ms, 5s), RunVerdict::unknown);
    record.plan.service.clear();
    EXPECT_EQ(verdict(150ms, 5s), RunVerdict::invalid);
    EXPECT_EQ(verdict(150ms, 6s), RunVerdict::unknown);
    EXPECT_EQ(verdict(2s, 2s), RunVerdict::unknown);
}

TEST(HealedCluster, InterruptionDoesNotHideDifferingReplicas) {
    for (const Offers& offers : {with_local_reads, with_digests}) {
        EXPECT_TRUE(mentions(
            audited_run({.offers = offers, .forgetful = 2, .stop = 15s}, observed_plan()).reasons,
            "still differed"));
        EXPECT_TRUE(run_passes(audited_run({.offers = offers, .stop = 8s}, observed_plan())));
    }
}

TEST(SlowSystem, ContinuesUntilItHasEnoughOperationsWithinABound) {
    Plan plan = observed_plan();
    plan.write_once_rate = 2;
    const StoreTraits slow{.offers = with_digests, .delay = 900ms};

    plan.concurrency = 6;
    const Results extended = audited_run(slow, plan);
    EXPECT_TRUE(run_passes(extended));
    EXPECT_TRUE(mentions(extended.remarks, "so the run continued"));

    plan.full_recovery = false;
    EXPECT_TRUE(mentions(audited_run(slow, plan).reasons, "of 100 wanted"));

    plan.full_recovery = true;
    plan.concurrency = 2;
    RunRecord record = ModelStore(plan, slow).play();
    record.lag.loop_lag_max = 200ms;
    EXPECT_EQ(record.realised.time_limit, 40s);
    EXPECT_TRUE(mentions(judge(record, {}).reasons, "of 100 wanted; the machine was under load"));
}

TEST(RunBasis, ShowsShortOutagesAndTheTimeUnderFaults) {
    Plan plan = observed_plan();
    plan.write_once_rate = 100;
    plan.faults[0].action = nemesis::DiskFault{};
    plan.faults.push_back(plan.faults[0]);
    plan.faults[1].id = 2;
    plan.faults[1].at = 2500ms;

    const Basis basis = run_basis(
        audited_run({.offers = with_digests, .writes_end = 5100ms, .writes_resume = 6900ms}, plan));
    const Exposure exposure = basis.exposure.value_or(Exposure{});

    EXPECT_EQ(basis.serving.with_writes, 10U);
    EXPECT_EQ(exposure.window, 100ms);
    EXPECT_EQ(exposure.windows_with_writes, 82U);
    EXPECT_EQ(exposure.under_faults, 1500ms);
    EXPECT_EQ(exposure.by_class, (std::map<std::string, Duration>{{"pause", 1500ms}}));
    EXPECT_EQ(exposure.writes_verified, 150U);
    EXPECT_GT(exposure.writes, 150U);
}

TEST(RunBasis, StatesUnreadableResponsesAndUnfinishedFinalReads) {
    RunRecord record = ModelStore(observed_plan(), {}).play();
    ASSERT_FALSE(mentions(judge(record, {}).remarks, "could not be checked"));

    std::ranges::find(record.events, "not-leader", &history::Event::error)->error =
        "unexpected-answer";
    record.events.back().text = to_text(history::NotReadThrough{2, "did not answer a read"});

    EXPECT_TRUE(mentions(judge(record, {}).remarks, "1 response could not be checked"));
    EXPECT_TRUE(mentions(judge(record, {}).reasons, "the final reads ran out of time"));
}

}  // namespace
}  // namespace squall::harness
