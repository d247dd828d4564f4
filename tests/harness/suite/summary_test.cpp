// Verdicts, quarantine, and what nights say about a failure: new, known, flaky, absent, fixed.
#include <gtest/gtest.h>

#include "harness/jobs/suite/cell_notes.hpp"
#include "harness/jobs/suite/origin_words.hpp"
#include "harness/jobs/suite/reduced_groups.hpp"
#include "harness/jobs/suite/work/shrinker.hpp"
#include "night.hpp"

namespace squall::harness::suite {
namespace {

using triage::GroupState;

TEST(Summary, TheWorstCellIsTheVerdict) {
    const auto verdict = [](const std::vector<CellOfNight>& cells) {
        return summary_of_nights({night(1, cells)}, {}).verdict;
    };

    EXPECT_EQ(verdict({{"a", "valid"}}), "valid");
    EXPECT_EQ(verdict({{"a", "valid"}, {"b", "unknown"}}), "unknown");
    EXPECT_EQ(verdict({{"a", "valid"}, {"b", ""}}), "unknown");
    EXPECT_EQ(verdict({{"a", "void"}, {"b", ""}}), "void");
    EXPECT_EQ(verdict({{"a", "void"}, {"b", "invalid"}}), "invalid");
}

TEST(Summary, ExitCodesAreThoseOfEveryCommand) {
    const auto code = [](const char* verdict) {
        return exit_code(summary_of_nights({night(1, {{"a", verdict}})}, {}));
    };

    EXPECT_EQ(code("valid"), 0);
    EXPECT_EQ(code("invalid"), 1);
    EXPECT_EQ(code("unknown"), 2);
    EXPECT_EQ(code("void"), 3);
}

TEST(Summary, QuarantinedFailuresDoNotCount) {
    const Quarantine entry{.cell = "a", .reason = "issue 12", .until = "2026-11-22"};

    const SuiteSummary summary =
        summary_of_nights({night(1, {{"a", "invalid"}})}, {failure(1, "a", "s")}, {entry});

    EXPECT_EQ(summary.verdict, "valid");
    EXPECT_EQ(summary.cells[0].verdict, "quarantined");
    EXPECT_EQ(summary.groups[0].quarantined, "issue 12");
}

TEST(Summary, AGroupWithSeveralReasonsGivesEachWithItsCell) {
    const std::vector<SuitePast> nights{night(1, {{"a", "invalid"}, {"b", "invalid"}})};
    const auto group = [&nights](const char* evidence_of_b, const char* reason_of_b) {
        std::vector<store::FailureRow> rows{failure(1, "a", "s"), failure(1, "b", "s")};
        rows[0].failure.evidence = R"({"known":"First."})";
        rows[1].failure.evidence = evidence_of_b;
        const std::vector<Quarantine> entries{{.cell = "a", .reason = "issue 12"},
                                              {.cell = "b", .reason = reason_of_b}};
        return summary_of_nights(nights, rows, entries).groups.at(0);
    };

    const auto different = group(R"({"known":"Second."})", "issue 13");
    EXPECT_EQ(different.quarantined, "[a] issue 12 [b] issue 13");
    EXPECT_EQ(different.known_defect, "[a] First. [b] Second.");

    const auto same = group(R"({"known":"First."})", "issue 12");
    EXPECT_EQ(same.quarantined, "issue 12");
    EXPECT_EQ(same.known_defect, "First.");

    EXPECT_EQ(group("{}", "issue 12").known_defect, "");
}

TEST(Summary, AGroupsExampleIsQuarantinedOnlyIfTheGroupIs) {
    const Quarantine entry{.cell = "old", .reason = "issue 12"};
    const std::vector<SuitePast> nights{night(1, {{"old", "invalid"}, {"new", "invalid"}}),
                                        night(2, {{"old", "invalid"}, {"new", "invalid"}})};
    const auto example_cost = [&](const std::vector<store::FailureRow>& failures) {
        return summary_of_nights(nights, failures, {entry}).groups.at(0).group.cost_s;
    };

    EXPECT_EQ(example_cost({failure(2, "old", "s", 1), failure(2, "new", "s", 5)}), 5);
    EXPECT_EQ(example_cost({failure(1, "old", "s", 1), failure(2, "new", "s", 5)}), 5);
    EXPECT_EQ(example_cost({failure(1, "new", "s", 1), failure(2, "new", "s", 5)}), 1);
    EXPECT_EQ(example_cost({failure(1, "new", "s", 1), failure(2, "old", "s", 5)}), 5);
}

TEST(Summary, AFailureOfAnInterruptedCellCounts) {
    SuitePast past = night(1, {{"a", "invalid"}});
    past.cells[0].state = store::CellState::pending;
    const Quarantine entry{.cell = "a", .reason = "issue 12", .until = ""};

    EXPECT_EQ(summary_of_nights({past}, {failure(1, "a", "s")}).verdict, "invalid");
    EXPECT_EQ(summary_of_nights({past}, {failure(1, "a", "s")}, {entry}).verdict, "unknown");
}

TEST(Summary, AQuarantinedCrashExcusesNoInconsistency) {
    const Quarantine known{.signature = "s", .reason = "issue 12"};
    const Quarantine stale{.signature = "linearizable: stale read", .reason = "issue 13"};
    const std::vector<SuitePast> nights{night(1, {{"a", "invalid"}})};
    store::FailureRow row = failure(1, "a", "s");
    row.failure.evidence = R"({"also":["linearizable"]})";

    row.failure.check = "no-crash";
    EXPECT_EQ(summary_of_nights(nights, {row}, {known}).verdict, "invalid");
    EXPECT_EQ(summary_of_nights(nights, {row}, {known, stale}).verdict, "valid");

    row.failure.check = "vote-once";
    const SuiteSummary consequence = summary_of_nights(nights, {row}, {known});
    EXPECT_EQ(consequence.verdict, "valid");
    EXPECT_TRUE(consequence.cells[0].reason.starts_with("linearizable also failed"));
}

TEST(Summary, AQuarantinedCrashIsShrunkAgainIfItCounts) {
    const auto is_shrunk = [](const char* evidence) {
        store::FailureRow old = failure(1, "old", "s");
        old.failure.check = "no-crash";
        store::AttemptEnd ended;
        ended.failures = {old.failure};
        ended.failures[0].evidence = evidence;
        old.kept = true;
        old.failure.shrunk = true;
        Cell cell;
        cell.name = "new";
        return work::SuiteShrinker(
                   {.simulated_s = 10}, {{.signature = "s", .reason = "issue 12"}}, {old})
            .takes(cell, ended, false, 100);
    };

    EXPECT_FALSE(is_shrunk("{}"));
    EXPECT_TRUE(is_shrunk(R"({"also":["linearizable"]})"));
}

TEST(Summary, QuarantineExcusesNoUndecidedAttempt) {
    const auto verdict = [](const char* second, std::uint64_t hollow) {
        SuitePast past = night(1, {{"a", "invalid"}});
        past.attempts.push_back(past.attempts[0]);
        past.attempts[1].verdict = second;
        past.attempts[1].measured.undecided = 1;
        past.attempts[1].measured.hollow = hollow;
        const Quarantine entry{.signature = "s", .reason = "issue 12"};
        return summary_of_nights({past}, {failure(1, "a", "s")}, {entry}).verdict;
    };

    EXPECT_EQ(verdict("unknown", 0), "unknown");
    EXPECT_EQ(verdict("unknown", 1), "valid");
    EXPECT_EQ(verdict("void", 1), "void");
}

TEST(Summary, QuarantineIsOverOneDay) {
    const Quarantine entry{.cell = "a", .reason = "issue 12", .until = "2026-11-21"};

    EXPECT_EQ(
        summary_of_nights({night(1, {{"a", "invalid"}})}, {failure(1, "a", "s")}, {entry}).verdict,
        "invalid");
}

TEST(Summary, QuarantineByASentenceOfSquall010CoversTodaysGroup) {
    const Quarantine entry{.signature =
                               "*returned _, the value of write op #_ by _, but write op "
                               "#_ of _ by _ had completed before the read began*",
                           .reason = "issue 12"};
    store::FailureRow stale = failure(1, "a", "linearizable: stale read");
    stale.failure.check = "linearizable";
    store::FailureRow lost = stale;
    lost.failure.signature = "linearizable: lost write";
    const std::vector<SuitePast> nights{night(1, {{"a", "invalid"}})};

    EXPECT_EQ(summary_of_nights(nights, {stale}, {entry}).verdict, "valid");
    EXPECT_EQ(summary_of_nights(nights, {lost}, {entry}).verdict, "invalid");
}

TEST(Summary, AnotherFailureOfAQuarantinedCellCounts) {
    const Quarantine entry{.signature = "s", .reason = "issue 12"};
    SuitePast past = night(1, {{"a", "invalid"}});
    past.attempts.push_back(past.attempts[0]);

    const SuiteSummary summary =
        summary_of_nights({past}, {failure(1, "a", "s"), failure(1, "a", "t")}, {entry});

    EXPECT_EQ(summary.verdict, "invalid");
    EXPECT_EQ(summary.groups.size(), 2U);
}

/// The state of signature "s", seen in the nights that are marked x.
GroupState state_of(const std::string& seen, std::uint64_t seeds = 10) {
    std::vector<SuitePast> nights;
    std::vector<store::FailureRow> failures;
    for (std::size_t i = 0; i < seen.size(); ++i) {
        const auto id = static_cast<store::RowId>(i + 1);
        nights.push_back(night(id, {{"a", seen[i] == 'x' ? "invalid" : "valid", seeds}}));
        if (seen[i] == 'x') {
            failures.push_back(failure(id, "a", "s"));
        }
    }
    return summary_of_nights(nights, failures).groups.at(0).group.state;
}

TEST(Groups, NightsTellWhatAFailureIs) {
    EXPECT_EQ(state_of("x"), GroupState::fresh);
    EXPECT_EQ(state_of("...x"), GroupState::fresh);
    EXPECT_EQ(state_of("xx"), GroupState::known);
    EXPECT_EQ(state_of("..xxx"), GroupState::known);
    EXPECT_EQ(state_of("x.x"), GroupState::flaky);
    EXPECT_EQ(state_of("xx..xx"), GroupState::flaky);
    EXPECT_EQ(state_of("x."), GroupState::absent);
}

TEST(Groups, FixedOnlyWhenItWouldHaveBeenSeen) {
    const auto state = [](std::uint64_t seeds_now) {
        return summary_of_nights(
                   {night(1, {{"a", "invalid", 10}}), night(2, {{"a", "valid", seeds_now}})},
                   {failure(1, "a", "s")})
            .groups.at(0)
            .group.state;
    };

    EXPECT_EQ(state(29), GroupState::absent);  // 1 in 10 is refused after 30.
    EXPECT_EQ(state(30), GroupState::fixed);
}

/// Nights of one cell, each with a program; a night is bad where it is marked x.
SuiteSummary nights_of(const std::string& seen,
                       const std::vector<std::string>& versions,
                       std::uint64_t seeds = 30) {
    std::vector<SuitePast> nights;
    std::vector<store::FailureRow> failures;
    std::vector<store::TestedSeeds> tested;
    for (std::size_t i = 0; i < seen.size(); ++i) {
        const auto id = static_cast<store::RowId>(i + 1);
        const store::TestedProgram program{versions[i], "identity of " + versions[i]};
        const std::uint64_t run = seen[i] == 'x' ? 1 : seeds;
        nights.push_back(night(id, {{"a", seen[i] == 'x' ? "invalid" : "valid", run}}));
        nights.back().attempts[0].program = program;
        tested.push_back({"a", program, id, run});
        if (seen[i] == 'x') {
            failures.push_back(failure(id, "a", "s"));
            failures.back().program = program;
            failures.back().suite_name = "night";
        }
    }
    return summarise(nights, failures, {}, {}, "2026-11-22", tested);
}

TEST(Groups, SayBetweenWhichVersionsTheyCameIn) {
    SuiteSummary summary = nights_of("..xx", {"v1", "v2", "v3", "v4"});

    EXPECT_EQ(origin_words(summary.groups.at(0)), "first seen at v3, last good v2");
    summary.groups[0].commits = 4;
    EXPECT_EQ(origin_words(summary.groups[0]), "first seen at v3, last good v2, 4 commits between");
    // Two runs do not tell that a version was good.
    EXPECT_EQ(origin_words(nights_of(".x", {"v1", "v2"}, 2).groups.at(0)),
              "first seen at v2, not seen in only 2 runs of v1");
    // No version is good that also failed.
    EXPECT_EQ(origin_words(nights_of("x.x", {"v1", "v1", "v2"}).groups.at(0)), "first seen at v1");
    EXPECT_EQ(
        origin_words(
            summary_of_nights({night(1, {{"a", "invalid"}})}, {failure(1, "a", "s")}).groups.at(0)),
        "");
}

TEST(Groups, TheSameProgramCannotBeFixed) {
    const auto state = [](const std::string& seen, const std::vector<std::string>& versions) {
        return nights_of(seen, versions).groups.at(0).group.state;
    };

    EXPECT_EQ(state("x...", {"v1", "v1", "v1", "v1"}), GroupState::absent);
    EXPECT_EQ(state("x...", {"v1", "v1", "v1", "v2"}), GroupState::fixed);
    EXPECT_EQ(state("x...", {"v1", "v2", "v2", "v1"}), GroupState::absent);
}

TEST(Groups, AnAttemptThatWasLostIsOfNoOtherProgram) {
    const store::TestedProgram program{"v1", "identity of v1"};
    std::vector nights{night(1, {{"a", "invalid", 1}}), night(2, {{"a", "valid", 60}})};
    nights[0].attempts[0].program = program;
    nights[1].attempts[0].program = program;
    nights[1].attempts.push_back(nights[1].attempts[0]);
    nights[1].attempts[1].program = {};
    store::FailureRow seen = failure(1, "a", "s");
    seen.program = program;

    const SuiteSummary summary = summarise(
        nights, {seen}, {}, {}, "2026-11-22", {{"a", program, 1, 1}, {"a", program, 2, 60}});

    EXPECT_EQ(summary.groups.at(0).group.state, GroupState::absent);
}

TEST(Groups, SeveralNightsTellTogetherThatOneIsFixed) {
    const auto state = [](const std::string& seen) {
        return nights_of(seen, {"v1", "v2", "v2", "v2"}, 1).groups.at(0).group.state;
    };

    EXPECT_EQ(state("x.."), GroupState::absent);
    EXPECT_EQ(state("x..."), GroupState::fixed);
}

TEST(Groups, WhatIsOlderThanTheNightsIsNotNew) {
    store::FailureRow old = failure(1, "a", "s");
    old.suite_name = "night";
    const std::vector<store::FailureRow> failures = {old, failure(5, "a", "s")};

    const SuiteSummary summary =
        summary_of_nights({night(4, {{"a", "valid"}}), night(5, {{"a", "invalid"}})}, failures);

    EXPECT_EQ(summary.groups.at(0).group.state, GroupState::flaky);
    EXPECT_EQ(summary.groups[0].group.first_seen, old.at);
}

TEST(CellNotes, CellsWithoutATurnAreOneLine) {
    SuitePast past = night(1, {{"a", ""}, {"b", "unknown"}, {"c", ""}, {"d", "valid"}});
    past.cells.back().reason.clear();
    const SuiteSummary summary = summary_of_nights({past}, {});

    const std::vector<CellNote> notes = cell_notes(summary);

    ASSERT_EQ(notes.size(), 2U);
    EXPECT_EQ(notes[0].cells, "2 cells did not run");
    EXPECT_EQ(notes[0].reason, "<because> & so on");
    EXPECT_EQ(notes[1].cells, "b");
}

TEST(CellNotes, ValidCellsWithOneNoteAreTheLastLine) {
    SuitePast past = night(1, {{"a", "valid"}, {"b", "valid"}, {"c", "unknown"}});
    past.cells[0].reason = past.cells[1].reason = "a count";

    const std::vector<CellNote> notes = cell_notes(summary_of_nights({past}, {}));

    ASSERT_EQ(notes.size(), 2U);
    EXPECT_EQ(notes[1].cells, "2 cells");
    EXPECT_EQ(notes[1].reason, "a count");
}

TEST(CellNotes, APendingCellHasAReason) {
    SuitePast past = night(1, {{"a", ""}});
    past.cells[0].state = store::CellState::pending;
    past.cells[0].reason.clear();

    EXPECT_EQ(cell_notes(summary_of_nights({past}, {})).at(0).reason, "the suite has not finished");
}

TEST(ReducedGroups, AreFoundByWhatTheirRunsWereCalledBefore) {
    store::NewFailure failure;
    failure.signature = "clear";
    failure.whole_signature = "vague";
    ReducedGroups groups;
    const FailedIn here{"a", "v1"};
    groups.add(here, failure);
    EXPECT_EQ(groups.group_of(here, "vague"), std::nullopt);

    failure.shrunk = true;
    groups.add(here, failure);

    EXPECT_EQ(groups.group_of(here, "vague"), "clear");
    EXPECT_EQ(groups.group_of(here, "other"), std::nullopt);
    // In another program the same words can hide another bug; a clear name is one everywhere.
    EXPECT_EQ(groups.group_of({"a", "v2"}, "vague"), std::nullopt);
    EXPECT_EQ(groups.group_of({"b", "v2"}, "clear"), "clear");
}

TEST(ReducedGroups, AQuarantinedRunStandsForNoFailureThatCounts) {
    store::NewFailure failure;
    failure.signature = "s";
    failure.shrunk = true;
    ReducedGroups groups;

    groups.add({"a", "v1"}, failure, true);
    EXPECT_EQ(groups.group_of({"b", "v1"}, "s", true), "s");
    EXPECT_EQ(groups.group_of({"b", "v1"}, "s", false), std::nullopt);

    groups.add({"c", "v1"}, failure, false);
    EXPECT_EQ(groups.group_of({"b", "v1"}, "s", false), "s");
}

TEST(Groups, OneLineForManyFailuresWithTheCheapestReproduction) {
    std::vector<store::FailureRow> failures;
    for (int i = 0; i < 50; ++i) {
        failures.push_back(failure(1, i % 2 == 0 ? "a" : "b", "s", i == 33 ? 0.1 : 2));
    }
    failures[33].failure.command = "the cheap one";

    const SuiteSummary summary =
        summary_of_nights({night(1, {{"a", "invalid", 60}, {"b", "invalid", 40}})}, failures);

    ASSERT_EQ(summary.groups.size(), 1U);
    const triage::Group& group = summary.groups[0].group;
    EXPECT_EQ(group.failures, 50U);
    EXPECT_EQ(group.command, "the cheap one");
    EXPECT_EQ(group.seeds, 100U);
    EXPECT_DOUBLE_EQ(group.rate, 0.5);
}

TEST(Groups, AnOldOutageIsNoExampleOfANewSafetyViolation) {
    std::vector<store::FailureRow> failures = {failure(1, "a", "s", 0.1), failure(2, "a", "s", 2)};
    failures[0].failure.check = failures[1].failure.check = "convergence";
    failures[0].failure.shrunk = true;
    failures[0].failure.evidence = R"({"nodes":1})";
    const auto nodes_of_example = [&](const std::string& also) {
        failures[1].failure.evidence = R"({"nodes":3,"also":[")" + also + R"("]})";
        const SuiteSummary summary = summary_of_nights(
            {night(1, {{"a", "invalid"}}), night(2, {{"a", "invalid"}})}, failures);
        return summary.groups.at(0).group.nodes;
    };

    EXPECT_EQ(nodes_of_example("progress"), 1U);
    EXPECT_EQ(nodes_of_example("vote-rules"), 3U);
}

TEST(Groups, WhatWasDeletedIsNoReproductionWhileAnotherIsThere) {
    std::vector<store::FailureRow> failures = {failure(1, "a", "s", 0.1), failure(1, "a", "s", 2)};
    failures[0].kept = false;
    failures[1].failure.command = "the one that is there";

    const SuiteSummary summary = summary_of_nights({night(1, {{"a", "invalid"}})}, failures);

    ASSERT_EQ(summary.groups.size(), 1U);
    EXPECT_EQ(summary.groups[0].group.command, "the one that is there");
}

TEST(Groups, FailuresOfOtherSuitesAreLeftOut) {
    EXPECT_TRUE(
        summary_of_nights({night(7, {{"a", "valid"}})}, {failure(3, "a", "s")}).groups.empty());
}

}  // namespace
}  // namespace squall::harness::suite
