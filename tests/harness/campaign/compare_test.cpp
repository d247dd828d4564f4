// A comparison with scripted sides: pairs, confirmation, verdict and shrinking.
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "checker/coverage.hpp"
#include "harness/jobs/compare/work/processes.hpp"
#include "harness/jobs/compare/work/real_plans.hpp"
#include "harness/jobs/compare/work/sampled_sides.hpp"
#include "harness/jobs/compare/work/shrink.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/support/os/files.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/systems/services/settings.hpp"
#include "tests/harness/campaign/scripted.hpp"

namespace squall::harness::campaign {
namespace {

class ScriptedCompare : public ::testing::Test {
  protected:
    ScriptedCompare() { session.found.budget_seconds = 1e6; }

    compare::Verdict verdict_after(int pairs, Executor& base, Executor& patch) {
        for (int i = 0; i < pairs; ++i) {
            compare::work::RealPairs(session, {base, patch}, nullptr).go_once(plan_with_kills());
        }
        return session.found.decider.decision().verdict;
    }

    /// Runs plans until the patch has run about so many, with the base in one of four.
    void sample(Scripted& base, Scripted& patch, int plans) {
        const auto plan_of = [&](const std::string&, std::uint64_t seed) {
            if (patch.runs >= plans) {
                stop = 1;
            }
            Plan plan = plan_with_kills();
            plan.seed = seed;
            return plan;
        };
        compare::work::RealPairs(session, {base, patch}, plan_of, {.base_every = 4})
            .go(std::chrono::steady_clock::time_point::max(),
                [](std::uint64_t) { return std::string("varied"); });
    }

    os::ScratchDirectory out{""};
    std::atomic<int> stop = 0;
    compare::work::CompareSession session{
        .found = compare::Comparison(), .directory = out.path(), .stop_requests = stop};
    Scripted correct{Behaviour::correct};
    Scripted broken{fails_by_fourth_kill};
};

TEST_F(ScriptedCompare, FindsNoDifferenceBetweenCorrectSides) {
    EXPECT_EQ(verdict_after(12, correct, correct), compare::Verdict::no_difference);
}

class StoredFailures : public ScriptedCompare {
  protected:
    /// Takes each side's groups, named `check: detail`. Returns whether the patch's run is stored.
    bool add(const std::vector<std::string>& base, const std::vector<std::string>& patch) {
        const auto side = [](const std::vector<std::string>& groups) {
            compare::SideOutcome outcome{.judged = true};
            for (const std::string& group : groups) {
                outcome.safety.push_back(group.substr(0, group.find(':')));
                outcome.groups.push_back({group, outcome.safety.back()});
            }
            return outcome;
        };
        const compare::PairOutcome pair{
            .seed = ++seed, .base = side(base), .patch = side(patch), .by_groups = true};
        session.add_pair(pair, {});
        return !session.keep(pair, Results(), true).empty();
    }

    std::vector<std::uint64_t> reported_seeds(compare::Verdict verdict) {
        session.found.decision.verdict = verdict;
        session.order_failures();
        std::vector<std::uint64_t> seeds;
        seeds.reserve(session.found.failures.size());
        for (const compare::KeptFailure& failure : session.found.failures) {
            seeds.push_back(failure.seed);
        }
        return seeds;
    }

