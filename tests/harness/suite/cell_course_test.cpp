// What an attempt's end means for its cell.
#include "harness/jobs/suite/cell_course.hpp"

#include <gtest/gtest.h>

#include "harness/support/tier.hpp"

namespace squall::harness::suite {
namespace {

using store::AttemptRow;
using store::CellEnd;
using store::CellState;

constexpr CourseLimits limits_of_tests{.void_retries = 2, .failures_max = 3};
constexpr std::uint64_t seed = 100;

AttemptRow ended(const std::string& verdict, std::uint64_t first, std::uint64_t seeds) {
    AttemptRow row;
    row.state = store::AttemptState::ended;
    row.verdict = verdict;
    row.reason = verdict + " because";
    row.first_seed = first;
    row.seeds = seeds;
    row.duration_ms = 10'000;
    return row;
}

Cell simulated() {
    return {.name = "sim/x", .like = {}, .request = {}};
}

Cell on_processes() {
    return {.name = "process/x", .tier = Tier::processes, .like = {}, .request = {}, .run_s = 12};
}

NextStep next(const Cell& cell, const std::vector<AttemptRow>& attempts, double left_s) {
    return next_step(cell, attempts, {.share_s = left_s, .budget_s = 3600}, seed, limits_of_tests);
}

TEST(CellCourse, ARealSearchStaysWithinItsShareOrOneAttempt) {
    Cell search = on_processes();
    search.search = true;
    search.run_s = 40;

    EXPECT_EQ(real_search_s(search, 600, 0), 588);
    EXPECT_EQ(real_search_s(search, 40, 0), 108);
    EXPECT_EQ(real_search_s(search, 40, 100), 76);
    EXPECT_TRUE(std::holds_alternative<Again>(next(search, {ended("valid", seed, 5)}, 120)));
    EXPECT_FALSE(std::holds_alternative<Again>(next(search, {ended("valid", seed, 5)}, 119)));
}

TEST(CellCourse, BeginsWithItsFirstSeed) {
    const auto again = std::get<Again>(next(simulated(), {}, 30));

    EXPECT_EQ(again.first_seed, seed);
    EXPECT_EQ(again.for_s, 30);
}

TEST(CellCourse, EndsWhenItsShareIsSpent) {
    const auto end = std::get<CellEnd>(next(simulated(), {ended("valid", seed, 40)}, 0.1));

    EXPECT_EQ(end.state, CellState::done);
    EXPECT_EQ(end.verdict, "valid");
}

TEST(CellCourse, AValidCellKeepsTheNoteOfAnyAttempt) {
    std::vector attempts{ended("valid", seed, 1), ended("valid", seed + 1, 1)};
    attempts.front().reason.clear();

    EXPECT_EQ(std::get<CellEnd>(next(simulated(), attempts, 0)).reason, attempts.back().reason);
}

TEST(CellCourse, GoesOnBehindTheSeedThatFailed) {
    const auto again = std::get<Again>(next(simulated(), {ended("invalid", seed, 7)}, 20));

    EXPECT_EQ(again.first_seed, seed + 7);
}

TEST(CellCourse, ARealSearchContinuesWhileOnePlanFits) {
    Cell cell = on_processes();
    cell.search = true;
    AttemptRow attempt = ended("valid", seed, 900);
    attempt.duration_ms = 600'000;

    EXPECT_EQ(std::get<Again>(next(cell, {attempt}, 100)).first_seed, seed + 900);
    EXPECT_EQ(std::get<CellEnd>(next(cell, {attempt}, 5)).verdict, "valid");

    AttemptRow thin = ended("unknown", seed + 900, 2);
    thin.measured.undecided = thin.measured.hollow = 2;
    EXPECT_EQ(std::get<CellEnd>(next(cell, {attempt, thin}, 0)).verdict, "valid");
    EXPECT_EQ(std::get<CellEnd>(next(cell, {thin}, 0)).verdict, "unknown");
}

TEST(CellCourse, LaterAttemptsMakeUpForASimulatedSearchThatLackedCoverage) {
    Cell cell = simulated();
    cell.search = true;
    std::vector attempts{ended("unknown", seed, 1), ended("valid", seed + 1, 1)};
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "unknown");

