// Parts of a suite for several machines.
#include "harness/jobs/suite/shard.hpp"

#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "harness/jobs/suite/slurm.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::suite {
namespace {

TEST(Shard, PartsAreAllOfTheSuiteAndNothingTwice) {
    std::vector<Cell> cells;
    for (const char* name : {"a", "b", "c", "d", "e", "f", "g"}) {
        cells.push_back({.name = name, .like = {}, .request = {}});
    }
    std::multiset<std::string> names;
    for (std::uint32_t number = 1; number <= 3; ++number) {
        const std::vector<Cell> part = cells_of({number, 3}, cells);
        EXPECT_GE(part.size(), 2U);
        for (const Cell& cell : part) {
            names.insert(cell.name);
        }
    }

    EXPECT_EQ(names, (std::multiset<std::string>{"a", "b", "c", "d", "e", "f", "g"}));
    EXPECT_TRUE(cells_of({8, 9}, cells).empty());
}

TEST(Shard, IsReadAndNamed) {
    EXPECT_EQ(shard_of("2/5"), (Shard{2, 5}));
    EXPECT_EQ(name_of({2, 5}, "night"), "night-2-of-5");
    for (const char* wrong : {"", "2", "0/5", "6/5", "2/5x", "/5", "2/", "-1/5", "2/99999999999"}) {
        EXPECT_THROW(static_cast<void>(shard_of(wrong)), UsageError) << wrong;
    }
}

TEST(Slurm, QuotesWhatItRuns) {
    const std::string script = slurm_script({.squall = "/my bin/squall",
                                             .file = "/it's.toml",
                                             .folder = "/out",
                                             .seed = 7,
                                             .budgets_s = {1, 30.4}});

    EXPECT_NE(script.find("set -- 5 30\n"), std::string::npos) << script;
    EXPECT_NE(script.find("'/my bin/squall' suite "), std::string::npos) << script;
    EXPECT_NE(script.find("--shard \"$part/2\" --seed 7 "), std::string::npos) << script;
}

TEST(Slurm, AsksForTheTimeOfItsLongestTask) {
    const std::string script = slurm_script(
        {.budgets_s = {600, 900, 1200}, .tasks = 2, .overrun_s = 61, .processes = true});

    EXPECT_NE(script.find("#SBATCH --time=33\n#SBATCH --cpus-per-task=2\n"), std::string::npos)
        << script;
}

TEST(Slurm, KeepsTheArrayWithinTheLimit) {
    EXPECT_EQ(slurm_tasks(1103, ""), 1000U);
    EXPECT_EQ(slurm_tasks(7, ""), 7U);
    EXPECT_EQ(slurm_tasks(1103, "MaxArraySize            = 50\nMaxJobCount = 9\n"), 49U);
    EXPECT_EQ(slurm_tasks(1103, "MaxArraySize = 100000\n"), 1103U);
    EXPECT_EQ(slurm_tasks(1103, "MaxArraySize"), 1000U);
}

TEST(Slurm, FindsTheJobAmongNotices) {
    EXPECT_EQ(slurm_job_in("2 partitions are down until 14:00\n4711;cluster\nquota: 80 %\n"),
              "4711");
    EXPECT_EQ(slurm_job_in("Submitted batch job 12\n"), "12");
    EXPECT_EQ(slurm_job_in("error 17: no account\n"), "");
}

TEST(SlurmParts, AShortBudgetGroupsCellsAndIsKept) {
    const std::vector<double> roomy(1500, 40);
    const std::vector<double> tight(1500, 0.8);
    const std::vector<double> simulated(1500, 0);

    EXPECT_EQ(part_budgets(roomy, 30'000, 2, simulated), roomy);
    EXPECT_EQ(part_budgets(tight, 1200, 2, simulated), std::vector<double>(20, 120));
    EXPECT_EQ(part_budgets(tight, 600, 2, simulated), std::vector<double>(10, 187.5));
    EXPECT_EQ(part_budgets(tight, 60, 2, simulated), std::vector<double>(2, 60));
}

}  // namespace
}  // namespace squall::harness::suite
