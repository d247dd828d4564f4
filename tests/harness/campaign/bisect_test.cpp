#include "harness/jobs/compare/work/bisect.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "tests/harness/campaign/scripted.hpp"

namespace squall::harness::campaign {
namespace {

using compare::work::BisectCommits;

/// Bisects commits that are written as letters: c is correct, l loses writes, s does so in every
/// third run, r refuses requests, f is correct but refuses them in every other run, v does not
/// start, and x does not build. Returns the output.
std::string bisect_letters(const std::string& letters, unsigned jobs = 1) {
    char built = 0;
    Scripted executor([&](const Plan&, int runs) {
        if (built == 'l' || (built == 's' && runs % 3 == 0)) {
            return Behaviour::loses_writes;
        }
        if (built == 'r' || (built == 'f' && runs % 2 == 0)) {
            return Behaviour::refuses_requests;
        }
        return built == 'v' ? Behaviour::does_not_start : Behaviour::correct;
    });
    const os::ScratchDirectory out("");
    BisectCommits subject{.executor = executor, .out = out.path()};
    subject.build = [&](const BisectCommits::Commit& commit) {
        built = commit.subject.front();
        return built == 'x' ? std::optional<std::string>("error") : std::nullopt;
    };
    for (const char letter : letters) {
        subject.commits.push_back({std::to_string(subject.commits.size()), {letter}});
    }
    ::testing::internal::CaptureStdout();
    try {
        const int code = compare::work::bisect_commits({.jobs = jobs}, Plan(), subject, 0);
        print_out("exit {}", code);
    } catch (const UsageError& error) {
        print_out("{}", error.what());
    }
    return ::testing::internal::GetCapturedStdout();
}

void expect_in(const std::string& text, const std::string& part) {
    EXPECT_NE(text.find(part), std::string::npos) << text;
}

TEST(ScriptedBisect, FindsTheFirstBadCommit) {
    expect_in(bisect_letters("cccccllll"), "first bad commit: 5 l\n  failing runs");
    expect_in(bisect_letters("ccsssssss"), "first bad commit: 2 s\n  failing runs");
}

TEST(ScriptedBisect, NeverCallsACommitGoodWhoseRunsAreInconclusive) {
    for (const std::string middle : {"r", "v", "x"}) {
        const std::string output = bisect_letters("cl" + middle + "ll");

        expect_in(output, "?     2 " + middle);
        expect_in(output, "first bad commit: 1 l\n  failing runs");
    }
}

TEST(ScriptedBisect, ListsASkippedCommitThatMayBeTheCause) {
    expect_in(bisect_letters("ccrll"),
              "first bad commit: 3 l\n  or one that could not be tested: 2 r");
}

TEST(ScriptedBisect, CountsOnlyTheNeededRunsInParallel) {
    const std::string output = bisect_letters("cl", 3);

    expect_in(output, "failed in 3 of 3 runs");
    expect_in(output, "good  0 c: 4 clean runs");
}

TEST(ScriptedBisect, ToleratesSomeInconclusiveRuns) {
    expect_in(bisect_letters("cfll"), "good  1 f: 4 clean runs");
}

TEST(ScriptedBisect, RefusesEndsThatAreNotGoodAndBad) {
    expect_in(bisect_letters("rll"), "its runs are inconclusive");
    expect_in(bisect_letters("lll"), "fails in the same way");
    expect_in(bisect_letters("ccc"), "did not fail in 20 runs");
    expect_in(bisect_letters("ccc"), "exit 2");
}

}  // namespace
}  // namespace squall::harness::campaign
