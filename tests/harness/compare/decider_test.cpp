#include "harness/jobs/compare/decider.hpp"

#include <gtest/gtest.h>

#include "harness/support/tier.hpp"

namespace squall::harness::compare {
namespace {

PairOutcome valid_pair(Tier tier = Tier::simulation) {
    PairOutcome pair;
    pair.tier = tier;
    pair.profile = "general";
    pair.base.judged = pair.patch.judged = true;
    return pair;
}

PairOutcome safety_failure(Tier tier = Tier::simulation) {
    PairOutcome pair = valid_pair(tier);
    pair.patch.safety = {"linearizable"};
    return pair;
}

PairOutcome service_failure(bool patch) {
    PairOutcome pair = valid_pair();
    (patch ? pair.patch : pair.base).service = {"progress"};
    return pair;
}

Confirmation confirmed() {
    return {.check = "linearizable",
            .patch_again = 1,
            .patch_runs = 1,
            .base_failed = 0,
            .base_runs = 21,
            .around_failed = 7,
            .around_runs = 20};
}

Decider after(std::uint64_t pairs) {
    Decider decider;
    for (std::uint64_t i = 0; i < pairs; ++i) {
        decider.add(valid_pair());
    }
    return decider;
}

TEST(Decider, FindsNoDifferenceBetweenValidSides) {
    const Decider decider = after(500);

    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
    EXPECT_NEAR(*decider.sight(Tier::simulation).safety, 0.006, 0.0002);
}

TEST(Decider, CannotTellFromAFewPairs) {
    const Decision decision = after(10).decision();

    EXPECT_EQ(decision.verdict, Verdict::could_not_tell);
    EXPECT_EQ(decision.reasons.at(0),
              "too few runs were conclusive (10 simulated pairs); a pass needs 10 real plans or "
              "100 simulated ones: raise --budget");
}

TEST(Decider, AcquitsNobodyByAFewRealPairs) {
    Decider decider;
    for (int i = 0; i < 4; ++i) {
        decider.add(valid_pair(Tier::processes));
    }
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);
}

TEST(Decider, AcquitsNobodyWhoseChangeNeitherSideRuns) {
    Decider decider = after(500);
    decider.set_gaps({"changed code never ran: raft/api/node.cpp:7"});
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);
}

TEST(Decider, ReportsAFailureDespiteGapsInCoverage) {
    Decider decider = after(10);
    decider.set_gaps({"changed code never ran: raft/log.cpp:7"});
    decider.add(safety_failure());
    decider.add(confirmed());
    EXPECT_EQ(decider.decision().verdict, Verdict::introduces_failures);
}

TEST(Decider, CountsOnlyPairsThatReachedTheChange) {
    Decider decider = after(99);
    PairOutcome missed = valid_pair();
    missed.reached = false;
    for (int i = 0; i < 1000; ++i) {
        decider.add(missed);
    }
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);
    EXPECT_EQ(decider.sight(Tier::simulation).safety, after(99).sight(Tier::simulation).safety);

    decider.add(valid_pair());
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
}

TEST(Decider, AcquitsNobodyWhoNeverRunsOnProcesses) {
    Decider decider = after(500);
    PairOutcome pair = valid_pair(Tier::processes);
    pair.patch.judged = false;
    decider.add(pair);
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);
}

TEST(Decider, AcquitsNobodyByASimulatorThatDoesNotRunTheChange) {
    Decider decider = after(500);
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
    decider.set_simulated(false);
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);

    for (int i = 0; i < 10; ++i) {
        decider.add(valid_pair(Tier::processes));
    }
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
}

TEST(Decider, NamesTheChecksThatConvict) {
    Decider decider = after(10);
    decider.add(safety_failure());
    EXPECT_FALSE(decider.convicted_by("linearizable"));
    decider.add(confirmed());
    EXPECT_TRUE(decider.convicted_by("linearizable"));
    EXPECT_FALSE(decider.convicted_by("no-crash"));
}

TEST(Decider, SaysWhyPairsCouldNotBeJudged) {
    Decider decider;
    PairOutcome pair = valid_pair(Tier::processes);
    pair.patch.judged = false;
    pair.patch.problem = "void: it did not start";
    for (int i = 0; i < 5; ++i) {
        decider.add(pair);
    }

    const Decision decision = decider.decision();

    EXPECT_EQ(decision.verdict, Verdict::could_not_tell);
    ASSERT_EQ(decision.reasons.size(), 2U);
    EXPECT_NE(decision.reasons[0].find("5 were not"), std::string::npos) << decision.reasons[0];
    EXPECT_NE(decision.reasons[1].find("patch's first inconclusive run"), std::string::npos);
    EXPECT_NE(decision.reasons[1].find("void: it did not start"), std::string::npos);
}