    attempts.push_back(ended("valid", seed + 2, 1));
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "valid");

    attempts.front().measured.undecided = 1;
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "unknown");
}

TEST(CellCourse, AShortAttemptSuppliesTheClassThatALongSimulatedSearchLacked) {
    Cell cell = simulated();
    cell.search = true;
    cell.like.fault_classes = {"kill", "pause"};
    std::vector attempts{ended("unknown", seed, 200), ended("valid", seed + 200, 10)};
    attempts.front().ok_operations = 1'000'000;
    attempts.front().measured = {.undecided = 1, .hollow = 1, .effective = "kill"};
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "unknown");

    attempts.back().measured.effective = "pause";
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "valid");
}

TEST(CellCourse, ASimulatedSearchNeedsEachMainClassInSomeAttempt) {
    Cell cell = simulated();
    cell.search = true;
    std::vector attempts{ended("valid", seed, 1), ended("valid", seed + 1, 1)};
    attempts.front().measured = {.effective = "kill", .untried = "partition+pause"};
    attempts.back().measured = {.effective = "partition", .untried = "kill+pause"};

    const auto end = std::get<CellEnd>(next(cell, attempts, 0));
    EXPECT_EQ(end.verdict, "unknown");
    EXPECT_TRUE(end.reason.contains("before any pause took effect")) << end.reason;

    const NextStep retry = next_step(cell, attempts, {}, seed, {.coverage_retries = 2});
    EXPECT_EQ(std::get<Again>(retry).faults, "pause");

    Cell real = on_processes();
    real.search = true;
    EXPECT_EQ(
        std::get<CellEnd>(next_step(real, attempts, {}, seed, {.coverage_retries = 2})).verdict,
        "unknown");
    real.seeds_max = 2;
    EXPECT_EQ(std::get<CellEnd>(next(real, attempts, 0)).verdict, "valid");

    // An aimed attempt lacks nothing by its own account, but must supply the class.
    attempts.push_back(ended("valid", seed + 2, 1));
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "unknown");
    attempts.back().measured.effective = "pause";
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "valid");

    // Pooling the operations of thin attempts does not excuse it.
    attempts.back().measured.effective.clear();
    attempts.front().verdict = "unknown";
    EXPECT_EQ(std::get<CellEnd>(next(cell, attempts, 0)).verdict, "unknown");
}

TEST(CellCourse, SoManyFailuresAreEnough) {
    const std::vector<AttemptRow> failures = {
        ended("invalid", seed, 7), ended("invalid", seed + 7, 1), ended("invalid", seed + 8, 1)};

    const auto end = std::get<CellEnd>(next(simulated(), failures, 20));

    EXPECT_EQ(end.verdict, "invalid");
    EXPECT_EQ(end.reason, "invalid because (and 2 more)");
}

TEST(CellCourse, OnlyVoidAttemptsAreRepeatedWithTheirSeed) {
    const std::vector<AttemptRow> one = {ended("valid", seed, 1), ended("void", seed + 1, 0)};

    EXPECT_EQ(std::get<Again>(next(on_processes(), one, 1)).first_seed, seed + 1);
}

TEST(CellCourse, ARepeatedVoidThatEndsWellIsForgotten) {
    const std::vector<AttemptRow> attempts = {ended("void", seed, 0), ended("valid", seed, 1)};

    EXPECT_EQ(std::get<CellEnd>(next(on_processes(), attempts, 1)).verdict, "valid");
}

