#include "harness/systems/services/settings.hpp"

#include <set>

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/services/description.hpp"

namespace squall::harness::services {
namespace {

const std::string store = R"([system]
name = "store"
[settings.speed]
value = "slow"
meaning = "of its answers"
[node]
command = ["store", "--{speed}"]
[client.read]
request = "GET /{key}"
)";

std::string refused(const std::string& choice) {
    const std::vector<std::string> chosen{choice};
    try {
        static_cast<void>(with_settings(store, "mine.toml", chosen));
    } catch (const UsageError& error) {
        return error.what();
    }
    return "";
}

TEST(ServiceSettings, HaveTheirValueUntilTheUserChooses) {
    EXPECT_EQ(read_description(store, "mine.toml").command.back(), "--slow");

    const std::vector<std::string> chosen{R"(speed=a "quoted" = one)"};
    const std::string other = with_settings(store, "mine.toml", chosen);
    EXPECT_EQ(read_description(other, "mine.toml").command.back(), R"(--a "quoted" = one)");
    EXPECT_EQ(with_settings(store, "mine.toml", {}), store);
}

TEST(ServiceSettings, AreSampledUnlessChosen) {
    const std::string text = store + "[settings.batch]\nvalue = '9'\nsample = ['1', '2']\n";
    const std::vector<std::string> chosen{"batch=5", "speed=secret"};
    const std::string fixed = with_settings(text, "mine.toml", chosen);
    std::set<std::vector<std::string>> drawn;

    for (std::uint64_t seed = 0; seed < 12; ++seed) {
        drawn.insert(draw_settings(text, "mine.toml", seed));
    }

    EXPECT_EQ(drawn,
              (std::set{std::vector<std::string>{"batch=1"}, std::vector<std::string>{"batch=2"}}));
    EXPECT_TRUE(draw_settings(fixed, "mine.toml", 1).empty());
    EXPECT_EQ(sampled_settings(fixed, "mine.toml"), std::vector{chosen.front()});
    EXPECT_THROW(
        static_cast<void>(read_description(store + "[settings.a]\nsample = []", "mine.toml")),
        UsageError);
}

TEST(ServiceSettings, WholeNumbersCanBeMultipliedAndDivided) {
    const auto filled = [](const std::string& body) {
        return read_description(store + "body = '" + body + "'\n[settings.n]\nvalue = '25'",
                                "mine.toml")
            .read.request.body;
    };

    EXPECT_EQ(filled("{{n*2} {n/10}} {m*2} ${n/2} {n*} {n*2"), "{50 2} {m*2} ${n/2} {n*} {n*2");
    EXPECT_THROW(filled("{n/0}"), UsageError);
    EXPECT_THROW(filled("{speed*2}"), UsageError);
}

TEST(ServiceSettings, OthersAreRefusedWithThoseThatThereAre) {
    EXPECT_EQ(refused("sped=1"), "--set sped=1: write NAME=VALUE; there are speed=slow");
    EXPECT_EQ(refused("speed"), "--set speed: write NAME=VALUE; there are speed=slow");
}

}  // namespace
}  // namespace squall::harness::services
