#include "harness/jobs/compare/bisection.hpp"

#include <cstddef>
#include <set>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace squall::harness::compare {
namespace {

using Commit = Bisection::Commit;

TEST(CleanRuns, AreMoreForRareFailures) {
    EXPECT_EQ(clean_runs_needed(0, 20), std::nullopt);
    EXPECT_EQ(clean_runs_needed(3, 3), 4U);
    EXPECT_EQ(clean_runs_needed(3, 5), 7U);
    EXPECT_GT(clean_runs_needed(1, 19).value_or(0), 80U);
}

RC_GTEST_PROP(Bisection, FindsTheFirstBadCommit, ()) {
    const auto commits = *rc::gen::inRange<std::size_t>(2, 300);
    const auto first_bad = *rc::gen::inRange<std::size_t>(1, commits);
    const auto broken =
        *rc::gen::container<std::set<std::size_t>>(rc::gen::inRange<std::size_t>(0, commits));
    Bisection bisection(commits);
    std::size_t tries = 0;
    std::size_t untestable = 0;
    while (const auto commit = bisection.next()) {
        ++tries;
        untestable += broken.contains(*commit) ? 1U : 0U;
        bisection.judge(*commit,
                        broken.contains(*commit) ? Commit::untestable
                        : *commit >= first_bad   ? Commit::bad
                                                 : Commit::good);
    }

    const auto suspects = bisection.suspects();
    RC_ASSERT(!suspects.empty());
    RC_ASSERT(suspects.front() <= first_bad);
    RC_ASSERT(suspects.back() >= first_bad);
    for (std::size_t i = 0; i + 1 < suspects.size(); ++i) {
        RC_ASSERT(broken.contains(suspects[i]));
    }
    RC_ASSERT(tries - untestable <= 9U);
}

}  // namespace
}  // namespace squall::harness::compare
