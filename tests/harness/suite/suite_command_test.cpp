// `squall suite` as it is used night after night: with a store that another suite writes into or
// that another version wrote, with a disk that is full, with failures that are known. Simulated
// cells with a few seeds each, so that a suite ends long before its budget.
#include <filesystem>
#include <thread>

#include <nlohmann/json.hpp>

#include "../cli/command.hpp"
#include "harness/jobs/suite/runs_page.hpp"
#include "harness/verdict/store/schema.hpp"
#include "harness/verdict/store/sqlite.hpp"
#include "harness/verdict/store/sqlite_store.hpp"
#include "tests/harness/cli/twin_stores.hpp"

namespace squall::harness::cli {
namespace {

class SuiteCommand : public Command {
  protected:
    /// NAME.toml: one that passes and, with a bug, one that fails with each of its seeds.
    void write_suite(const std::string& name,
                     const std::string& more,
                     const std::string& configurations,
                     const std::string& time_limit = "3s") const {
        write(name + ".toml",
              "[suite]\nname = \"" + name + "\"\nbudget = \"20s\"\nseed = 5\nshrink = \"0s\"\n" +
                  more +
                  "[configuration.early]\nbug = \"ack-before-commit\"\n"
                  "[[matrix]]\nworkloads = [\"register\", \"append\"]\nprofiles = [\"kill\"]\n"
                  "nodes = [3]\nseeds = 4\ntime_limit = \"" +
                  time_limit + "\"\nconfigurations = [" + configurations + "]\n");
    }

    [[nodiscard]] Outcome suite(const std::string& name, const std::string& more = "") const {
        return squall("suite ./" + name + ".toml --out out-" + name + " " + more);
    }

    [[nodiscard]] std::string store_path() const { return directory_ + "/runs/suites.db"; }

    [[nodiscard]] nlohmann::json summary(const std::string& name) const {
        return nlohmann::json::parse(read("out-" + name + "/summary.json"));
    }

    /// Directories of attempts that are still there.
    [[nodiscard]] std::size_t kept(const std::string& name) const {
        std::size_t count = 0;
        std::error_code ignored;
        for (fs::recursive_directory_iterator entry(directory_ + "/out-" + name, ignored), last;
             entry != last;
             entry.increment(ignored)) {
            count += entry->path().filename() == "results.json" ? 1U : 0U;
        }
        return count;
    }
};

constexpr const char* good = "\"default\"";
constexpr const char* bad = "\"early\"";
constexpr const char* both = "\"default\", \"early\"";

/// Its suite is interrupted by the first node that starts.
class OwnProgram : public SuiteCommand {
  protected:
    OwnProgram() {
        write_node("first");
        write("version", "1");
        write("own.toml",
              "[suite]\nname = \"own\"\nbudget = \"60s\"\n"
              "[program.mine]\nbin = \"./node\"\nversion_command = \"cat version\"\n"
              "[[matrix]]\ntiers = [\"process\"]\nsystems = [\"mine\"]\nprofiles = [\"none\"]\n"
              "nodes = [3]\ntime_limit = \"3s\"\n");
    }

    void write_node(const std::string& remark) const {
        write("node", "#!/bin/sh\n# " + remark + "\nkill -INT $SUITE\nexec sleep 60\n");
        fs::permissions(directory_ + "/node", fs::perms::owner_all);
    }

    [[nodiscard]] std::string begun() const {
        return squall("list >/dev/null; SQUALL=" SQUALL_PROGRAM
                      " sh -c 'SUITE=$$ exec $SQUALL suite ./own.toml'")
            .output;
    }