TEST(Decider, OneSafetyFailureThatComesAgainIsAProof) {
    Decider decider = after(10);
    const PairOutcome pair = safety_failure();
    decider.add(pair);
    ASSERT_EQ(decider.suspicious(pair), "linearizable");

    decider.add(confirmed());

    EXPECT_TRUE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::introduces_failures);
    EXPECT_EQ(exit_code(decider.decision().verdict), 1);
    EXPECT_FALSE(decider.suspicious(pair));
}

TEST(Decider, WhatTheBaseFailsAroundThePlanIsNotThePatchs) {
    Decider decider = after(500);
    decider.add(safety_failure());
    Confirmation confirmation = confirmed();
    confirmation.base_failed = 1;

    decider.add(confirmation);

    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
}

TEST(Decider, WhatTheBaseFailsElsewhereIsNotThePatchsAlone) {
    Decider decider = after(500);
    PairOutcome base_fails = valid_pair();
    base_fails.base.safety = {"linearizable"};
    decider.add(base_fails);
    const PairOutcome pair = safety_failure();
    decider.add(pair);

    EXPECT_FALSE(decider.suspicious(pair));
    EXPECT_NE(decider.decision().verdict, Verdict::introduces_failures);
}

TEST(Decider, ASafetyFailureThatDoesNotComeAgainLeavesADoubt) {
    Decider decider = after(500);
    decider.add(safety_failure(Tier::processes));
    Confirmation confirmation = confirmed();
    confirmation.tier = Tier::processes;
    confirmation.patch_again = 0;

    decider.add(confirmation);

    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);
}

TEST(Decider, ServiceFailuresThatTheBaseHasAreJudgedByTheTestOverAllPairs) {
    Decider decider = after(500);
    decider.add(service_failure(false));
    const PairOutcome pair = service_failure(true);
    decider.add(pair);
    EXPECT_FALSE(decider.suspicious(pair));
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
    EXPECT_EQ(decider.decision().reasons.front(),
              "progress: the patch failed this check, and so did the base");

    for (int i = 1; i < 12; ++i) {
        decider.add(service_failure(true));
    }
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);

    for (int i = 0; i < 8; ++i) {
        decider.add(service_failure(true));
    }
    EXPECT_EQ(decider.decision().verdict, Verdict::introduces_failures);
}

/// So many plans around a service failure of the patch, of which it and the base failed some.
Confirmation around(const Decider& decider, int patch_failed, int base_failed, int plans) {
    Confirmation confirmation{.check = "progress", .alpha_around = decider.alpha_of_next_around()};
    for (int i = 0; i < plans; ++i) {
        add_around(confirmation, i < patch_failed, i >= plans - base_failed);
    }
    return confirmation;
}

TEST(Decider, AServiceFailureThatThePlansAroundItShowConvicts) {
    Decider decider = after(500);
    const PairOutcome pair = service_failure(true);
    decider.add(pair);
    ASSERT_EQ(decider.suspicious(pair), "progress");

    decider.add(around(decider, 19, 0, 20));

    EXPECT_TRUE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::introduces_failures);
    EXPECT_EQ(decider.decision().reasons.front(),
              "progress: the patch failed a plan in the simulator; among similar plans, only the "
              "patch fails 19 of 20, and only the base fails 0");
}

TEST(Decider, AServiceFailureOfThePatchAloneIsNeverPassedOver) {
    Decider decider = after(500);
    decider.add(service_failure(true));
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);

    decider.add(around(decider, 2, 0, 20));

    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::could_not_tell);
    EXPECT_EQ(decider.decision().reasons.front(),
              "progress: the patch failed this check, and 2 of 20 similar runs; the base never "
              "did, but this can be chance");
}

TEST(Decider, AServiceFailureThatTheBaseHasAroundThePlanIsNobodys) {
    Decider decider = after(500);
    decider.add(service_failure(true));

    decider.add(around(decider, 3, 2, 20));

    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
}

