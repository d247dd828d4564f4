// The order of a hosted node's effects, and the files that its next life finds.
#include <set>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/drivers/lockstep/host.hpp"
#include "harness/drivers/lockstep/hosted_node.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::lockstep {
namespace {

using Kind = DiskOperation::Kind;
using Files = std::map<std::string, std::string>;

DiskOperation appended(const char* file, const char* text) {
    return {Kind::write, file, text, {}};
}

DiskOperation synced(const char* file, std::optional<std::uint64_t> id = {}) {
    return {Kind::sync, file, {}, id};
}

struct StartedNode {
    explicit StartedNode(Plan given = {}) : plan(std::move(given)) { node.start(now); }

    void step(std::vector<Effect> effects) {
        static_cast<void>(node.begin_step(now));
        effects.emplace_back(StepEnd{});
        for (Effect& effect : effects) {
            node.add(std::move(effect));
        }
        node.end_step();
    }

    /// Returns false if the disk has nothing to do.
    bool finish_write() {
        const std::optional<Time> end = node.begin_write(now);
        now = end.value_or(now);
        node.end_write();
        return end.has_value();
    }

    void run(const std::vector<Effect>& operations) {
        step(operations);
        while (node.next_effect() || finish_write()) {
        }
    }

    Files files_after_power_loss() {
        node.lose_power(now);
        node.start(now);
        const std::string input = node.begin_step(now);
        const auto start = nlohmann::json::parse(input.substr(0, input.find('\n')));
        Files files;
        for (const auto& [name, text] : start.at("body").at("files").items()) {
            files[name] = services::from_base64(text.get<std::string>()).value_or("?");
        }
        return files;
    }

    Plan plan;
    HostedNode node{plan, 1, false};
    Time now{};
};

/// Returns the states in which a power loss after these operations leaves the disk, over seeds.
std::set<Files> after_power_loss(const std::vector<Effect>& operations, bool strict_names = false) {
    std::set<Files> states;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        StartedNode life({.seed = seed, .strict_names = strict_names});
        life.run(operations);
        states.insert(life.files_after_power_loss());
    }
    return states;
}

TEST(HostedNode, AMessageAfterASyncWaitsForIt) {
    StartedNode life;
    life.step({PeerMessage{}, appended("a", "x"), synced("a"), PeerMessage{}});
    life.node.offer("waiting");

    EXPECT_TRUE(life.node.next_effect());
    EXPECT_FALSE(life.node.next_effect());
    EXPECT_FALSE(life.node.wants_step());
    EXPECT_TRUE(life.finish_write());
    EXPECT_TRUE(life.node.next_effect());
    EXPECT_TRUE(life.node.wants_step());
}

TEST(HostedNode, ASyncWithAnIdBlocksNothingAndIsConfirmed) {
    StartedNode life;
    life.step({appended("a", "x"), synced("a", 7), PeerMessage{}});

    EXPECT_TRUE(life.node.next_effect());
    EXPECT_FALSE(life.node.wants_step());
    EXPECT_TRUE(life.finish_write());
    EXPECT_NE(life.node.begin_step(life.now).find(R"("type":"synced","id":7)"), std::string::npos);
}

TEST(HostedNode, AKillLosesTheEffectsThatWait) {
    StartedNode life;
    life.step({appended("a", "x"), synced("a"), PeerMessage{}});
    EXPECT_FALSE(life.node.next_effect());

    life.node.kill(life.now);
    life.node.start(life.now);

    EXPECT_FALSE(life.node.next_effect());
}

TEST(HostedFiles, OnlySyncedDataIsSafeFromAPowerLoss) {
    EXPECT_EQ(after_power_loss({appended("a", "x"), synced("a")}), (std::set<Files>{{{"a", "x"}}}));
    const auto states = after_power_loss({appended("a", "x"), synced("a"), appended("a", "y")});
    EXPECT_TRUE(states.contains({{"a", "x"}}));
    EXPECT_TRUE(states.contains({{"a", "xy"}}));
}

TEST(HostedFiles, StrictNamesNeedASyncOfTheDirectory) {
    EXPECT_TRUE(after_power_loss({appended("a", "x"), synced("a")}, true).contains({}));
    EXPECT_EQ(
        after_power_loss(
            {appended("a", "x"), synced("a"), DiskOperation{Kind::sync_directory, {}, {}, {}}},
            true)
            .size(),
        1U);
}

TEST(HostedFiles, ATruncationLeavesEitherLengthUntilItIsSynced) {
    std::vector<Effect> operations{
        appended("a", "xy"), synced("a"), DiskOperation{Kind::truncate, "a", {}, 1}};
    EXPECT_EQ(after_power_loss(operations), (std::set<Files>{{{"a", "x"}}, {{"a", "xy"}}}));

    operations.emplace_back(synced("a"));
    EXPECT_EQ(after_power_loss(operations), (std::set<Files>{{{"a", "x"}}}));
}

