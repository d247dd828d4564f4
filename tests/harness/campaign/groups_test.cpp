// The pure parts of working past known failures: names, steering, and the comparison by groups.
#include <gtest/gtest.h>

#include "harness/jobs/campaign/failure_groups.hpp"
#include "harness/jobs/compare/group_tally.hpp"
#include "harness/run/plan/draws.hpp"
#include "harness/search/avoidance.hpp"

namespace squall::harness::campaign {
namespace {

std::vector<triage::Symptom> symptoms_with(std::vector<checker::Check> checks,
                                           const std::vector<checker::TraceRecord>& traces = {}) {
    Results results;
    results.command = "sim";
    results.plan.system = host_system;
    results.checks = std::move(checks);
    for (checker::Check& check : results.checks) {
        check.verdict = checker::Verdict::invalid;
    }
    return triage::symptoms_of(results, {}, traces);
}

TEST(Symptoms, PanicsDifferByTheirWordsButNotByTheirData) {
    const auto group = [](const char* panic) {
        return symptoms_with({{.name = "no-crash", .details = {"n1: panic", panic}}}).at(0).group;
    };

    EXPECT_EQ(group("0xc01f is not in [1 2 3] after 1.5s"), group("0xa2 is not in [7] after 3ms"));
    EXPECT_NE(group("index 3 is missing"), group("term 3 is missing"));
}

TEST(Symptoms, ACrashExplainsAnOutageButNoInconsistency) {
    EXPECT_EQ(symptoms_with({{.name = "no-crash"}, {.name = "progress"}}).size(), 1U);
    EXPECT_EQ(symptoms_with({{.name = "no-crash"}, {.name = "vote-once"}}).at(1).group,
              "vote-once");
}

TEST(Symptoms, OutagesDifferByTheStateOfTheCluster) {
    std::vector<checker::TraceRecord> traces;
    const auto after = [&traces](const checker::TraceBody& body, std::size_t times = 1) {
        traces.insert(traces.end(), times, {.node = 1, .raw_time_ns = 1, .body = body});
        return symptoms_with({{.name = "progress"}}, traces).at(0).group;
    };

    EXPECT_EQ(after(checker::TraceRole{"candidate", 1}), "progress (no leader)");
    EXPECT_EQ(after(checker::TraceRole{"leader", 1}), "progress (stable leader)");
    EXPECT_EQ(after(checker::TraceConfiguration{.voters = {2}}), "progress (removed leader)");
    EXPECT_EQ(after(checker::TraceSnapshot{.installed = true}, 5),
              "progress: a node receives snapshots repeatedly");
}

Plan plan_with_two_settings(std::uint64_t seed) {
    Plan plan;
    plan.seed = seed;
    plan.host_settings = {{"bad", std::to_string(seed % 2)}, {"other", std::to_string(seed % 3)}};
    return plan;
}

TEST(KnownFailures, TheirSettingIsNamedAndSampledLessButNotExcluded) {
    search::Avoidance avoidance;
    FailureGroups groups;
    for (std::uint64_t seed = 0; seed < 60; ++seed) {
        const Plan plan = plan_with_two_settings(seed);
        avoidance.add(search::ingredients_of(plan), seed % 2 == 1);
        groups.add_run(plan, seed % 2 == 1);
        if (seed % 2 == 1) {
            groups.add(plan, {.group = "panic", .check = "no-crash"}, "");
        }
    }
    std::uint64_t bad = 0;
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
        bad += search::plan_avoiding(avoidance.rates(), seed, plan_with_two_settings).seed % 2;
    }

    EXPECT_EQ(groups.needed_settings(groups.all().at(0)), (SettingValues{{"bad", {"1"}}}));
    EXPECT_EQ(avoidance.rates().size(), 1U);
    EXPECT_GT(bad, 15U);
    EXPECT_LT(bad, 55U);
}

/// Compares sides that fail independently. Each has a rate per thousand for every group.
compare::GroupTally tally_of_rates(std::uint64_t seed,
                                   const std::vector<std::uint64_t>& base,
                                   const std::vector<std::uint64_t>& patch,
                                   const std::string& quarantine = "") {
    Draws draws(seed);
    const auto side = [&](const std::vector<std::uint64_t>& rates) {
        compare::SideOutcome outcome{.judged = true};
        for (std::size_t i = 0; i < rates.size() && outcome.groups.empty(); ++i) {
            if (draws.between(1, 1000) <= rates[i]) {
                outcome.safety = {"no-crash"};
                outcome.groups = {{std::to_string(i), "no-crash", quarantine}};
            }
        }
        return outcome;
    };
    const auto next = [&] {
        return compare::PairOutcome{
            .seed = draws.bits(), .base = side(base), .patch = side(patch), .by_groups = true};
    };
    compare::GroupTally tally(0.002);
    for (int pairs = 0; pairs < 300 && tally.proofs().empty(); ++pairs) {
        const compare::PairOutcome pair = next();
        tally.add(pair);
        for (const compare::FailedGroup& group : pair.patch.groups) {
            while (tally.wants_variation(group.name)) {
                tally.add_variation(group.name, next());
            }
        }
    }
    return tally;
}

TEST(KnownFailures, APatchThatOnlyShiftsSchedulesPasses) {
    const std::vector<std::uint64_t> rates{300, 50, 10, 3, 1};
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        const compare::GroupTally tally = tally_of_rates(seed, rates, rates);

        EXPECT_TRUE(tally.proofs().empty() && tally.doubts().empty()) << seed;
    }
}

