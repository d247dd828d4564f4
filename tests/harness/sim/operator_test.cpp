// Operator procedures and slow disks: each takes effect and the correct Raft passes. The bugs that
// they exposed are detected by the ordinary swarm.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/members.hpp"
#include "harness/run/node_flags.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/systems/raft_node.hpp"
#include "harness/verdict/judge/availability.hpp"
#include "harness/verdict/judge/catch_up.hpp"
#include "nemesis/member_words.hpp"
#include "tests/harness/sim/plans.hpp"
#include "tests/recorded_seeds.hpp"

namespace squall::harness::sim {
namespace {

using nemesis::MemberFault;
using nemesis::MemberWay;
using nemesis::ReplacementId;
using ::testing::IsEmpty;

std::vector<MemberFault> all_procedures() {
    return {{{2, 3, 4, 5}, MemberWay::joining},
            {{1, 2, 3, 4}, MemberWay::replaced, {.id = ReplacementId::same}},
            {{2}, MemberWay::replaced, {.id = ReplacementId::same, .new_address = true}},
            {{2},
             MemberWay::replaced,
             {.id = ReplacementId::fresh, .new_address = true, .priority = 3}},
            {{2}, MemberWay::wiped, {.id = ReplacementId::same}},
            {{2}, MemberWay::voter, {.new_address = true}},
            {{2}, MemberWay::voter, {.absent_joiner = true}},
            {{2},
             MemberWay::voter,
             {.timing_percent = 150,
              .clock_drift_permille = 100,
              .max_append_bytes = 64,
              .max_uncommitted_bytes = 512}},
            {{1, 2, 3, 4, 5},
             MemberWay::voter,
             {.flags = {{"timeouts", 200}, {"max-sessions", 0}, {"snapshot-interval", 10}}}}};
}

TEST(Procedures, TakeEffectAndSurviveThePlanFormat) {
    for (const MemberFault& fault : all_procedures()) {
        SCOPED_TRACE(nemesis::describe(fault));
        Plan plan = plan_with("operator", fault);
        if (fault.way == MemberWay::joining) {
            plan.faults.front().at = {};
        }
        EXPECT_EQ(plan_from_json(to_json(plan), "plan").faults.front().action,
                  nemesis::Action(fault));

        const RunRecord record = simulate(plan).record;

        EXPECT_THAT(problems(record), IsEmpty());
        const history::FaultRecord* end = find_fault(record, 1, history::FaultPhase::end);
        ASSERT_NE(end, nullptr);
        EXPECT_EQ(end->effect.at("members_changed"), std::ssize(fault.nodes));
        EXPECT_EQ(founders_of(record.realised), founders_of(plan));
    }
}

TEST(Procedures, EveryFlagChangesTheCommandLineOfARealNode) {
    Plan plan = calm_plan(1);
    plan.limits.emplace();
    const auto arguments = [&plan](const std::vector<nemesis::FlagChange>& flags) {
        return with_process_flags(systems::raft_node().arguments(with_flags(plan, flags), {}),
                                  flags);
    };
    for (const std::string_view name : nemesis::flag_names) {
        const auto usual = arguments({{std::string(name), 100}});
        EXPECT_NE(arguments({{std::string(name), 0}}), usual) << name;
        EXPECT_NE(arguments({{std::string(name), 200}}), usual) << name;
        EXPECT_LE(std::ranges::count(usual, "--" + std::string(name)), 1) << name;
    }
    EXPECT_EQ(arguments({{"timeouts", 100}, {"max-sessions", 100}}), arguments({}));
    EXPECT_EQ(arguments({{std::string(ignore_settings_flag)}}).back(), "--ignore-settings");
}

TEST(Procedures, FlagsHoldUntilTheyAreHealed) {
    const Simulation simulation = simulate(
        plan_with("operator",
                  MemberFault{{2}, MemberWay::voter, {.flags = {{"snapshot-interval", 0}}}}),
        {.keep_traces = true});
    std::map<std::uint64_t, int> snapshots;
    for (const checker::TraceRecord& record : simulation.traces) {
        if (record.node == 2 && std::holds_alternative<checker::TraceSnapshot>(record.body)) {
            ++snapshots[record.incarnation];
        }
    }
    EXPECT_GT(snapshots[2], 5 * (snapshots[1] + snapshots[3] + 1));
}

TEST(Procedures, APriorityMakesItsNodeTheLeader) {
    for (NodeId node = 1; node <= 5; ++node) {
        const Simulation simulation =
            simulate(plan_with("operator", MemberFault{{node}, MemberWay::voter, {.priority = 1}}),
                     {.keep_traces = true});
        NodeId leader = 0;
        for (const checker::TraceRecord& record : simulation.traces) {
            const auto* role = std::get_if<checker::TraceRole>(&record.body);
            leader = role != nullptr && role->role == "leader" ? record.node : leader;
        }
        EXPECT_EQ(leader, node);
    }
}

/// Three nodes, of which `nodes` have the rule from `at` until the end of the run.
Plan with_disks(const std::vector<NodeId>& nodes, const nemesis::DiskRule& rule, Time at) {
    nemesis::DiskFault disks;
    for (const NodeId node : nodes) {
        disks.rules[node] = rule;
    }
    Plan plan = plan_with("disk", disks);
    plan.nodes = 3;
    plan.time_limit = seconds(25);
    plan.faults.front().at = at;
    plan.faults.front().duration = plan.time_limit - at;
    return plan;
}

TEST(FaultyDisk, OfAnyOneNodeLeavesTheClusterAvailable) {
    for (const nemesis::DiskRule& rule :
         {nemesis::DiskRule{.stuck = true}, {.sync_delay = seconds(2)}}) {
        int detected = 0;
        for (NodeId node = 1; node <= 3; ++node) {
            Plan plan = with_disks({node}, rule, seconds(2));
            const checker::Check check = availability_check(simulate(plan).record);
            EXPECT_EQ(check.verdict, checker::Verdict::valid) << check.reason;
            EXPECT_FALSE(check.idle);
            plan.bug = "stuck-leader-stays";
            detected +=
                availability_check(simulate(plan).record).verdict == checker::Verdict::invalid ? 1
                                                                                               : 0;
        }
        EXPECT_EQ(detected, 1) << "one of the three leads";
    }
}

TEST(FaultyDisk, AllSlowerThanTheElectionTimeoutStillServeWrites) {
    for (const int delay_ms : {320, 700}) {
        Plan plan =
            with_disks({1, 2, 3}, {.sync_delay = milliseconds(delay_ms)}, milliseconds(100));
        plan.operation_timeout = seconds(5);
        const RunRecord record = simulate(plan).record;

        EXPECT_GT(std::ranges::count_if(record.events,
                                        [](const history::Event& event) {
                                            return event.type == history::EventType::ok &&
                                                   event.function == "write" &&
                                                   event.time < seconds(25);
                                        }),
                  10)
            << delay_ms;
    }
}

TEST(SnapshotThread, DelaysEverySnapshot) {
    const auto first_snapshot = [](Duration snapshot_time) {
        Plan plan = calm_plan(1);
        plan.snapshot_time = snapshot_time;
        const Simulation simulation = simulate(plan, {.keep_traces = true});
        EXPECT_THAT(problems(simulation.record), IsEmpty());
        const auto found =
            std::ranges::find_if(simulation.traces, [](const checker::TraceRecord& record) {
                return record.node == 1 &&
                       std::holds_alternative<checker::TraceSnapshot>(record.body);
            });
        return found == simulation.traces.end() ? 0 : found->raw_time_ns;
    };
    EXPECT_GT(first_snapshot(milliseconds(500)), first_snapshot({}));
}

TEST(Mistakes, TakeEffectAndSurviveThePlanFormat) {
    using enum nemesis::Mistake;
    for (const nemesis::Mistake mistake :
         {old_machine, foreign, damage, request, original, backup, clone, join}) {
        const MemberFault fault{{2},
                                mistake == old_machine ? MemberWay::replaced
                                : mistake == join      ? MemberWay::learner
                                                       : MemberWay::voter,
                                {.id = ReplacementId::same, .mistake = mistake, .choice = 1}};
        SCOPED_TRACE(nemesis::describe(fault));
        const Plan plan = plan_with("operator", fault);
        EXPECT_EQ(plan_from_json(to_json(plan), "plan").faults.front().action,
                  nemesis::Action(fault));

        const RunRecord record = simulate(plan).record;

        EXPECT_THAT(problems(record), IsEmpty());
        EXPECT_EQ(find_fault(record, 1, history::FaultPhase::end)->effect.at("mistakes_made"), 1);
        EXPECT_EQ(std::ranges::count(record.trace_checks, "stray-machines", &checker::Check::name),
                  mistake <= foreign || mistake == original || mistake == clone ? 1 : 0);
    }
}

TEST(Mistakes, ACloneWaitsUntilEveryNodeKnowsTheDisks) {
    const auto clone_ran = [](bool one_node_lags) {
        Plan plan = plan_with(
            "operator", MemberFault{{2}, MemberWay::voter, {.mistake = nemesis::Mistake::clone}});
        if (one_node_lags) {
            plan.faults.push_back({.id = 2,
                                   .name = "kill",
                                   .duration = plan.time_limit,
                                   .action = nemesis::KillFault{{3}}});
            std::ranges::sort(plan.faults, {}, &nemesis::PlannedFault::at);
        }
        const RunRecord record = simulate(plan).record;
        return find_fault(record, 1, history::FaultPhase::end)->effect.at("mistakes_made") == 1;
    };

    EXPECT_TRUE(clone_ran(false));
    EXPECT_FALSE(clone_ran(true));
}

TEST(Mistakes, ANodeThatReportsItsLossDeviatesFromNoRule) {
    Plan plan = plan_with(
        "operator", MemberFault{{2}, MemberWay::voter, {.mistake = nemesis::Mistake::backup}});
    plan.extra_checks = {"step-rules"};

    const RunRecord record = simulate(plan).record;

    EXPECT_EQ(find_fault(record, 1, history::FaultPhase::end)->effect.at("mistakes_made"), 1);
    const auto rules = std::ranges::find(record.trace_checks, "step-rules", &checker::Check::name);
    ASSERT_NE(rules, record.trace_checks.end());
    EXPECT_THAT(rules->deviations, IsEmpty());
}

TEST(Mistakes, ABackupThatNoLeaderRevealsIsTakenBack) {
    int undone = 0;
    for (int cut_ms = 100; cut_ms <= 500; cut_ms += 25) {
        Plan plan = plan_with(
            "operator", MemberFault{{2}, MemberWay::voter, {.mistake = nemesis::Mistake::backup}});
        plan.rate = 100;
        nemesis::LinkFault deaf;
        for (const NodeId from : {1U, 3U, 4U, 5U}) {
            deaf.rules[{from, 2}].cut = true;
        }
        const nemesis::PlannedFault restore = plan.faults.front();
        plan.faults.push_back({.id = 2,
                               .name = "partition",
                               .at = restore.at + milliseconds(cut_ms),
                               .duration = restore.duration,
                               .action = deaf});

        const Simulation simulation = simulate(plan, {.keep_traces = true});

        EXPECT_THAT(problems(simulation.record), IsEmpty()) << cut_ms;
        const auto exchanges = std::ranges::count_if(simulation.traces, [](const auto& record) {
            const auto* init = std::get_if<checker::TraceInit>(&record.body);
            return init != nullptr && init->replaced;
        });
        const auto noticed =
            find_fault(simulation.record, 1, history::FaultPhase::end)->effect.at("mistakes_made");
        EXPECT_EQ(noticed, exchanges == 1 ? 1 : 0) << cut_ms;
        undone += exchanges == 2 ? 1 : 0;
    }
    EXPECT_GT(undone, 0);
}

TEST(Procedures, UnworkableTimeoutsAreClearedEvenAfterTheLeaderHasDied) {
    for (const std::uint32_t percent : {1U, 100'000U}) {
        Plan plan =
            plan_with("operator", MemberFault{{2}, MemberWay::voter, {.timing_percent = percent}});
        plan.faults.front().duration = seconds(1);
        plan.faults.push_back({.id = 2,
                               .name = "kill",
                               .at = plan.faults.front().at + milliseconds(500),
                               .duration = milliseconds(100),
                               .action = nemesis::KillFault{{1, 2, 3, 4, 5}}});

        const RunRecord record = simulate(plan).record;

        EXPECT_THAT(problems(record), IsEmpty()) << percent;
        EXPECT_EQ(find_fault(record, 1, history::FaultPhase::end)->effect.at("members_changed"), 1);
    }
}

TEST(Procedures, ANodeIgnoresUnworkableTimeoutsUntilItsLogClearsThem) {
    const Plan plan =
        plan_with("operator", MemberFault{{2}, MemberWay::voter, {.timing_percent = 100'000}});
    MembersBook book(plan, ReplacementId::fresh, [](NodeId, std::uint32_t) { return ""; });
    book.begin(1, {"operator", "", {2}, *plan.faults.front().action});
    book.heal(1);
    LeaderView leader{.node = 1, .term = 1, .settled = true};
    for (NodeId node = 1; node <= plan.nodes; ++node) {
        leader.places[node] = Place::voter;
        book.see_commit(node, node == 3 ? 9 : 11);
    }

    for (NodeId round = 0; round <= plan.nodes; ++round) {
        EXPECT_THAT(book.see(leader).moved, ::testing::Not(::testing::Contains(3)));
    }

    EXPECT_FALSE(ignores_settings(book.identity(4).flags));
    book.see_commit(3, 11);
    EXPECT_EQ(book.see(leader).moved, std::vector<NodeId>{3});
}

TEST(Mistakes, AStrayMachineThatCrashesAtItsStartIsAFinding) {
    Plan plan = plan_with(
        "operator",
        MemberFault{{2},
                    MemberWay::replaced,
                    {.id = ReplacementId::same, .mistake = nemesis::Mistake::old_machine}});
    plan.snapshot_interval = 5;
    plan.bug = "off-by-one-apply";
    EXPECT_THAT(problems(simulate(plan).record),
                ::testing::Contains(::testing::HasSubstr("beside n2 crashed")));
}

TEST(Mistakes, ARequestBesideADeadNodeLeavesTheClusterAvailable) {
    Plan plan = plan_with("kill", nemesis::KillFault{{3}});
    plan.nodes = 3;
    plan.rate = 20;
    plan.time_limit = plan.faults.front().duration = seconds(25);
    plan.faults.push_back({.id = 2, .name = "operator", .at = seconds(5), .duration = seconds(1)});
    int detected = 0;
    for (std::uint32_t choice = 1; choice <= 5; ++choice) {
        plan.faults.back().action = MemberFault{
            {2}, MemberWay::voter, {.mistake = nemesis::Mistake::request, .choice = choice}};
        plan.bug.clear();
        EXPECT_EQ(availability_check(simulate(plan).record).verdict, checker::Verdict::valid);
        plan.bug = "removal-without-quorum";
        detected +=
            availability_check(simulate(plan).record).verdict == checker::Verdict::invalid ? 1 : 0;
    }
    EXPECT_GT(detected, 0);
}

TEST(FormerBugOfIdentity, AReplacedMachineLeads) {
    Plan plan;
    const auto leads = [&plan](std::uint64_t seed) {
        plan = calm_plan(seed);
        plan.nodes = 3;
        plan.rate = 10;
        plan.time_limit = seconds(30);
        plan.fault_classes = {"operator", "kill"};
        plan.fault_interval = seconds(1);
        plan.bug = "old-machine-leads";
        materialise_faults(plan);
        return std::ranges::any_of(problems(simulate(plan).record), [](const std::string& problem) {
            return problem.find("became a leader after it was replaced") != std::string::npos;
        });
    };
    ASSERT_TRUE(recorded_seeds::find("former/old-machine-leads", {.last = 5000}, leads));
    plan.bug.clear();
    EXPECT_THAT(problems(simulate(plan).record), IsEmpty());
}

class FormerBug : public ::testing::TestWithParam<const char*> {};

TEST_P(FormerBug, IsDetectedByTheSwarmInAPlanThatTheCorrectBuildPasses) {
    const auto fails = [](const Plan& plan) {
        const RunRecord record = simulate(plan).record;
        return !problems(record).empty() ||
               availability_check(record).verdict == checker::Verdict::invalid ||
               catch_up_check(record).value_or(checker::Check{}).verdict ==
                   checker::Verdict::invalid;
    };
    const auto shows = [&](std::uint64_t seed) {
        Plan plan = swarm_plan(seed);
        plan.bug = GetParam();
        return fails(plan);
    };

    const auto found =
        recorded_seeds::find(std::string("former/") + GetParam(), {.last = 2000}, shows);

    ASSERT_TRUE(found) << "not detected";
    EXPECT_FALSE(fails(swarm_plan(*found))) << "seed " << *found;
}

INSTANTIATE_TEST_SUITE_P(,
                         FormerBug,
                         ::testing::Values("rejoined-campaigns",
                                           "refuses-newcomers",
                                           "stuck-leader-stays",
                                           "former-server-reply",
                                           "absent-joiner-blocks",
                                           "address-ignored",
                                           "old-machine-captures-link",
                                           "foreign-log-merged",
                                           "truncation-as-torn",
                                           "snapshot-after-snapshot",
                                           "joiner-chases-commit",
                                           "local-session-limit",
                                           "move-keeps-disk",
                                           "timeouts-stay-short",
                                           "restored-node-votes",
                                           "lease-promised-late",
                                           "join-promotes-learner"));

}  // namespace
}  // namespace squall::harness::sim