TEST(CellCourse, VoidForGoodAfterItsRetries) {
    const std::vector<AttemptRow> attempts = {
        ended("void", seed, 0), ended("void", seed, 0), ended("void", seed, 0)};

    const auto end = std::get<CellEnd>(next(on_processes(), attempts, 100));

    EXPECT_EQ(end.verdict, "void");
    EXPECT_EQ(end.reason, "void because");
}

TEST(CellCourse, OnProcessesOnlyWholeRunsFit) {
    const std::vector<AttemptRow> one = {ended("valid", seed, 1)};

    EXPECT_TRUE(std::holds_alternative<CellEnd>(next(on_processes(), one, 11)));
    EXPECT_EQ(std::get<Again>(next(on_processes(), one, 13)).first_seed, seed + 1);
}

TEST(CellCourse, OneRunIsOwedHoweverLittleTimeThereIs) {
    EXPECT_TRUE(std::holds_alternative<Again>(next(on_processes(), {}, -5)));
}

TEST(CellCourse, NoMoreThanTheSeedsThatWereAskedFor) {
    Cell cell = simulated();
    cell.seeds_max = 50;

    EXPECT_EQ(std::get<Again>(next(cell, {ended("invalid", seed, 20)}, 30)).seeds_max, 30U);
    EXPECT_TRUE(std::holds_alternative<CellEnd>(next(cell, {ended("valid", seed, 50)}, 30)));
}

TEST(CellCourse, TheWorstVerdictCounts) {
    const std::vector<AttemptRow> attempts = {
        ended("unknown", seed, 1), ended("invalid", seed + 1, 1), ended("valid", seed + 2, 1)};

    EXPECT_EQ(std::get<CellEnd>(next(on_processes(), attempts, 0)).verdict, "invalid");
    EXPECT_EQ(worse_verdict("valid", "unknown"), "unknown");
    EXPECT_EQ(worse_verdict("void", "unknown"), "void");
    EXPECT_EQ(worse_verdict("void", "invalid"), "invalid");
    EXPECT_EQ(worse_verdict("", "valid"), "valid");
}

AttemptRow hollow(std::uint64_t first, const std::string& effective) {
    AttemptRow row = ended("unknown", first, 1);
    row.ok_operations = 60;
    row.measured = {.undecided = 1, .hollow = 1, .effective = effective};
    return row;
}

TEST(CellCourse, AttemptsCoverTogetherWhatNoneCoversAlone) {
    Cell cell = on_processes();
    cell.like.fault_classes = {"kill", "pause"};
    const auto verdict = [&](const std::vector<AttemptRow>& attempts) {
        return std::get<CellEnd>(next(cell, attempts, 0)).verdict;
    };

    EXPECT_EQ(verdict({hollow(seed, "kill"), hollow(seed + 1, "pause")}), "valid");
    EXPECT_EQ(verdict({hollow(seed, "kill"), hollow(seed + 1, "kill")}), "unknown");
    // Too few answers.
    EXPECT_EQ(verdict({hollow(seed, "kill+pause")}), "unknown");
    // Something else was undecided, too.
    AttemptRow other = hollow(seed + 1, "pause");
    other.measured.hollow = 0;
    EXPECT_EQ(verdict({hollow(seed, "kill"), other}), "unknown");
    EXPECT_EQ(verdict({ended("unknown", seed, 1), hollow(seed, "kill+pause")}), "unknown");
}

TEST(CellCourse, CoverageCountsOverAllSeedsOfASimulatedCell) {
    Cell cell = simulated();
    cell.like.fault_classes = {"kill", "pause"};
    AttemptRow few = hollow(seed, "kill");
    few.seeds = 5;
    AttemptRow many = ended("valid", seed + 5, 30);
    many.measured.effective = "kill+pause";
    many.ok_operations = 35 * 100 - few.ok_operations;

    EXPECT_EQ(std::get<CellEnd>(next(cell, {few}, 0)).verdict, "unknown");
    EXPECT_EQ(std::get<CellEnd>(next(cell, {few, many}, 0)).verdict, "valid");
    --many.ok_operations;
    EXPECT_EQ(std::get<CellEnd>(next(cell, {few, many}, 0)).verdict, "unknown");
}