TEST(HostedFiles, ASyncAfterAKillMakesAnEarlierTruncationDurable) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        StartedNode life({.seed = seed, .strict_names = true});
        life.run({appended("a", "xy"),
                  DiskOperation{Kind::sync_directory, {}, {}, {}},
                  DiskOperation{Kind::truncate, "a", {}, 1}});
        life.node.kill(life.now);
        life.node.start(life.now);

        life.run({appended("a", "z"), synced("a")});

        EXPECT_EQ(life.files_after_power_loss(), (Files{{"a", "xz"}}));
    }
}

/// Starts with the durable files `old` and `log`, and an unsynced rename of the former.
std::set<Files> after_rename(const std::vector<Effect>& operations, bool strict_names = false) {
    std::set<Files> states;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        StartedNode life({.seed = seed, .strict_names = strict_names, .ordered_journal = true});
        life.run({appended("old", ""),
                  appended("log", "o"),
                  synced("log"),
                  DiskOperation{Kind::sync_directory, {}, {}, {}},
                  DiskOperation{Kind::rename, "old", "new", {}}});
        life.node.kill(life.now);
        life.node.start(life.now);
        life.run(operations);
        states.insert(life.files_after_power_loss());
    }
    return states;
}

TEST(JournaledFiles, OnlyTheSyncOfAChangedFileSavesNames) {
    EXPECT_TRUE(after_rename({synced("log")}).contains({{"old", ""}, {"log", "o"}}));
    EXPECT_EQ(after_rename({appended("log", "x"), synced("log")}),
              (std::set<Files>{{{"new", ""}, {"log", "ox"}}}));
}

TEST(JournaledFiles, ATruncationOvertakesARenameOnlyWithStrictNames) {
    const DiskOperation emptied{Kind::truncate, "log", {}, 0};
    const Files overtaken{{"old", ""}, {"log", ""}};
    EXPECT_FALSE(after_rename({emptied}).contains(overtaken));
    EXPECT_TRUE(after_rename({emptied, synced("log")}, true).contains(overtaken));
}

TEST(JournaledFiles, AWriteCanTearInsideASector) {
    EXPECT_TRUE(after_rename({synced("new"), appended("log", "xy")})
                    .contains({{"new", ""}, {"log", "ox"}}));
}

TEST(JournaledFiles, AKillTakesBackTheOperationsThatHadNotBegun) {
    StartedNode life({.ordered_journal = true});
    life.step({appended("a", "x"), synced("a")});
    EXPECT_FALSE(life.node.next_effect());
    EXPECT_TRUE(life.node.begin_write(life.now));

    life.node.kill(life.now);
    life.node.start(life.now);

    EXPECT_THROW(life.run({synced("a")}), HostFailure);
}

TEST(HostedFiles, ImpossibleOperationsAreTheHostsFault) {
    EXPECT_THROW(after_power_loss({synced("missing")}), HostFailure);
    EXPECT_THROW(after_power_loss({DiskOperation{Kind::write, "a", "x", UINT64_MAX}}), HostFailure);
}

TEST(HostedNode, HasSavedAConfigurationOnlyOnceItsEntryIsDurable) {
    StartedNode started;
    const auto trace = [&](checker::TraceBody event) { started.node.follow(event); };
    const Places places{{1, Place::voter}};
    trace(checker::TraceConfiguration{5, {1}, {}, {}});
    started.node.set_members({.places = places});
    EXPECT_FALSE(started.node.has_saved(places));

    trace(checker::TraceDurable{1, 5});

    EXPECT_TRUE(started.node.has_saved(places));
    EXPECT_FALSE(started.node.has_saved({{1, Place::voter}, {2, Place::voter}}));
}

TEST(HostedNode, JoinsAfterAReplacementThatKeepsAFoundersId) {
    const Plan plan;
    for (const bool replaced : {false, true}) {
        HostedNode node(plan, 1, false, false);
        if (replaced) {
            node.replace({}, 1);
        }
        node.start({});
        EXPECT_EQ(node.begin_step({}).find(R"("join":true)") != std::string::npos, replaced);
    }
}

TEST(HostedNode, HoldsARequestUntilTheEffectsOfItsStepAreReleased) {
    StartedNode started;
    HostedNode& node = started.node;
    node.deliver("{}");
    node.note_request();
    EXPECT_TRUE(node.holds_request());

    started.step({appended("log", "a"), synced("log"), MembersReport{}});
    EXPECT_FALSE(node.next_effect());
    EXPECT_TRUE(node.holds_request());

    ASSERT_TRUE(started.finish_write());
    EXPECT_TRUE(node.next_effect());
    EXPECT_FALSE(node.holds_request());
}

}  // namespace
}  // namespace squall::harness::lockstep