    std::uint64_t seed = 0;
};

TEST_F(StoredFailures, IncludeOneRunOfASuspectGroupWhosePlanTheBaseFailsDifferently) {
    EXPECT_FALSE(add({"no-crash: old"}, {"no-crash: old"}));
    EXPECT_FALSE(add({"no-crash: old"}, {"no-crash: rare"}));
    EXPECT_TRUE(add({"no-crash: old"}, {"linearizable"}));
    EXPECT_FALSE(add({"no-crash: old"}, {"linearizable"}));

    EXPECT_EQ(reported_seeds(compare::Verdict::could_not_tell), std::vector<std::uint64_t>{3});
    EXPECT_TRUE(reported_seeds(compare::Verdict::introduces_failures).empty());
}

TEST_F(StoredFailures, PreferARunThatOnlyThePatchFails) {
    EXPECT_TRUE(add({"no-crash: old"}, {"linearizable"}));
    EXPECT_TRUE(add({}, {"linearizable"}));

    EXPECT_EQ(reported_seeds(compare::Verdict::could_not_tell), std::vector<std::uint64_t>{2});
}

TEST_F(StoredFailures, IncludeASuspectGroupAfterAKnownOneAndBeyondTheLimit) {
    add({"no-crash: old"}, {});
    for (int i = 0; i < 30; ++i) {
        EXPECT_EQ(add({}, {"no-crash: " + std::to_string(i)}), i < 24);
    }

    EXPECT_TRUE(add({}, {"no-crash: old", "linearizable"}));
    EXPECT_EQ(session.found.failures.back().group, "linearizable");
}

TEST_F(ScriptedCompare, RunsTheBaseOnlyNowAndThenWhileNothingFails) {
    Scripted patch(Behaviour::correct);

    sample(correct, patch, 12);

    EXPECT_EQ(correct.runs, 3);
    EXPECT_EQ(session.found.decider.total().patch_only, 9U);
    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::no_difference);
}

TEST_F(ScriptedCompare, CleanRunsOfThePatchAloneAreNoPassIfTheBaseNeverStarts) {
    Scripted absent(Behaviour::does_not_start);

    sample(absent, correct, 20);

    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::could_not_tell);
}

TEST_F(ScriptedCompare, APatchWhoseRunsAreVoidInSomePlansDoesNotPass) {
    Scripted sometimes([](const Plan&, int runs) {
        return runs % 10 == 5 ? Behaviour::does_not_start : Behaviour::correct;
    });

    sample(correct, sometimes, 20);

    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::could_not_tell);
}

TEST_F(ScriptedCompare, SamplingFindsAFixAndPairsEveryPlanAfterAFailure) {
    sample(broken, correct, 30);

    EXPECT_EQ(session.found.decider.total().patch_only, 3U);
    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::fixes_failures);
}

TEST_F(ScriptedCompare, APairThatAFailureSelectedIsNoEvidenceForTheSequentialTest) {
    sample(correct, broken, 30);

    EXPECT_EQ(broken.runs, 4);
    EXPECT_EQ(session.found.decider.total().safety.against, 3U);
    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::introduces_failures);
}

TEST_F(ScriptedCompare, OneRepeatDoesNotEndTheSearchForTheSameBugInTheBase) {
    Scripted seldom([](const Plan&, int runs) {
        return runs == 3 ? Behaviour::loses_writes : Behaviour::correct;
    });

    sample(seldom, broken, 5);

    EXPECT_NE(session.found.decider.decision().verdict, compare::Verdict::introduces_failures);
}

TEST_F(ScriptedCompare, RepeatsARareLivenessFailureUntilTheTestDecides) {
    Scripted stalls([&](const Plan& plan, int) {
        return plan.seed == session.seed_of(compare::work::ComparePhase::real, 2)
                   ? Behaviour::refuses_requests
                   : Behaviour::correct;
    });

    sample(correct, stalls, 30);
    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::introduces_failures);

    session.found.decider = compare::Decider();
    sample(stalls, stalls, stalls.runs + 30);
    EXPECT_EQ(session.found.decider.decision().verdict, compare::Verdict::no_difference);
}

TEST_F(ScriptedCompare, AFailureThatNeverRecursDoesNotHideAnother) {
    Scripted patch([](const Plan&, int runs) {
        return runs == 0  ? Behaviour::crashes
               : runs < 4 ? Behaviour::correct
                          : Behaviour::loses_writes;
    });

    sample(correct, patch, 10);

    EXPECT_TRUE(session.found.decider.convicted_by("linearizable"));
    EXPECT_FALSE(session.found.decider.convicted_by("no-crash"));
}

TEST_F(ScriptedCompare, ConfirmsAViolationOfTheLastPlanInOvertime) {
    session.pairs_max = 1;
    const auto plan_of = [](const std::string&, std::uint64_t) { return plan_with_kills(); };

    compare::work::RealPairs(
        session, {correct, broken}, plan_of, {.base_every = 4, .overtime_pairs = 8})
        .go(std::chrono::steady_clock::time_point::max(), [](std::uint64_t) { return ""; });

    EXPECT_EQ(broken.runs, 4);
    EXPECT_TRUE(session.found.decider.convicted_by("linearizable"));
}

