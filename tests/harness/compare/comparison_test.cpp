#include "harness/jobs/compare/comparison.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/support/tier.hpp"
#include "tests/harness/jenkins_schema.hpp"

namespace squall::harness::compare {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Comparison convicted() {
    Comparison comparison;
    comparison.base = {"HEAD", "0123456789abcdef", "aaaa"};
    comparison.patch = {"evil|`<b>.patch", "", "bbbb"};
    comparison.command = "scripts/squall compare --base HEAD --patch x";
    comparison.not_taken = {"harness/verdict/judge/judge.cpp"};
    comparison.changes = {{"raft/election.cpp", {"f"}, 3}};
    PairOutcome pair;
    pair.profile = "general";
    pair.base.judged = pair.patch.judged = true;
    comparison.decider.add(pair);
    pair.patch.safety = {"linearizable"};
    comparison.decider.add(pair);
    comparison.decider.add(Confirmation{.check = "linearizable",
                                        .patch_again = 1,
                                        .patch_runs = 1,
                                        .base_runs = 21,
                                        .around_failed = 3,
                                        .around_runs = 20});
    comparison.decision = comparison.decider.decision();
    comparison.failures = {{.check = "linearizable",
                            .profile = "general",
                            .seed = 7,
                            .reason = "read <nothing> | of `k1`",
                            .details = {"op #1 ``` c1"},
                            .directory = "failures/1-patch-linearizable",
                            .shrunk = "1 faults, 3 operations",
                            .base_on_shrunk = "is valid",
                            .replay = "scripts/squall compare --plan p",
                            .cause = "Stale read: n5 did not lead",
                            .story = {"0.100 s: n5 is cut off", "0.200 s: c1 reads at n5"},
                            .again = "scripts/squall compare --pair general:7"}};
    MetricDifference metric{Tier::simulation, metrics[0], {}};
    for (int i = 0; i < 100; ++i) {
        metric.difference.add(100 + i % 3, 110 + i % 3 + i % 2);
    }
    comparison.metrics = {metric};
    return comparison;
}

TEST(Comparison, MarkdownSaysItAll) {
    const std::string text = to_markdown(convicted());

    EXPECT_THAT(text, HasSubstr("patch introduces failures"));
    EXPECT_THAT(text, HasSubstr("harness/verdict/judge/judge.cpp"));
    EXPECT_THAT(text, HasSubstr("read \\<nothing> \\| of \\`k1\\`"));
    EXPECT_THAT(text, HasSubstr("op #1 ``` c1"));
    EXPECT_THAT(text, HasSubstr("`evil|'<b>.patch`"));
    EXPECT_THAT(
        text, HasSubstr("Shrunk to 1 faults, 3 operations; on the shrunk run, the base is valid."));
    EXPECT_THAT(text, HasSubstr("+10."));
}

TEST(Comparison, MarkdownBeginsWithWhatAReviewerAsks) {
    const std::string text = to_markdown(convicted());

    std::size_t at = 0;
    for (const char* part : {"patch introduces failures",
                             "**Stale read: n5 did not lead**",
                             "### How it happened",
                             "0.200 s: c1 reads at n5",
                             "### Counterexample",
                             "### Reproduce",
                             "scripts/squall compare --pair general:7",
                             "<details>",
                             "How it was compared"}) {
        at = text.find(part, at);
        ASSERT_NE(at, std::string::npos) << part << text;
    }
}

TEST(Comparison, ShowsDeviationsAsChangedBehaviour) {
    Comparison comparison;
    for (int i = 0; i < 100; ++i) {
        comparison.decider.add(PairOutcome{
            .base = {.judged = true, .deviations = {"both sides wait"}},
            .patch = {.judged = true, .deviations = {"both sides wait", "a node keeps files"}}});
    }

    EXPECT_EQ(comparison.decider.decision().verdict, Verdict::no_difference);
    for (const std::string& text : {to_text(comparison, "out"), to_markdown(comparison)}) {
        EXPECT_THAT(text, HasSubstr("only with the patch, a node keeps files (100 runs)"));
        EXPECT_THAT(text, ::testing::Not(HasSubstr("both sides wait")));
    }
    EXPECT_THAT(to_json(comparison), HasSubstr(R"("behaviour": "a node keeps files")"));
}

TEST(Comparison, StatesItsPowerUnlessThePatchFailed) {
    Comparison comparison = convicted();
    EXPECT_THAT(to_text(comparison, "out"), ::testing::Not(HasSubstr("detectable with")));
    EXPECT_THAT(to_markdown(comparison), ::testing::Not(HasSubstr("detectable with")));

    comparison.decision.verdict = Verdict::could_not_tell;
    EXPECT_THAT(to_text(comparison, "out"), HasSubstr("detectable with"));
    EXPECT_THAT(to_markdown(comparison), HasSubstr("detectable with"));
}

TEST(Comparison, SaysWhatWasOutOfReach) {
    Comparison comparison;
    PairOutcome pair{.profile = "snapshots", .identical = true};
    pair.base.judged = pair.patch.judged = true;
    for (int i = 0; i < 361; ++i) {
        comparison.decider.add(pair);
    }
    comparison.decision = comparison.decider.decision();
    const std::string never = "In none of 361 simulated pairs did the patch change anything.";
    EXPECT_THAT(to_markdown(comparison), HasSubstr(never));
    EXPECT_THAT(to_text(comparison, "out"), HasSubstr(never));
    EXPECT_THAT(to_markdown(comparison), HasSubstr("fewer than 1 in 121 simulated runs"));

    pair.profile = "general";
    pair.identical = false;
    comparison.decider.add(pair);
    EXPECT_THAT(
        to_markdown(comparison),
        HasSubstr("in 1 of 362 simulated pairs, but had no effect with these plans: snapshots"));
}

TEST(Comparison, ShowsTheCompilersLinesAsLines) {
    Comparison comparison;
    comparison.decision = {Verdict::not_built, {"the patch does not build: a\nb"}};
    comparison.compiler_output = "raft/a.cpp:1: error: x\n    int a;\n";
    EXPECT_THAT(to_markdown(comparison), HasSubstr("raft/a.cpp:1: error: x\n    int a;\n"));
}

TEST(Comparison, SaysHowOftenAShrunkPlanFailsOnProcesses) {
    Comparison comparison = convicted();
    KeptFailure& failure = comparison.failures.front();
    failure.tier = Tier::processes;
    failure.reproduced = Reproduced{.failed = 5, .runs = 5, .base_failed = 0, .base_runs = 5};

    const std::string words =
        "5 of 5 repeated runs of the patch fail (with 95 % confidence at least 55 %), "
        "and 0 of 5 of the base (at most 45 %)";
    EXPECT_THAT(to_markdown(comparison), HasSubstr(words));
    EXPECT_THAT(to_text(comparison, "out"), HasSubstr(words));
    const auto json = nlohmann::json::parse(to_json(comparison));
    EXPECT_EQ(json["failures"][0]["reproduced"]["failed"], 5);
    EXPECT_EQ(json["failures"][0]["reproduced"]["base_runs"], 5);
}

TEST(Comparison, ShowsTheEndOfACrashedNodesLog) {
    Comparison comparison = convicted();
    std::string log = "first start\n";
    for (int i = 0; i < 200; ++i) {
        log += "a routine message\n";
    }
    comparison.failures.front().check = "no-crash";
    comparison.failures.front().details = {"n3: exit code 1", log + "fatal: no log"};

    for (const std::string& text : {to_text(comparison, "out"), to_markdown(comparison)}) {
        EXPECT_THAT(text, HasSubstr("n3: exit code 1\n"));
        EXPECT_THAT(text, HasSubstr("fatal: no log\n"));
        EXPECT_EQ(text.find("first start"), std::string::npos);
    }
}

TEST(Comparison, SaysWhyAFailureIsNotShrunk) {
    Comparison comparison = convicted();
    comparison.failures.front().shrunk = "";
    comparison.failures.front().not_shrunk = "it did not fail again before the time ran out";

    EXPECT_THAT(to_text(comparison, "out"), HasSubstr("not shrunk: it did not fail again"));
    EXPECT_THAT(to_markdown(comparison), HasSubstr("Not shrunk: it did not fail again"));
    EXPECT_TRUE(nlohmann::json::parse(to_json(comparison))["failures"][0]["reproduced"].is_null());
}

TEST(Comparison, JsonIsWhatTheDocumentationSays) {
    const auto json = nlohmann::json::parse(to_json(convicted()));

    EXPECT_EQ(json["squall_compare"], 1);
    EXPECT_EQ(json["verdict"], "patch introduces failures");
    EXPECT_EQ(json["exit_code"], 1);
    EXPECT_EQ(json["pairs"][0]["safety"]["patch_alone"], 1);
    EXPECT_EQ(json["confirmations"][0]["around_failed"], 3);
    EXPECT_EQ(json["failures"][0]["side"], "patch");
    EXPECT_EQ(json["metrics"][0]["pairs"], 100);
    EXPECT_EQ(json["could_have_been_seen"].size(), 2U);
}

TEST(Comparison, JunitFailsWithThePatchOnly) {
    EXPECT_THAT(to_junit(convicted()), HasSubstr("<failure type=\"introduces-failures\""));
    Comparison fine;
    EXPECT_THAT(to_junit(fine), Not(HasSubstr("<failure")));
    EXPECT_EQ(harness::testing::refused_by_jenkins(to_junit(convicted())), "");
    EXPECT_EQ(harness::testing::refused_by_jenkins(to_junit(fine)), "");
}

TEST(Comparison, TerminalBeginsWithTheVerdict) {
    const std::string text = to_text(convicted(), "out");
    EXPECT_TRUE(text.starts_with("PATCH INTRODUCES FAILURES\n")) << text;
    EXPECT_THAT(text, HasSubstr("replay: scripts/squall compare --plan p"));
    EXPECT_THAT(text, HasSubstr("operations served"));
}

}  // namespace
}  // namespace squall::harness::compare
