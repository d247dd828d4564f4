// Faults that wait for messages: matching, the course of a run, plans and shrinking.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/run/run.hpp"
#include "harness/search/short_plan.hpp"
#include "harness/search/shrink/passes.hpp"
#include "harness/support/failure.hpp"
#include "nemesis/armed_triggers.hpp"
#include "nemesis/message_purpose.hpp"
#include "tests/harness/sim/plans.hpp"

namespace squall::harness::sim {
namespace {

using history::FaultPhase;
using nemesis::TriggerTarget;

/// Kills the leader at 1.5 s. A fault of each class then waits for a vote.
Plan plan_awaiting_a_vote(const std::vector<std::pair<std::string, TriggerTarget>>& faults) {
    Plan plan = calm_plan(1);
    plan.nodes = 3;
    plan.faults = {{.id = 1,
                    .name = "kill",
                    .shape = "leader",
                    .at = milliseconds(1500),
                    .duration = seconds(2)}};
    for (const auto& [name, target] : faults) {
        plan.faults.push_back(
            {.id = plan.faults.size() + 1,
             .name = name,
             .shape = name == "message" ? "drop" : "one",
             .at = milliseconds(1500),
             .duration = milliseconds(10),
             .when = nemesis::Trigger{.kind = "vote_reply granted=true pre_vote=false",
                                      .within = seconds(2),
                                      .target = target}});
    }
    return plan;
}

TEST(Triggers, AKindHasTheBooleanFieldsOutsideOfArraysAndStrings) {
    EXPECT_EQ(nemesis::json_message_kind(
                  "a b", R"({"z":true,"log":[{"x":true}],"s":"\"y\":true","o":{"ok": false}})"),
              "a_b ok=false z=true");
    EXPECT_EQ(nemesis::json_message_kind("", R"({"\)"), "");
    EXPECT_TRUE(nemesis::is_of_kind("vote ok=true", "vote"));
    EXPECT_FALSE(nemesis::is_of_kind("vote_reply", "vote"));
}

TEST(Triggers, APurposeIsGuessedInSeveralDialects) {
    for (const auto& [kind, purpose] : {std::pair{"RequestVote", "@candidacy"},
                                        {"vote_request pre_vote=false", "@candidacy"},
                                        {"vote_request pre_vote=true", ""},
                                        {"vote_reply granted=true pre_vote=false", "@vote"},
                                        {"request_vote_ok vote_granted=false", ""},
                                        {"logRequest", "@append"},
                                        {"MsgAppResp reject=false", "@acceptance"},
                                        {"append_entries_res success=false", "@rejection"},
                                        {"install-snapshot done=true", "@snapshot"},
                                        {"timeout_now", "@transfer"},
                                        {"write", ""}}) {
        EXPECT_EQ(nemesis::purpose_of(kind), purpose) << kind;
    }
}

TEST(Triggers, ExposeAStaleAppendThatTimedFaultsMiss) {
    const auto failures = [](const char* bug, bool triggers) {
        int count = 0;
        for (std::uint64_t seed = 1; seed <= 50; ++seed) {
            Plan plan =
                search::short_plan(swarm_plan(seed), {.triggers = triggers, .narrow_links = false});
            plan.bug = bug;
            plan.extra_checks.clear();
            count += problems(simulate(plan).record).empty() ? 0 : 1;
        }
        return count;
    };
    EXPECT_GT(failures("stale-leader-ae-accepted", true),
              failures("stale-leader-ae-accepted", false));
    EXPECT_EQ(failures("", true), 0);
}

TEST(Triggers, CountOnlyEventsAfterASilenceAndFireOnce) {
    nemesis::ArmedTriggers triggers;
    const auto fires = [&](NodeId node, std::string_view kind) {
        return !triggers.see({}, {.node = node, .kind = kind}).empty();
    };
    EXPECT_FALSE(fires(1, "a"));
    triggers.arm(7, {.quiet = seconds(1), .skip = 1});

    EXPECT_FALSE(fires(1, "a"));
    EXPECT_FALSE(fires(1, "b"));
    EXPECT_TRUE(fires(2, "a"));
    EXPECT_FALSE(fires(3, "a"));
    EXPECT_TRUE(triggers.holds(2));
    triggers.disarm(7);
    EXPECT_FALSE(triggers.holds(2));
}

TEST(Triggers, SeveralFaultsFollowOneEventAndMeetItsMessage) {
    const RunRecord record = simulate(plan_awaiting_a_vote({{"kill", TriggerTarget::source},
                                                            {"message", TriggerTarget::receiver}}))
                                 .record;

    const auto* killed = find_fault(record, 2, FaultPhase::begin);
    const auto* dropped = find_fault(record, 3, FaultPhase::end);
    ASSERT_TRUE(killed != nullptr && dropped != nullptr);
    EXPECT_THAT(
        killed->detail,
        ::testing::HasSubstr("pre_vote=false from n" + std::to_string(killed->targets.at(0).node)));
    EXPECT_EQ(dropped->effect.at("messages_dropped"), 1);
    EXPECT_THAT(problems(record), ::testing::IsEmpty());
}

TEST(Triggers, AFaultWithoutItsEventIsSkipped) {
    Plan plan =
        plan_awaiting_a_vote({{"kill", TriggerTarget::source}, {"pause", TriggerTarget::both}});
    plan.faults.erase(plan.faults.begin());
    plan.faults.back().when->within = seconds(100);

    const RunRecord record = simulate(plan).record;

    EXPECT_NE(find_fault(record, 2, FaultPhase::skipped), nullptr);
    EXPECT_NE(find_fault(record, 3, FaultPhase::skipped), nullptr);
    EXPECT_TRUE(record.realised.faults.empty());
}

TEST(Triggers, ANodeIsReleasedEvenIfItsFaultNeverBegins) {
    harness::Run run(plan_awaiting_a_vote({{"pause", TriggerTarget::source}}));
    const auto disarms = [&run](int ms, const Input& input) {
        return std::ranges::count_if(run.on(milliseconds(ms), input), [](const RunAction& action) {
            return std::holds_alternative<Disarm>(action);
        });
    };

    EXPECT_EQ(disarms(0, Wake{}), 0);
    EXPECT_EQ(disarms(1500, Wake{}), 0);
    EXPECT_EQ(disarms(1600, Triggered{2, 1, 2}), 0);
    EXPECT_EQ(disarms(1650, Wake{}), 1);
    EXPECT_EQ(disarms(1700, FaultBegun{2}), 0);
}

TEST(Triggers, ARealisedPlanNamesTheKindAndReplaysExactly) {
    for (std::uint32_t skip = 0; skip < 6; ++skip) {
        Plan plan = plan_awaiting_a_vote({{"partition", TriggerTarget::source}});
        plan.faults.back().when = {.quiet = milliseconds(100), .skip = skip, .within = seconds(2)};
        const RunRecord record = simulate(plan).record;

        const Plan stored = plan_from_json(to_json(record.realised), "plan");

        EXPECT_NE(stored.faults.at(1).when->kind, "");
        EXPECT_EQ(history_text(simulate(stored).record), history_text(record));
    }
}

TEST(Triggers, ARunThatOutlastedItsTimeLimitReplaysExactly) {
    Plan plan = plan_awaiting_a_vote({{"partition", TriggerTarget::source}});
    plan.fault_classes = {"pause"};  // No entry has this class, so it is retried.
    plan.retry_faults = true;
    plan.mix_period = milliseconds(200);
    const RunRecord record = simulate(plan).record;

    ASSERT_GT(record.realised.time_limit, plan.time_limit);
    // The note that ends the phase and the end of the last fault may change places.
    const auto comparable = [end = record.realised.time_limit](RunRecord each) {
        std::erase_if(each.events,
                      [end](const history::Event& event) { return event.time >= end; });
        return history_text(each);
    };
    EXPECT_EQ(comparable(simulate(record.realised).record), comparable(record));
}

TEST(Triggers, ShrinkingOffersTheTimeOfTheEvent) {
    const RunRecord record =
        simulate(plan_awaiting_a_vote({{"kill", TriggerTarget::source}})).record;
    const auto began = std::ranges::find_if(
        record.events, [](const auto& event) { return event.fault && event.fault->id == 2; });

    const Plan timed = shrink::timed_faults(record.realised)->next(record.realised).value();

    EXPECT_FALSE(timed.faults.back().when);
    EXPECT_EQ(timed.faults.back().at, began->time + Duration(1));
}

TEST(Triggers, AWrongConditionIsRefusedWithItsField) {
    for (const auto& [field, wrong] : {std::pair{"when.event", R"("sent")"},
                                       {"when.target", R"("fsync")"},
                                       {"when.node", R"("message","node":4)"}}) {
        std::string text = to_json(plan_awaiting_a_vote({{"kill", TriggerTarget::receiver}}));
        text.replace(text.find(R"("message")"), 9, wrong);
        EXPECT_THAT([&text] { static_cast<void>(plan_from_json(text, "plan")); },
                    ::testing::ThrowsMessage<Failure>(::testing::HasSubstr(field)));
    }
}

TEST(Triggers, AtLeastHalfOfTheFaultsOfShortPlansStayTimed) {
    int timed = 0;
    int triggered = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const Plan plan = search::short_plan(swarm_plan(seed), {});
        for (const auto& fault : plan_from_json(to_json(plan), "plan").faults) {
            ++(fault.when ? triggered : timed);
        }
    }
    EXPECT_GE(timed, triggered);
    EXPECT_GT(8 * triggered, timed);
}

}  // namespace
}  // namespace squall::harness::sim