TEST_F(ScriptedCompare, RunsOfThePatchAloneCountOnlyIfTheyReachTheChange) {
    ASSERT_EQ(verdict_after(1, correct, correct), compare::Verdict::could_not_tell);
    for (const bool reached : {false, true}) {
        for (int i = 0; i < 9; ++i) {
            session.add_pair({.tier = Tier::processes,
                              .patch = {.judged = true},
                              .base_run = compare::BaseRun::none,
                              .reached = reached},
                             {});
        }

        EXPECT_EQ(session.found.decider.decision().verdict == compare::Verdict::no_difference,
                  reached);
    }
}

TEST_F(ScriptedCompare, ShortPlansNeedCoverageTogether) {
    struct Serving final : Executor {
        Trial run(const Plan& plan, const TrialOptions& options) override {
            Trial trial = Scripted(Behaviour::correct).run(plan, options);
            trial.results().operations.ok = ok;
            trial.results().plan.faults_wait = true;
            trial.results().faults["kill"].effect[std::string(checker::while_serving)] = 1;
            return trial;
        }

        [[nodiscard]] bool deterministic() const override { return false; }

        std::uint64_t ok = 0;
    } patch;

    compare::work::RealPairs pairs(session, {correct, patch}, nullptr);
    for (int i = 0; i < 10; ++i) {
        pairs.go_once(plan_with_kills());
    }
    EXPECT_NE(pairs.coverage_gap({"kill"}, {"kill"}), "");

    patch.ok = 100;
    pairs.go_once(plan_with_kills());

    EXPECT_EQ(pairs.coverage_gap({"kill"}, {"kill"}), "");
    EXPECT_EQ(pairs.coverage_gap({"kill", "pause"}, {"all"}), "");
    EXPECT_NE(pairs.coverage_gap({"kill", "pause"}, {"all", "pause"}), "");
}

TEST(SampledSides, FollowThePlanUnlessASampleWouldHideTheirDifference) {
    Plan like;
    like.service_file = SQUALL_SOURCE_DIR "/harness/systems/etcd.toml";
    like.service = os::content_of(like.service_file);
    like.program = services::definition_of(like).value().command;
    const auto with = [&](const std::string& setting) {
        return services::with_settings(like.service, like.service_file, std::vector{setting});
    };
    compare::work::CompareOptions options;
    options.kind = systems::find_system("service");
    compare::work::ComparedSides sides;
    sides.like = like;
    sides.real_patch = {.program = like.program, .service = with("serializable=true")};
    Plan plan = like;
    plan.service = with("snapshot_count=77");

    const NodeProgram side = compare::work::with_samples(sides.real_patch, like, plan);

    EXPECT_EQ(std::ranges::count(side.program, "77"), 1);
    EXPECT_EQ(services::chosen_settings(side.service, "").size(), 2U);
    EXPECT_TRUE(share_samples(options, sides));
    sides.real_patch.service = plan.service;
    EXPECT_FALSE(share_samples(options, sides));
}

TEST_F(ScriptedCompare, PlansForTheFirstReleaseUseOnlyItsFeatures) {
    using enum compare::work::NodeVersion;
    for (const auto version : {fixed_members, newest}) {
        const compare::work::RealPlans plans({}, session, {}, version, Tier::processes);
        bool needs_more = false;
        for (std::uint64_t seed = 1; seed <= 50; ++seed) {
            const Plan plan = plans(compare::work::node_profile, seed);
            needs_more =
                needs_more || needs_members(plan) || needs_newest_level(plan) || plan.keep_level_1;
        }

        EXPECT_EQ(needs_more, version == newest);
    }
}

