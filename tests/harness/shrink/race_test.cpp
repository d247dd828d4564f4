#include "harness/search/shrink/race.hpp"

#include <algorithm>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "history/random.hpp"

namespace squall::harness::shrink {
namespace {

constexpr Bar most{.runs = 4, .failures = 3};

void run(Race& race, std::size_t plan, bool failed) {
    race.begun(plan);
    race.ended(plan, failed);
}

TEST(Race, APlanWinsWhenAllThatAreLikedBetterHaveLost) {
    Race race({{}, {}}, most);

    for (int i = 0; i < 3; ++i) {
        run(race, 1, true);
    }
    EXPECT_FALSE(race.winner());
    run(race, 0, false);
    run(race, 0, false);

    EXPECT_EQ(race.winner(), 1U);
    EXPECT_TRUE(race.over());
    EXPECT_EQ(race.next(), std::nullopt);
}

TEST(Race, AsManyRunsGoOnAsCanDecide) {
    Race race({{}, {}}, most);

    std::vector<std::size_t> begun;
    while (const auto plan = race.next()) {
        race.begun(*plan);
        begun.push_back(*plan);
    }

    // Two runs without a failure are enough to lose.
    EXPECT_EQ(begun, (std::vector<std::size_t>{0, 0, 1, 1}));
    race.ended(0, true);
    EXPECT_EQ(race.next(), 0U);
}

TEST(Race, KnownRunsCount) {
    const Race race({{.failed = 0, .runs = 2}, {.failed = 3, .runs = 4}}, most);

    EXPECT_EQ(race.winner(), 1U);
}

TEST(Race, ARunThatSaidNothingIsMadeAgain) {
    Race race({{}}, {.runs = 1, .failures = 1});
    race.begun(0);
    EXPECT_EQ(race.next(), std::nullopt);

    race.void_run(0);

    EXPECT_EQ(race.next(), 0U);
    EXPECT_EQ(race.rate(0).runs, 0U);
}

TEST(Race, WithoutAWinnerOneLeads) {
    const Race race({{.failed = 1, .runs = 3}, {.failed = 2, .runs = 4}, {.failed = 0, .runs = 2}},
                    most);

    EXPECT_TRUE(race.over());
    EXPECT_EQ(race.winner(), std::nullopt);
    EXPECT_EQ(race.leading(), 1U);
}

RC_GTEST_PROP(Race, EndsAndNeverPrefersWhatCannotFail, (std::uint64_t seed)) {
    const history::Stream chance(seed, "race");
    Race race(std::vector<Rate>(6), most);
    std::vector<std::size_t> under_way;
    for (std::uint64_t step = 0; !race.over(); ++step) {
        RC_ASSERT(step < 10'000U);
        const auto plan = race.next();
        if (plan && chance.below(2, 0, step) == 0) {
            race.begun(*plan);
            under_way.push_back(*plan);
        } else if (!under_way.empty()) {
            const std::size_t ended = under_way[chance.below(under_way.size(), 1, step)];
            under_way.erase(std::find(under_way.begin(), under_way.end(), ended));
            race.ended(ended, ended % 2 == 1 && chance.below(10, 2, step) < 8);
        }
    }

    if (const auto winner = race.winner()) {
        RC_ASSERT(*winner % 2 == 1);
    }
}

}  // namespace
}  // namespace squall::harness::shrink