    static bool has(const std::string& text, const std::string& words) {
        return text.find(words) != std::string::npos;
    }
};

TEST_F(OwnProgram, ThatIsReplacedBeginsTheSuiteAnew) {
    std::string said = begun();
    ASSERT_TRUE(has(said, "running the suite own") && has(said, "interrupted")) << said;
    said = begun();
    EXPECT_TRUE(has(said, "resuming the suite own")) << said;

    write_node("second");
    said = begun();
    EXPECT_TRUE(has(said, "not resumed: " + directory_ + "/node has changed since then")) << said;
    EXPECT_TRUE(has(said, "running the suite own")) << said;

    write("version", "2");
    said = begun();
    EXPECT_TRUE(has(said, "not resumed: the output of version_command for mine has changed"))
        << said;
}

TEST_F(SuiteCommand, TwoAtOnceShareAStore) {
    write_suite("one", "", good);
    write_suite("two", "", good);
    Outcome first;
    std::thread beside([&] { first = suite("one"); });

    const Outcome second = suite("two");

    beside.join();
    EXPECT_EQ(first.code, 0) << first.output;
    EXPECT_EQ(second.code, 0) << second.output;
    const auto store = store::open_sqlite_store(store_path());
    for (const char* name : {"one", "two"}) {
        const auto suites = store->suites(name, 10);
        ASSERT_EQ(suites.size(), 1U) << name;
        EXPECT_EQ(suites[0].state, store::SuiteState::finished);
        EXPECT_EQ(store->cells(suites[0].id).size(), 2U);
        std::uint64_t seeds = 0;
        for (const store::AttemptRow& attempt : store->attempts(suites[0].id)) {
            EXPECT_EQ(attempt.state, store::AttemptState::ended);
            seeds += attempt.seeds;
        }
        EXPECT_EQ(seeds, 8U) << name;
    }
    // Both wrote of the same cells.
    EXPECT_EQ(store->past(0).at("sim/raft-node/register/kill/n3/default").seeds, 8U);
}

TEST_F(SuiteCommand, GoesOnWithTheStoreOfAnOlderVersion) {
    write_suite("night", "", good);
    fs::create_directories(directory_ + "/runs");
    {
        store::Database database(store_path());
        store::migrate(database, 1);
        database.run(R"(
INSERT INTO suites (id, name, fingerprint, version, directory, seed, started, heartbeat, state,
                    verdict, host, boot_id, pid, start_ticks)
    VALUES (1, 'night', 'f', 'v0', '/gone', '9', 1, 2, 'finished', 'valid', 'h', 'b', 3, 4);
INSERT INTO cells (id, suite, ordinal, name, state, verdict)
    VALUES (1, 1, 0, 'sim/raft-node/register/kill/n3/default', 'done', 'valid');
INSERT INTO attempts (id, cell, number, state, first_seed, seeds, verdict, directory, started)
    VALUES (1, 1, 1, 'ended', '7', 5, 'valid', 'cells/0000/1', 1);
)");
    }

    const Outcome outcome = suite("night");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    const auto nights = summary("night").at("nights");
    ASSERT_EQ(nights.size(), 2U);
    EXPECT_EQ(nights[0].at("version"), "v0");
    EXPECT_EQ(nights[0].at("seeds"), 5);
}

TEST_F(SuiteCommand, RefusesTheStoreOfALaterVersion) {
    write_suite("night", "", good);
    fs::create_directories(directory_ + "/runs");
    store::Database(store_path()).run("PRAGMA user_version = 99");

    const Outcome outcome = suite("night");

    expect_refused(3, outcome, "runs/suites.db", "version 99", "--store");
    EXPECT_FALSE(fs::exists(directory_ + "/out-night"));
}

TEST_F(SuiteCommand, KeepsOneRunOfEachFailureWhenTheDiskIsFull) {
    // One run is larger than that.
    write_suite("full", "disk_budget = \"1MB\"\n", both, "12s");

    const Outcome outcome = suite("full");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    const nlohmann::json told = summary("full");
    std::size_t failures = 0;
    for (const auto& group : told.at("groups")) {
        failures += group.at("failures").get<std::size_t>();
    }
    EXPECT_GT(failures, told.at("groups").size()) << outcome.output;
    // What was deleted is still counted; what is left shows each failure.
    EXPECT_EQ(kept("full"), told.at("groups").size());
    const auto store = store::open_sqlite_store(store_path());
    EXPECT_EQ(store->failures(100).size(), failures);
    EXPECT_EQ(store->kept_runs().size(), told.at("groups").size());
    EXPECT_TRUE(fs::exists(told.at("groups")[0].at("directory").get<std::string>()));
}

TEST_F(SuiteCommand, ShrinksAndKeepsAFailureThatLooksLikeAQuarantinedOne) {
    const auto night = [this](const std::string& name, const std::string& configuration) {
        write(
            name + ".toml",
            "[suite]\nname = \"twins\"\nbudget = \"60s\"\nseed = 5\ndisk_budget = \"1MB\"\n"
            "failures_per_cell = 1\n"
            "[configuration.old]\nbug = \"stale-read\"\n[configuration.new]\nbug = \"stale-read\"\n"
            "[[quarantine]]\ncell = \"*/old\"\nreason = \"issue 12\"\n"
            "[[matrix]]\nworkloads = [\"register\"]\nprofiles = [\"partition\"]\nnodes = [3]\n"
            "seeds = 4\ntime_limit = \"12s\"\nconfigurations = [\"" +
                configuration + "\"]\n");
        return suite(name);
    };
    const Outcome old = night("first", "old");
    ASSERT_EQ(old.code, 0) << old.output;
    ASSERT_TRUE(old.output.contains("SHRUNK")) << old.output;

    const Outcome outcome = night("second", "new");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    ASSERT_EQ(summary("second").at("groups").size(), 1U) << outcome.output;
    const std::string example = summary("second").at("groups")[0].at("directory");
    EXPECT_TRUE(example.contains("out-second")) << example;
    EXPECT_TRUE(fs::exists(example + "/run/shrunk/plan.json"));
    EXPECT_GT(kept("first"), 0U);
}

TEST_F(SuiteCommand, KeepsEveryFailureWhenThereIsRoom) {
    write_suite("room", "", both);

    const Outcome outcome = suite("room");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    const auto store = store::open_sqlite_store(store_path());
    EXPECT_EQ(kept("room"), store->failures(100).size());
    for (const auto& cell : summary("room").at("cells")) {
        const bool fails = cell.at("name").get<std::string>().ends_with("/early");
        EXPECT_EQ(cell.at("verdict"), fails ? "invalid" : "valid");
        EXPECT_EQ(cell.at("kept").empty(), !fails) << cell;
    }
}

TEST_F(SuiteCommand, ReproducesWithARunThatNobodyHasRemoved) {
    write_suite("night", "", bad);
    EXPECT_EQ(squall("suite ./night.toml --out gone").code, 1);
    fs::remove_all(directory_ + "/gone");

    const Outcome outcome = suite("night");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    for (const auto& group : summary("night").at("groups")) {
        EXPECT_EQ(group.at("state"), "known") << group;
        EXPECT_TRUE(fs::exists(group.at("directory").get<std::string>())) << group;
    }
}

TEST_F(SuiteCommand, StopsAtTheFirstFailureAndFails) {
    write_suite("night", "jobs = 1\n", bad);

    const Outcome outcome = suite("night", "--stop-on-failure");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_EQ(summary("night").at("cells")[0].at("verdict"), "invalid");
    EXPECT_EQ(summary("night").at("cells")[1].at("state"), "not_run");
}

TEST_F(SuiteCommand, ReducesOneRunOfAGroupInAllNights) {
    write_suite("night", "", bad);
    std::string file = read("night.toml");
    file.replace(file.find("shrink = \"0s\""), 13, "shrink = \"3s\"");
    write("night.toml", file);
    const auto reduced = [](const Outcome& outcome) {
        std::size_t count = 0;
        for (std::size_t at = outcome.output.find(": SHRUNK"); at != std::string::npos;
             at = outcome.output.find(": SHRUNK", at + 1)) {
            ++count;
        }
        return count;
    };

    const Outcome first = squall("suite ./night.toml --out first");
    const Outcome second = squall("suite ./night.toml --out second");

    EXPECT_EQ(first.code, 1) << first.output;
    EXPECT_GT(reduced(first), 0U) << first.output;
    EXPECT_EQ(reduced(second), 0U) << second.output;
    const auto told = nlohmann::json::parse(read("second/summary.json"));
    for (const auto& group : told.at("groups")) {
        EXPECT_EQ(group.at("state"), "known") << group;
        EXPECT_NE(group.at("reproduce").get<std::string>().find("/shrunk/plan.json"),
                  std::string::npos)
            << group;
        EXPECT_NE(group.at("first_bad_version"), "") << group;
    }
}

/// Shrinking ends when it has no candidates left. The budgets only guard against hanging.
constexpr const char* stale_suite = R"(
[suite]
name = "stale"
budget = "10m"
jobs = 1
seed = 5
process_shrink = "3m"
failures_per_cell = 1
[program.stale]
bin = "./stale.py"
election_timeout_s = 0.1
[[matrix]]
tiers = ["process"]
systems = ["stale"]
profiles = ["none"]
nodes = [1]
time_limit = "1s"
)";

TEST_F(SuiteCommand, ShrinksAFailureOnProcesses) {
    write_twin_stores(directory_);
    write("stale.toml", stale_suite);

    const Outcome outcome = suite("stale", "--min-ok 25 --write-once-rate 0");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_NE(outcome.output.find("squall: SHRUNK"), std::string::npos) << outcome.output;
    const nlohmann::json told = summary("stale");
    ASSERT_EQ(told.at("groups").size(), 1U);
    EXPECT_EQ(told.at("groups")[0].at("failures"), 1);
    EXPECT_EQ(told.at("groups")[0].at("faults"), "none");
    const std::string run = told.at("groups")[0].at("directory").get<std::string>() + "/run";
    const auto operations = [](const std::string& path) {
        std::ifstream file(path);
        return nlohmann::json::parse(file).at("operations").at("main").at("ok").get<std::size_t>();
    };
    EXPECT_LT(operations(run + "/shrunk/results.json"), operations(run + "/results.json"));
}

/// The heavy cell starts first. The other one needs most of the budget, unless it fails early.
TEST_F(SuiteCommand, ShrinksNoRealFailureInTheTimeOfAKindThatHasNotRun) {
    write_twin_stores(directory_);
    write("stale.toml", std::string(stale_suite) + R"(weight = 1000
[program.other]
bin = "./stale.py"
election_timeout_s = 0.1
[[matrix]]
tiers = ["process"]
systems = ["other"]
profiles = ["none"]
nodes = [1]
time_limit = "8m"
)");

    const Outcome outcome = suite("stale", "--min-ok 25 --write-once-rate 0");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_TRUE(outcome.output.contains("INVALID  process/other")) << outcome.output;
    EXPECT_LT(outcome.output.find("INVALID  process/stale"),
              outcome.output.find("INVALID  process/other"));
    // The group is still shrunk, once no kind is waiting.
    EXPECT_TRUE(outcome.output.contains("SHRUNK   process/other")) << outcome.output;
    EXPECT_FALSE(outcome.output.contains("SHRUNK   process/stale")) << outcome.output;
}

TEST_F(SuiteCommand, SaysThatItShortensRunsToFitTheBudget) {
    write("short.toml", R"(
[suite]
name = "short"
budget = "30s"
jobs = 1
seed = 5
shorten_runs = true
[[matrix]]
tiers = ["process"]
profiles = ["none"]
nodes = [1]
rate = 20
time_limit = "10m"
)");

    const Outcome planned = suite("short", "--dry-run");
    const Outcome outcome = suite("short");

    EXPECT_TRUE(planned.output.contains("1 of the first real cells, down to 20 s"))
        << planned.output;
    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_TRUE(outcome.output.contains("runs were shortened to fit the budget")) << outcome.output;
}

TEST_F(SuiteCommand, WhatIsInQuarantineDoesNotCount) {
    write_suite("known",
                "[[quarantine]]\ncell = \"*/early\"\nreason = \"issue 12\"\nuntil = 2999-12-31\n",
                bad);

    const Outcome outcome = suite("known", "--stop-on-failure");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_NE(outcome.output.find("quarantined"), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("issue 12"), std::string::npos) << outcome.output;
    // It was not stopped by them either.
    EXPECT_EQ(summary("known").at("cells")[1].at("state"), "done");
}

TEST_F(SuiteCommand, AMuteHoldsAndTheGroupStaysVisible) {
    write_suite("known", "", bad);
    ASSERT_EQ(suite("known").code, 1);
    const nlohmann::json groups = summary("known").at("groups");
    const std::string group = groups[0].at("signature");

    expect_usage_error(squall("suite mute nothing-like-it --reason x"), "nothing-like-it", group);
    for (const auto& each : groups) {
        const Outcome muted = squall("suite mute '" + each.at("signature").get<std::string>() +
                                     "' --reason 'issue 12'");
        EXPECT_EQ(muted.code, 0) << muted.output;
    }
    const Outcome again = squall("suite mute '" + group + "' --reason 'issue 12'");
    fs::remove_all(directory_ + "/out-known");
    const Outcome outcome = suite("known");

    EXPECT_NE(again.output.find("muted already: issue 12"), std::string::npos) << again.output;
    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_EQ(summary("known").at("groups")[0].at("quarantined"), "issue 12");
    EXPECT_NE(outcome.output.find("known, quarantined"), std::string::npos) << outcome.output;
}

TEST_F(SuiteCommand, TellsOthersOfItsEndAndDoesNotDependOnThem) {
    write_suite("told", "on_end = \"./tell\"\non_end_timeout = \"1s\"\n", good);
    write("tell", "#!/bin/sh\ncp \"$1\" told.json; echo $SQUALL_SUMMARY; echo no; exit 7\n");
    fs::permissions(directory_ + "/tell", fs::perms::owner_all);

    const Outcome failed = suite("told");
    write("tell", "#!/bin/sh\nexec sleep 50\n");
    const Outcome late = squall("suite ./told.toml --out late");

    EXPECT_EQ(failed.code, 0) << failed.output;
    EXPECT_EQ(read("told.json"), read("out-told/summary.json"));
    EXPECT_NE(failed.output.find("on_end ended with exit code 7: " + directory_), std::string::npos)
        << failed.output;
    EXPECT_EQ(late.code, 0) << late.output;
    EXPECT_NE(late.output.find("did not end within 1 s"), std::string::npos) << late.output;
}

/// What does not depend on when and where the cells ran.
nlohmann::json without_times(nlohmann::json summary) {
    for (const char* key : {"started_ms", "elapsed_s", "nights"}) {
        summary.erase(key);
    }
    for (auto& cell : summary["cells"]) {
        cell.erase("duration_s");
    }
    for (auto& group : summary["groups"]) {
        for (const char* key : {"first_seen_ms", "last_seen_ms", "reproduce", "directory"}) {
            group.erase(key);
        }
    }
    return summary;
}

TEST_F(SuiteCommand, PartsComeToWhatTheWholeComesTo) {
    write_suite("night", "", both);
    const Outcome whole = suite("night", "--store whole.db");
    for (const char* part : {"1", "2"}) {
        const std::string number = part;
        static_cast<void>(squall("suite ./night.toml --shard " + number + "/2 --store m" + number +
                                 "/suites.db --out m" + number + "/suite"));
    }
    fs::rename(directory_ + "/m2", directory_ + "/brought");  // From another machine.

    const Outcome merged = squall("suite merge ./night.toml m1 brought --out merged");
    const Outcome half = squall("suite merge ./night.toml m1 --out half --store half.db");

    EXPECT_EQ(merged.code, whole.code) << merged.output;
    const auto told = nlohmann::json::parse(read("merged/summary.json"));
    EXPECT_EQ(without_times(told), without_times(summary("night")));
    for (const auto& group : told.at("groups")) {
        const auto directory = group.at("directory").get<std::string>();
        EXPECT_TRUE(fs::exists(directory + "/run/report.html")) << directory;
        EXPECT_NE(group.at("reproduce").get<std::string>().find(directory), std::string::npos);
    }
    EXPECT_NE(half.output.find("2 cells did not run: its shard is missing"), std::string::npos)
        << half.output;
    expect_usage_error(squall("suite merge ./night.toml merged"), "merged", "suites.db");

    // A night in which no part runs has no verdict.
    expect_refused(
        3, squall("suite merge ./night.toml m1 brought --out none"), "none has run since");

    // The next night, one of the machines fails.
    static_cast<void>(squall("suite ./night.toml --shard 1/2 --store m1/suites.db --out m1/again"));
    const Outcome next = squall("suite merge ./night.toml m1 brought --out next");
    EXPECT_NE(next.output.find("night-2-of-2 is from an earlier nightly run"), std::string::npos)
        << next.output;
    EXPECT_NE(next.output.find("its shard is missing"), std::string::npos);
}

TEST_F(SuiteCommand, BecomesAJobArray) {
    write_suite("night", "", bad);
    write("sbatch",
          "#!/bin/sh\nfor word; do case $word in --array=*) last=${word#*=1-}; last=${last%%%*};; "
          "esac; done\necho Submitted batch job 5\nfor i in $(seq \"$last\"); do "
          "SLURM_ARRAY_TASK_ID=$i sh \"$word\" >$0.$i 2>&1; done\nexit 1\n");
    fs::permissions(directory_ + "/sbatch", fs::perms::owner_all);
    const std::string path = std::getenv("PATH");
    ::setenv("PATH", (directory_ + ":" + path).c_str(), 1);

    const Outcome outcome = suite("night", "--executor slurm");

    ::setenv("PATH", path.c_str(), 1);
    EXPECT_EQ(outcome.code, 1) << outcome.output;
    expect_usage_error(suite("night", "--executor slurm --shard 1/2"), "--shard", "leave them out");
    EXPECT_EQ(summary("night").at("cells").size(), 2U);
    for (const auto& cell : summary("night").at("cells")) {
        EXPECT_EQ(cell.at("verdict"), "invalid") << read("sbatch.1");
    }
}

TEST_F(SuiteCommand, ARequeuedTaskRepeatsOnlyItsUnfinishedCells) {
    write_suite("night", "", good);
    write("scontrol", "#!/bin/sh\necho 'MaxArraySize = 2'\n");
    // The first start is cut off after its second cell has written files.
    write("sbatch",
          "#!/bin/sh\necho 'notice 17' >&2; echo 5; echo \"$@\" >$0.words\nfor script; do :; done\n"
          "export SLURM_ARRAY_TASK_ID=1\nsh \"$script\"; parts=$(dirname \"$script\")\n"
          "rm \"$parts/2/done\" \"$parts\"/2/suites.db*\nSLURM_RESTART_COUNT=1 sh \"$script\"\n"
          "(cd \"$parts\" && echo */suite-*) >$0.starts\n");
    for (const char* name : {"/sbatch", "/scontrol"}) {
        fs::permissions(directory_ + name, fs::perms::owner_all);
    }

    const Outcome outcome = squall("suite ./night.toml --executor slurm --out out-night",
                                   "env PATH=" + directory_ + ":$PATH");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_NE(read("sbatch.words").find("--array=1-1%"), std::string::npos);
    EXPECT_EQ(read("sbatch.starts"), "1/suite-0 2/suite-1\n");
    for (const auto& cell : summary("night").at("cells")) {
        EXPECT_EQ(cell.at("verdict"), "valid");
    }
}

TEST_F(SuiteCommand, ListsAllRunsAndNightsInOnePage) {
    write_suite("night", "", bad);
    ASSERT_EQ(squall("sim --time-limit 5 --faults none --seed 3 --seeds 1").code, 0);
    ASSERT_EQ(squall("suite ./night.toml").code, 1);

    const auto page = suite::read_runs_page(read("runs/index.html"));

    ASSERT_TRUE(page);
    EXPECT_EQ(page->runs.size(), 1U);
    const auto nights = nlohmann::json::parse(page->nights);
    EXPECT_TRUE(fs::exists(directory_ + "/runs/" + nights["nights"][0]["page"].get<std::string>()));
    for (const auto& attempt : nights["attempts"]) {
        EXPECT_TRUE(fs::exists(directory_ + "/runs/" + attempt.back().get<std::string>()))
            << attempt;
    }

    write("runs/index.html", "<p>mine</p>");
    EXPECT_NE(squall("sim --time-limit 5 --faults none --seed 3 --seeds 1")
                  .output.find("was not written by Squall"),
              std::string::npos);
    EXPECT_EQ(squall("suite ./night.toml").code, 1);
    EXPECT_EQ(read("runs/index.html"), "<p>mine</p>");
}

TEST_F(SuiteCommand, AfterTheQuarantineItCountsAgain) {
    write_suite("known",
                "[[quarantine]]\ncell = \"*/early\"\nreason = \"issue 12\"\nuntil = 2020-01-01\n",
                bad);

    const Outcome outcome = suite("known");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_EQ(outcome.output.find("quarantined"), std::string::npos) << outcome.output;
}

TEST_F(SuiteCommand, AllMeansTheFaultsThatEachClusterCanHave) {
    write("small.toml",
          "[suite]\nname = \"small\"\nbudget = \"3m\"\nseed = 1\n[[matrix]]\n"
          "profiles = [\"all\", \"member\"]\nnodes = [1, 2, 3]\nseeds = 5\n");

    const Outcome outcome = suite("small");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_EQ(summary("small")["cells"].size(), 4U);
    EXPECT_EQ(summary("small")["left_out"].size(), 2U);
}

TEST_F(SuiteCommand, RefusesACellThatCannotRunBeforeItStartsAny) {
    write("large.toml",
          "[suite]\nname = \"large\"\nbudget = \"3m\"\n[[matrix]]\nprofiles = [\"kill\"]\n"
          "[[matrix]]\nprofiles = [\"none\"]\nrate = 10000\ntime_limit = \"1h\"\n");

    expect_usage_error(suite("large"), "large.toml: cell sim/raft-node/register/none/", "rate");
    EXPECT_FALSE(fs::exists(directory_ + "/out-large"));
}

TEST_F(SuiteCommand, ACellThatCannotRunIsVoidWithTheExitCodesOfTheFirstRelease) {
    write("large.toml",
          "[suite]\nname = 'large'\nbudget = '9h'\n"
          "[[matrix]]\nprofiles = ['none']\nrate = 10000\ntime_limit = '1h'\nseeds = 1\n");
    const std::string command = "suite large.toml --seed 1";

    expect_usage_error(squall(command), "SQUALL_EXIT_CODES=0.1");
    expect_usage_error(squall(command, "env SQUALL_EXIT_CODES=old"), "neither 0.1 nor 0.2");
    expect_refused(3, squall(command, "env SQUALL_EXIT_CODES=0.1"));
}

}  // namespace
}  // namespace squall::harness::cli