TEST_F(ScriptedCompare, DetectsAFailureThatRepeatsAndShrinksIt) {
    ASSERT_EQ(verdict_after(1, correct, broken), compare::Verdict::introduces_failures);
    compare::KeptFailure& failure = session.found.failures.at(0);

    compare::work::shrink_failure(session, {correct, broken}, failure, std::chrono::hours(1));

    EXPECT_TRUE(failure.shrunk.starts_with("1 fault")) << failure.shrunk;
    ASSERT_TRUE(failure.reproduced);
    EXPECT_EQ(failure.reproduced->failed, 5U);
    EXPECT_EQ(failure.reproduced->base_runs, 5U);
    EXPECT_EQ(failure.reproduced->base_failed, 0U);
    EXPECT_TRUE(
        std::filesystem::exists(out.path() + "/" + failure.directory + "-on-base/results.json"));
}

TEST_F(ScriptedCompare, TheSizeBeforeShrinkingCountsOnlyTheFaultsThatRan) {
    ASSERT_EQ(verdict_after(1, correct, broken), compare::Verdict::introduces_failures);
    compare::KeptFailure& failure = session.found.failures.at(0);
    const std::string path = out.path() + "/" + failure.directory + "/realised.json";
    Plan realised = experiment::read_plan(path);
    ASSERT_GT(realised.faults.size(), 4U);
    realised.faults.resize(4);
    std::ofstream(path) << to_json(realised);

    compare::work::shrink_failure(session, {correct, broken}, failure, std::chrono::hours(1));

    EXPECT_NE(failure.shrunk.find("(from 4 faults"), std::string::npos) << failure.shrunk;
}

TEST_F(ScriptedCompare, DoesNotBlameThePatchForAFailureThatTheBaseHasToo) {
    Scripted later([](const Plan&, int runs) {
        return runs == 0 ? Behaviour::correct : Behaviour::loses_writes;
    });

    EXPECT_NE(verdict_after(1, later, broken), compare::Verdict::introduces_failures);
}

TEST_F(ScriptedCompare, DoesNotBlameThePatchIfTheBaseServesNothing) {
    Scripted refusing(Behaviour::refuses_requests);

    EXPECT_EQ(verdict_after(1, refusing, broken), compare::Verdict::could_not_tell);
    EXPECT_EQ(session.found.decider.confirmations().at(0).base_runs, 0U);
}

TEST_F(ScriptedCompare, AnotherViolationDuringAConfirmationPreventsAPass) {
    for (const Behaviour repeated : {Behaviour::correct, Behaviour::crashes}) {
        session.found.decider = compare::Decider();
        Scripted base([](const Plan&, int runs) {
            return runs == 1 ? Behaviour::loses_writes : Behaviour::correct;
        });
        Scripted patch([repeated](const Plan&, int runs) {
            return runs == 0 ? Behaviour::loses_writes : runs == 1 ? repeated : Behaviour::correct;
        });

        EXPECT_EQ(verdict_after(12, base, patch),
                  repeated == Behaviour::correct ? compare::Verdict::no_difference
                                                 : compare::Verdict::could_not_tell);
    }
}

TEST_F(ScriptedCompare, AViolationOfAnInterruptedPairPreventsAPass) {
    ASSERT_EQ(verdict_after(12, correct, correct), compare::Verdict::no_difference);
    stop = 1;

    EXPECT_EQ(verdict_after(1, broken, broken), compare::Verdict::no_difference);
    Scripted crashing(Behaviour::crashes);
    EXPECT_EQ(verdict_after(1, correct, crashing), compare::Verdict::could_not_tell);
}

TEST_F(ScriptedCompare, CannotTellIfASideDoesNotStart) {
    Scripted absent(Behaviour::does_not_start);

    EXPECT_EQ(verdict_after(12, correct, absent), compare::Verdict::could_not_tell);
    EXPECT_TRUE(std::filesystem::exists(out.path() + "/undecided/patch/results.json"));
}

TEST_F(ScriptedCompare, CountsNoVoidRunOfTheBaseAsClean) {
    ASSERT_EQ(verdict_after(1, correct, broken), compare::Verdict::introduces_failures);
    compare::KeptFailure& failure = session.found.failures.at(0);
    Scripted flaky([](const Plan&, int runs) {
        return runs < 3 ? Behaviour::does_not_start : Behaviour::correct;
    });

    compare::work::shrink_failure(session, {flaky, broken}, failure, std::chrono::hours(1));

    EXPECT_EQ(failure.reproduced.value().base_runs, 2U);
}

}  // namespace
}  // namespace squall::harness::campaign
