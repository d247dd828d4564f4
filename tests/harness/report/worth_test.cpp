// What is said of a valid run, and of no other.
#include "harness/verdict/report/worth.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/report/words.hpp"
#include "nemesis/fault_class.hpp"
#include "storm.hpp"

namespace squall::harness::report {
namespace {

/// Reads the table itself, so that measuring it again needs no change here.
std::string published_swarm_rates() {
    std::ifstream table(MEASURED_DATA "/zoo-simulated.csv");
    int bugs = 0;
    int by_one = 0;
    int by_fifty = 0;
    for (std::string row; std::getline(table, row);) {
        if (!row.starts_with("bug,") && !row.starts_with("canary,")) {
            const std::string cell = row.substr(row.find(',', row.find(',') + 1) + 1);
            const long runs = std::strtol(cell.c_str(), nullptr, 10);
            ++bugs;
            by_one += runs == 1 ? 1 : 0;
            by_fifty += runs >= 1 && runs <= 50 ? 1 : 0;
        }
    }
    return fmt::format(
        "One run of this configuration detected {} of {} injected bugs; 50 runs detected {}.",
        by_one,
        bugs,
        by_fifty);
}

TEST(Worth, IsThatOfTheProfile) {
    Results results = judge(testing::storm(12, false).record_, {.command = "sim"});
    ASSERT_EQ(results.verdict, RunVerdict::valid);
    EXPECT_EQ(worth_words(results).find("The detection rate of this configuration was not"), 0U)
        << worth_words(results);

    results.plan.swarm = true;
    EXPECT_EQ(worth_words(results), published_swarm_rates());
    results.command = "run";
    EXPECT_NE(worth_words(results).find("was not measured"), std::string::npos);

    results.verdict = RunVerdict::invalid;
    EXPECT_EQ(worth_words(results), "");
}

TEST(Worth, OfTheDefaultRunIsMeasured) {
    Results results;
    results.command = "run";
    results.verdict = RunVerdict::valid;
    results.arguments = {"--seed", "0"};

    EXPECT_NE(worth_words(results).find(" of 59 injected bugs; 4 runs detected "),
              std::string::npos)
        << reproduce_command(results);
}

TEST(Worth, NamesTheClassesThatWereNeverInjected) {
    const Results results = judge(testing::storm(12, false).record_, {});

    const std::vector<std::string> never = classes_never_hit(results);

    EXPECT_EQ(std::ranges::count(never, "partition"), 0);
    EXPECT_EQ(std::ranges::count(never, "disk"), 1);
    EXPECT_EQ(std::ranges::count(never, "duplicate"), 0);
}

}  // namespace
}  // namespace squall::harness::report