NextStep after_share(const Cell& cell,
                     const std::vector<AttemptRow>& attempts,
                     double budget_s = 60) {
    return next_step(cell, attempts, {.budget_s = budget_s}, seed, {.coverage_retries = 2});
}

TEST(CellCourse, RetriesMissingCoverageWithNewSeedsOnBothTiers) {
    for (Cell cell : {on_processes(), simulated()}) {
        cell.like.fault_classes = {"kill", "pause"};
        const AttemptRow first = hollow(seed, "kill");
        const AttemptRow second = hollow(seed + 1, "kill");
        AttemptRow covering = hollow(seed + 1, "pause");
        covering.ok_operations = 1000;

        EXPECT_EQ(std::get<Again>(after_share(cell, {first})).first_seed, seed + 1);
        EXPECT_GE(std::get<Again>(after_share(cell, {first})).for_s, 1);
        EXPECT_EQ(
            std::get<Again>(after_share(cell, {ended("void", seed, 0), first, second})).first_seed,
            seed + 2);
        EXPECT_EQ(std::get<CellEnd>(after_share(cell, {first, covering})).verdict, "valid");
        EXPECT_EQ(
            std::get<CellEnd>(after_share(cell, {first, second, hollow(seed + 2, "kill")})).verdict,
            "unknown");
    }
}

TEST(CellCourse, RetriesOfASlowSimulationDoubleTheirRuns) {
    Cell cell = simulated();
    cell.search = true;
    const auto took = [](std::uint64_t seeds, std::int64_t duration_ms) {
        AttemptRow row = hollow(seed, "kill");
        row.seeds = row.measured.undecided = row.measured.hollow = seeds;
        row.duration_ms = duration_ms;
        return row;
    };
    const auto retry_s = [&](const std::vector<AttemptRow>& attempts, double budget_s) {
        return std::get<Again>(after_share(cell, attempts, budget_s)).for_s;
    };

    EXPECT_EQ(retry_s({took(1, 5000)}, 600), 10);
    EXPECT_EQ(retry_s({took(1, 5000), took(2, 10'000)}, 600), 20);
    EXPECT_EQ(retry_s({took(1, 5000)}, 7), 7);
    EXPECT_EQ(retry_s({took(1, 500'000)}, 600), 120);
    // A fast system makes many runs in the shortest retry.
    EXPECT_EQ(retry_s({took(1000, 5000)}, 600), 1);
}

TEST(CellCourse, CoverageRetriesRespectLimitsAndOtherVerdicts) {
    Cell cell = on_processes();
    cell.like.fault_classes = {"kill", "pause"};
    const AttemptRow first = hollow(seed, "kill");
    AttemptRow undecided = first;
    undecided.measured.hollow = 0;

    EXPECT_EQ(std::get<CellEnd>(after_share(cell, {first}, cell.run_s - 1)).verdict, "unknown");
    EXPECT_EQ(std::get<CellEnd>(after_share(cell, {undecided})).verdict, "unknown");
    EXPECT_EQ(std::get<CellEnd>(after_share(cell, {first, ended("invalid", seed + 1, 1)})).verdict,
              "invalid");
    cell.seeds_max = 1;
    EXPECT_EQ(std::get<CellEnd>(after_share(cell, {first})).verdict, "unknown");
}

TEST(CellCourse, SeedsDependOnTheNameAlone) {
    EXPECT_EQ(first_seed_of(1, "a"), first_seed_of(1, "a"));
    EXPECT_NE(first_seed_of(1, "a"), first_seed_of(1, "b"));
    EXPECT_NE(first_seed_of(1, "a"), first_seed_of(2, "a"));
    EXPECT_LT(first_seed_of(1, "a"), std::uint64_t{1} << 31U);
}

}  // namespace
}  // namespace squall::harness::suite