TEST(Decider, LooksAroundForAsLongAsThereIsASuspicion) {
    const Decider decider;
    EXPECT_TRUE(worth_going_on(around(decider, 0, 0, 19), 20, 100));
    EXPECT_FALSE(worth_going_on(around(decider, 0, 0, 20), 20, 100));
    EXPECT_TRUE(worth_going_on(around(decider, 4, 0, 20), 20, 100));
    EXPECT_FALSE(worth_going_on(around(decider, 4, 4, 20), 20, 100));
    EXPECT_FALSE(worth_going_on(around(decider, 20, 0, 20), 20, 100));
    EXPECT_FALSE(worth_going_on(around(decider, 4, 0, 100), 20, 100));
}

TEST(Decider, TheTestsAroundServiceFailuresShareOneErrorRate) {
    Decider decider;
    double sum = 0;
    for (int i = 0; i < 30; ++i) {
        sum += decider.alpha_of_next_around();
        decider.add(around(decider, 0, 0, 20));
    }
    EXPECT_LE(sum + 4 * decider.alpha_of_test(), decider.options().alpha);
}

TEST(Decider, AsManyOnBothSidesAreNobodys) {
    Decider decider = after(500);
    for (int i = 0; i < 100; ++i) {
        decider.add(service_failure(i % 2 == 0));
    }

    EXPECT_EQ(decider.decision().verdict, Verdict::no_difference);
}

TEST(Decider, FewerFailuresThanTheBaseAreAFix) {
    Decider decider = after(500);
    for (int i = 0; i < 15; ++i) {
        decider.add(service_failure(false));
    }

    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::fixes_failures);
    EXPECT_EQ(exit_code(decider.decision().verdict), 0);
}

TEST(Decider, AFixThatBreaksSomethingElseIsNoFix) {
    Decider decider = after(500);
    for (int i = 0; i < 15; ++i) {
        decider.add(service_failure(false));
    }
    decider.add(safety_failure());
    decider.add(confirmed());

    EXPECT_EQ(decider.decision().verdict, Verdict::introduces_failures);
}

TEST(Decider, NothingFoundInAComparisonThatWasCutShortSaysNothing) {
    Decider decider = after(500);
    EXPECT_EQ(decider.decision("interrupted").verdict, Verdict::could_not_tell);
    EXPECT_EQ(decider.decision("interrupted").reasons.front(), "interrupted");

    // What was found till then stands.
    for (int i = 0; i < 15; ++i) {
        decider.add(service_failure(false));
    }
    EXPECT_EQ(decider.decision("interrupted").verdict, Verdict::fixes_failures);
    decider.add(safety_failure());
    decider.add(confirmed());
    EXPECT_EQ(decider.decision("interrupted").verdict, Verdict::introduces_failures);
}

TEST(Decider, PairsThatCannotBeJudgedCountForNobody) {
    Decider decider = after(500);
    PairOutcome pair = valid_pair();
    pair.patch.judged = false;
    decider.add(pair);

    EXPECT_EQ(decider.total().pairs, 500U);
    EXPECT_EQ(decider.total().undecided, 1U);
}

TEST(PairOutcome, TimeBoundsAreServiceAndTheRestIsSafety) {
    EXPECT_EQ(kind_of("progress"), FindingKind::service);
    EXPECT_EQ(kind_of("availability"), FindingKind::service);
    EXPECT_EQ(kind_of("convergence"), FindingKind::service);
    EXPECT_EQ(kind_of("term-growth"), FindingKind::service);
    EXPECT_EQ(kind_of("linearizable"), FindingKind::safety);
    EXPECT_EQ(kind_of("no-crash"), FindingKind::safety);
    EXPECT_EQ(kind_of("election-safety"), FindingKind::safety);
}

TEST(PairOutcome, AVoidSimulationHasNotEnded) {
    Results results;
    results.command = "sim";
    results.verdict = RunVerdict::void_run;
    EXPECT_EQ(outcome_of(results).service, std::vector<std::string>{never_ended});
    EXPECT_TRUE(outcome_of(results).judged);

    results.command = "run";
    EXPECT_FALSE(outcome_of(results).judged);
}

TEST(Decider, EstimatesTheBudgetThatAPassNeeds) {
    Decider decider;
    EXPECT_FALSE(decider.missing_budget());
    for (int pairs = 1; pairs <= 100; ++pairs) {
        decider.add(PairOutcome{.base = {.judged = true}, .patch = {.judged = true}});
        if (pairs == 25) {
            EXPECT_EQ(decider.missing_budget(), 6);
        }
    }
    EXPECT_FALSE(decider.missing_budget());
}

}  // namespace
}  // namespace squall::harness::compare
