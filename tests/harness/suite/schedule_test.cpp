// The scheduler, in virtual time: a day of it takes no time at all.
#include "harness/jobs/suite/schedule.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "harness/jobs/suite/first_cells.hpp"
#include "harness/jobs/suite/priority.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::suite {
namespace {

struct Ran {
    double begun = 0;
    double lasted = 0;
};

struct Course {
    std::map<std::uint32_t, Ran> ran;
    std::vector<std::uint32_t> order;
    double end = 0;
    std::size_t processes_at_once = 0;
    std::size_t at_once = 0;
};

/// Simulated cells take their share; processes take runs of `least_s` while they fit.
Course play(ScheduleState state) {
    const double budget = state.left_s;
    Course course;
    double now = 0;
    std::map<std::uint32_t, double> ends;
    for (int step = 0; step < 100'000; ++step) {
        state.left_s = budget - now;
        state.running.clear();
        std::size_t processes = 0;
        for (const auto& [ordinal, end] : ends) {
            const bool process = course.ran[ordinal].lasted < 0;
            state.running.push_back(
                {ordinal, process ? Tier::processes : Tier::simulation, end - now});
            processes += process ? 1U : 0U;
        }
        course.processes_at_once = std::max(course.processes_at_once, processes);
        course.at_once = std::max(course.at_once, ends.size());
        if (const auto start = next_cell(state)) {
            const auto cell =
                std::ranges::find(state.pending, start->ordinal, &PendingCell::ordinal);
            double length = start->share_s;
            if (cell->tier == Tier::processes) {
                length = cell->least_s * std::max(1.0, std::floor(start->share_s / cell->least_s));
            }
            course.ran[start->ordinal] = {now, cell->tier == Tier::processes ? -length : length};
            course.order.push_back(start->ordinal);
            ends[start->ordinal] = now + length;
            state.pending.erase(cell);
            continue;
        }
        if (ends.empty()) {
            break;
        }
        const auto first = std::ranges::min_element(
            ends, [](const auto& a, const auto& b) { return a.second < b.second; });
        now = std::max(now, first->second);
        course.end = now;
        ends.erase(first);
    }
    for (auto& [ordinal, ran] : course.ran) {
        ran.lasted = std::abs(ran.lasted);
    }
    return course;
}

ScheduleState with(std::vector<PendingCell> cells, double budget_s, unsigned jobs) {
    return {.left_s = budget_s,
            .jobs = jobs,
            .process_jobs = std::max(1U, jobs / 2),
            .pending = std::move(cells),
            .running = {}};
}

TEST(Schedule, TheTimeIsSharedByWeight) {
    const std::vector<double> share =
        shares(with({{0, Tier::simulation, 1, 0}, {1, Tier::simulation, 3, 0}}, 100, 1));

    EXPECT_DOUBLE_EQ(share[0], 25);
    EXPECT_DOUBLE_EQ(share[1], 75);
}

TEST(Schedule, ACellOnProcessesGetsAWholeRunAtLeast) {
    const std::vector<double> share =
        shares(with({{0, Tier::processes, 0.001, 20}, {1, Tier::simulation, 1, 0}}, 50, 1));

    EXPECT_DOUBLE_EQ(share[0], 20);
    EXPECT_DOUBLE_EQ(share[1], 30);
}

TEST(Schedule, WhatProcessesCannotUseGoesToTheSimulator) {
    const std::vector<double> share =
        shares(with({{0, Tier::processes, 100, 20}, {1, Tier::simulation, 1, 0}}, 50, 2));

    EXPECT_DOUBLE_EQ(share[0], 50);
    EXPECT_DOUBLE_EQ(share[1], 50);
}

TEST(Schedule, HeaviestFirstAndProcessesBeforeAll) {
    const Course course = play(with({{0, Tier::simulation, 1, 0},
                                     {1, Tier::simulation, 5, 0},
                                     {2, Tier::processes, 1, 10},
                                     {3, Tier::processes, 4, 10}},
                                    600,
                                    1));

    EXPECT_EQ(course.order, (std::vector<std::uint32_t>{3, 2, 1, 0}));
}

/// The cells that 100 seconds reach of 1000 simulated ones. The last one weighs the most.
std::set<std::uint32_t> sampled_cells(std::uint64_t suite_seed) {
    std::vector<PendingCell> cells;
    for (std::uint32_t i = 0; i < 1000; ++i) {
        const double weight = i == 999 ? 500 : 1;
        cells.push_back(
            {i, Tier::simulation, weight, 0, sample_rank(suite_seed, std::to_string(i), weight)});
    }
    const Course course = play(with(cells, 100, 1));
    return {course.order.begin(), course.order.end()};
}

TEST(Schedule, AShortBudgetSamplesTheWholeMatrix) {
    const std::set<std::uint32_t> sample = sampled_cells(1);
    std::set<std::uint32_t> tenths;
    for (const std::uint32_t cell : sample) {
        tenths.insert(cell / 100);
    }

    EXPECT_EQ(sample.size(), 100U);
    EXPECT_EQ(tenths.size(), 10U);
    EXPECT_TRUE(sample.contains(999));
    EXPECT_NE(sample, sampled_cells(2));
}

TEST(Schedule, ProcessCellsThatCannotRunTakeNoTimeFromTheSimulator) {
    std::vector<PendingCell> cells{{0, Tier::simulation, 1, 0}, {1, Tier::simulation, 3, 0}};
    for (std::uint32_t i = 2; i < 50; ++i) {
        cells.push_back({i, Tier::processes, 1, 60});
    }

    const std::vector<double> share = shares(with(cells, 100, 2));

    EXPECT_DOUBLE_EQ(share[0], 25);
    EXPECT_DOUBLE_EQ(share[1], 75);
}

TEST(Schedule, NeverMoreThanTheJobs) {
    std::vector<PendingCell> cells;
    for (std::uint32_t i = 0; i < 40; ++i) {
        cells.push_back({i, i % 3 == 0 ? Tier::processes : Tier::simulation, 1.0 + i % 5, 12});
    }
    const Course course = play(with(cells, 3600, 4));

    EXPECT_EQ(course.at_once, 4U);
    EXPECT_LE(course.processes_at_once, 2U);
    EXPECT_EQ(course.ran.size(), 40U);
}

RC_GTEST_PROP(Schedule, FillsTheBudgetAndRunsEveryCellOnce, ()) {
    const auto count = *rc::gen::inRange<std::uint32_t>(1, 60);
    const auto jobs = *rc::gen::inRange(1U, 5U);
    std::vector<PendingCell> cells;
    double least = 0;
    for (std::uint32_t i = 0; i < count; ++i) {
        const bool process = *rc::gen::inRange(0, 3) == 0;
        const double weight = *rc::gen::inRange(1, 50) / 10.0;
        cells.push_back(
            {i, process ? Tier::processes : Tier::simulation, weight, process ? 15.0 : 0});
        least += process ? 15 : 1;
    }
    // One cell that can take whatever is left.
    cells.push_back({count, Tier::simulation, 5, 0});
    const double budget = 300 + 3 * least;

    const Course course = play(with(cells, budget, jobs));

    RC_ASSERT(course.ran.size() == cells.size());
    RC_ASSERT(course.order.size() == cells.size());
    RC_ASSERT(course.end <= budget * 1.001);
    RC_ASSERT(course.end >= budget * 0.9);
}

TEST(Schedule, CellsWithoutTimeAreGivenUpAndOthersAreNot) {
    const ScheduleState state =
        with({{0, Tier::processes, 1, 60}, {1, Tier::simulation, 1, 0}}, 30, 1);

    EXPECT_EQ(out_of_time(state), std::vector<std::uint32_t>{0});
    EXPECT_EQ(next_cell(state)->ordinal, 1U);
}

TEST(Schedule, TheLastSimulatedCellGoesOnToTheEnd) {
    ScheduleState state = with({{1, Tier::simulation, 1, 0}}, 30, 2);
    state.running.push_back({0, Tier::processes, 25});

    EXPECT_DOUBLE_EQ(next_cell(state)->share_s, 30);
}

TEST(Schedule, TheEndIsTheBudgetOnlyWhenSomethingFillsIt) {
    EXPECT_DOUBLE_EQ(seconds_to_end(with({{0, Tier::simulation, 1, 0}}, 90, 2)), 90);
    ScheduleState state = with({}, 90, 2);
    state.running.push_back({0, Tier::processes, 25});
    EXPECT_DOUBLE_EQ(seconds_to_end(state), 25);
}

TEST(Schedule, UntilIsTodayOrTomorrow) {
    EXPECT_EQ(seconds_until(120, 3600), 3600);
    EXPECT_EQ(seconds_until(120, 22 * 3600), 4 * 3600);
    EXPECT_EQ(seconds_until(120, 120 * 60), 24 * 3600);
}

TEST(Priority, TimeGoesWhereItPays) {
    Cell cell{.name = "a", .like = {}, .request = {}};
    cell.like.fault_classes = {"kill"};
    store::CellPast covered;
    covered.attempts = 5;
    covered.last_version = "v2";
    covered.covered = {{{"kill", "leader"}, 3}, {{"kill", "follower"}, 1}};
    store::CellPast half = covered;
    half.covered.erase({"kill", "leader"});
    store::CellPast failing = covered;
    failing.failures_recent = 2;

    const double usual = deserved_weight(cell, covered, "v2");

    EXPECT_DOUBLE_EQ(usual, 1);
    EXPECT_DOUBLE_EQ(deserved_weight(cell, covered, "v3"), 1.5);
    EXPECT_DOUBLE_EQ(deserved_weight(cell, half, "v2"), 1.5);
    EXPECT_DOUBLE_EQ(deserved_weight(cell, failing, "v2"), 2);
    EXPECT_DOUBLE_EQ(deserved_weight(cell, {}, "v2"), 6);
    failing.failures_recent = 1000;
    EXPECT_DOUBLE_EQ(deserved_weight(cell, failing, "v2"), 3);
}

Cell real_cell(const std::string& name, double length_s) {
    Cell cell;
    cell.name = name;
    cell.tier = Tier::processes;
    cell.like.time_limit = history::from_seconds(length_s);
    cell.run_s = length_s + 5;
    cell.search = name.ends_with("search");
    return cell;
}

TEST(FirstCells, RunsGetShorterOnlyToFitAndStayUseful) {
    const std::vector<Cell> cells{real_cell("process/a", 10),
                                  real_cell("process/b", 70),
                                  real_cell("process/c", 120),
                                  real_cell("process/search", 30)};
    FirstCells first(cells, 1);
    const auto lengths = [&](double left_s, unsigned jobs = 1) {
        first.fit(first.real(), {.left_s = left_s, .jobs = jobs});
        std::vector<double> found;
        for (const std::uint32_t ordinal : first.real()) {
            found.push_back(history::to_seconds(first.cell(ordinal).like.time_limit));
        }
        return found;
    };

    EXPECT_EQ(lengths(101, 8), (std::vector<double>{10, 70, 80, 30}));
    EXPECT_EQ(lengths(260), (std::vector<double>{10, 35, 60, 30}));
    EXPECT_DOUBLE_EQ(first.cell(2).run_s, 65);
    EXPECT_EQ(lengths(-5), (std::vector<double>{10, 20, 20, 30}));
    EXPECT_EQ(lengths(500), (std::vector<double>{10, 70, 120, 30}));
    EXPECT_FALSE(first.is_shortened(2));
}

TEST(FirstCells, OtherWorkGetsOnlyTheTimeThatTheyLeave) {
    const std::vector<Cell> cells{real_cell("process/a", 395), real_cell("process/b", 95)};
    const FirstCells first(cells, 1);

    EXPECT_DOUBLE_EQ(first.spare_s({}, {.left_s = 600}), 600);
    EXPECT_DOUBLE_EQ(first.spare_s(first.real(), {.left_s = 600}), 100);
    EXPECT_DOUBLE_EQ(first.spare_s(first.real(), {.left_s = 600, .jobs = 2}), 200);
    EXPECT_DOUBLE_EQ(first.spare_s(first.real(), {.left_s = 600, .jobs = 2, .taken_s = 550}), 150);
}

TEST(FirstCells, ACellThatHasStartedKeepsItsLength) {
    const std::vector<Cell> cells{real_cell("process/a", 60), real_cell("process/b", 60)};
    FirstCells first(cells, 1);
    first.fit(first.real(), {.left_s = 0});

    first.fit(std::vector<std::uint32_t>{1}, {.left_s = 500});

    EXPECT_TRUE(first.is_shortened(0));
    EXPECT_FALSE(first.is_shortened(1));
}

TEST(Schedule, AShortBudgetReachesEveryKindOfCellFirst) {
    std::vector<std::string> names{"process/etcd/register/kill+power", "process/nats/search"};
    std::vector<double> ranks{8, 9};
    for (int i = 0; i < 100; ++i) {
        names.push_back(std::string("process/own/") + (i < 99 ? "register" : "set") + "/kill");
        ranks.push_back(0.01 * (i + 1));
    }
    ranks = with_all_kinds_first(names, ranks);
    std::set<std::string> first;
    for (std::size_t i = 0; i < names.size(); ++i) {
        first.insert(ranks[i] < 0.01 ? names[i] : "");
    }
    EXPECT_EQ(first, (std::set<std::string>{"", names[0], names[1], "process/own/set/kill"}));
}

}  // namespace
}  // namespace squall::harness::suite
