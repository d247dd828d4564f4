#include "harness/verdict/triage/assignments.hpp"

#include <gtest/gtest.h>

namespace squall::harness::triage {
namespace {

Assignment at_line(std::uint32_t line, const char* variable, const char* to, bool saved = true) {
    return {.variable = variable,
            .name = variable,
            .old_value = "1",
            .new_value = to,
            .saved = saved,
            .stack = {{.function = "raft.f", .file = "raft.go", .line = line}}};
}

std::vector<std::uint32_t> lines_of(const std::vector<Assignment>& chosen) {
    std::vector<std::uint32_t> lines;
    lines.reserve(chosen.size());
    for (const Assignment& each : chosen) {
        lines.push_back(each.stack.front().line);
    }
    return lines;
}

using Lines = std::vector<std::uint32_t>;

TEST(Assignments, OnlyChangesOfTheConcernedVariablesCountOutsideALoop) {
    const std::vector all{at_line(1, "vote", "2"),
                          at_line(2, "role", "2"),
                          at_line(3, "vote", "-1"),
                          at_line(4, "vote", "1")};
    const ConcernedState vote = state_behind({.name = "vote-once", .node = 2, .rule = "one-vote"});

    EXPECT_EQ(lines_of(latest_assignments(all, vote, false)), (Lines{3, 1}));
    EXPECT_EQ(lines_of(latest_assignments(all, vote, true)), (Lines{4, 3, 1}));
    EXPECT_TRUE(state_behind({.name = "linearizable", .node = 2}).variables.empty());
}

TEST(Assignments, OnlyAShorterLogIsACut) {
    std::vector all{at_line(1, "log", "length 9"),
                    at_line(2, "log", "length 11"),
                    at_line(3, "log", ""),
                    at_line(4, "commit_index", "0")};
    all[0].old_value = all[1].old_value = "length 10";

    EXPECT_EQ(lines_of(last_cut(all)), (Lines{1}));
    EXPECT_TRUE(last_cut(std::span(all).subspan(1)).empty());
}

TEST(Assignments, TheFirstVariableAlwaysHasAPlace) {
    const std::vector all{at_line(1, "commit_index", "2"),
                          at_line(2, "commit_index", "3"),
                          at_line(3, "match_index", "2"),
                          at_line(4, "match_index", "3"),
                          at_line(5, "match_index", "4")};

    EXPECT_EQ(lines_of(latest_assignments(all, {1, {"commit_index", "match_index"}}, false)),
              (Lines{5, 4, 2}));
}

TEST(Assignments, TheValuesForOtherPeersAreLeftOut) {
    std::vector all{at_line(1, "next_index", "1"), at_line(2, "next_index", "5")};
    all[0].peer = "n2";
    all[1].peer = "n3";
    const auto chosen = latest_assignments(all, {1, {"next_index"}, 2}, true);

    ASSERT_EQ(chosen.size(), 1U);
    EXPECT_EQ(assignment_line("n1", chosen.front()),
              "0.000 s: n1 assigned next_index of n2, which stayed at 1, at raft.go:1 in f");
}

TEST(Assignments, OnlyTheTermAndTheCommitIndexMustNotFall) {
    std::vector all{at_line(1, "commit_index", "0"),
                    at_line(2, "commit_index", "10"),
                    at_line(3, "next_index", "0"),
                    at_line(4, "term", "")};

    EXPECT_EQ(lines_of(last_decrease(all)), Lines{1});
    all.erase(all.begin());
    EXPECT_EQ(lines_of(last_decrease(all)), Lines{});
}

TEST(Assignments, ARestartLosesOnlyDurableVariablesThatWereNotSaved) {
    const std::vector all{
        at_line(1, "log", "2"), at_line(2, "log_end", "3", false), at_line(3, "role", "2", false)};

    EXPECT_EQ(lines_of(unsaved_assignments(all, {1, {"log", "role"}})), Lines{2});
    EXPECT_EQ(lines_of(unsaved_assignments(all, {1, {"vote"}})), Lines{});
}

}  // namespace
}  // namespace squall::harness::triage