TEST(KnownFailures, AFailingBaseLowersTheStatedSensitivity) {
    EXPECT_EQ(tally_of_rates(1, {}, {}).seeds_for_doubt(), 1U);
    EXPECT_EQ(tally_of_rates(1, {100}, {100}).seeds_for_doubt(), 6U);
}

TEST(KnownFailures, ANewOrMoreFrequentGroupFailsThePatch) {
    using enum compare::GroupTally::State;

    EXPECT_EQ(tally_of_rates(1, {300}, {300, 50}).state("1"), introduced);
    EXPECT_EQ(tally_of_rates(1, {100}, {350}, "old").state("0"), more_frequent);
}

TEST(KnownFailures, ARareFailureOnACleanBaseNeedsAnEntryToPass) {
    EXPECT_FALSE(tally_of_rates(1, {}, {10}).doubts().empty());
    EXPECT_TRUE(tally_of_rates(1, {}, {10}, "old").doubts().empty());
}

TEST(KnownFailures, ABaseThatAlwaysFailsAllowsNoPassButAFixThatRevealsMoreIsNotBlamed) {
    const compare::GroupTally tally = tally_of_rates(1, {1000}, {0, 1000});

    EXPECT_TRUE(tally.proofs().empty());
    EXPECT_FALSE(tally.doubts().empty());
}

TEST(KnownFailures, AKnownCrashDoesNotExcuseANewKindOfViolation) {
    const compare::SideOutcome crash{
        .judged = true, .safety = {"no-crash"}, .groups = {{"panic", "no-crash"}}};
    const compare::SideOutcome loss{
        .judged = true, .safety = {"linearizable"}, .groups = {{"loss", "linearizable"}}};
    for (const compare::SideOutcome& base : {crash, compare::SideOutcome{.judged = true}}) {
        compare::GroupTally tally(0.002);
        tally.add({.base = crash, .patch = crash, .by_groups = true});
        tally.add({.base = base, .patch = loss, .by_groups = true});

        EXPECT_EQ(tally.state("loss"), compare::GroupTally::State::suspect);
    }
}

TEST(KnownFailures, AGroupThatAFailureOfTheBaseMasksIsVariedUntilItIsDecided) {
    using enum compare::GroupTally::State;
    const auto failing = [](const char* group) {
        return compare::SideOutcome{
            .judged = true, .service = {"progress"}, .groups = {{group, "progress"}}};
    };
    const compare::SideOutcome clean{.judged = true};
    for (const bool real : {true, false}) {
        compare::GroupTally tally(0.002);
        tally.add({.seed = 1, .base = failing("old"), .patch = failing("new"), .by_groups = true});
        tally.end_variations("new");
        EXPECT_EQ(tally.state("new"), suspect);

        for (std::uint64_t seed = 2; tally.wants_variation("new"); ++seed) {
            tally.add_variation(
                "new", {.seed = seed, .base = clean, .patch = real ? failing("new") : clean});
        }
        tally.end_variations("new");

        EXPECT_EQ(tally.state("new"), real ? introduced : rare);
        EXPECT_EQ(tally.sentences({rare}).size(), real ? 0U : 1U);
    }
}

TEST(KnownFailures, AKnownGroupDoesNotHideAnotherCheck) {
    compare::PairOutcome pair{.by_groups = true};
    pair.base = {.judged = true, .safety = {"vote-once"}, .groups = {{"vote-once", "vote-once"}}};
    pair.patch = pair.base;
    pair.patch.safety.emplace_back("linearizable");
    compare::GroupTally tally(0.002);

    for (int i = 0; i < 20; ++i) {
        tally.add(pair);
    }

    EXPECT_EQ(tally.proofs().size(), 1U);
}

}  // namespace
}  // namespace squall::harness::campaign
