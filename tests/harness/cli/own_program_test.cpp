// Programs of the user's own, as docs/guides/program.md has them: the examples, and raft-node
// itself.
#include <fmt/format.h>

#include "tests/harness/cli/command.hpp"
#include "tests/harness/cli/twin_stores.hpp"

namespace squall::harness::cli {
namespace {

class OwnProgram : public Command {
  protected:
    [[nodiscard]] static std::string example(const std::string& name) {
        return " --system maelstrom --bin " EXAMPLES "/" + name + " ";
    }

    /// Whoever became something, as the leader did, calls itself as its directory is called.
    void expect_own_names(const std::vector<std::string>& numbers) const {
        std::size_t spoke = 0;
        for (const std::string& number : numbers) {
            const std::string log = read("run/nodes/" + number + "/log");
            const bool speaks = log.find(" became ") != std::string::npos;
            spoke += speaks ? 1 : 0;
            EXPECT_EQ(log.find("n" + number + " became ") != std::string::npos, speaks) << log;
        }
        EXPECT_GT(spoke, 0U);
    }

    /// All three nodes of the small Raft die together and come back one after the other.
    void write_plan_of_a_kill(const std::string& argument) const {
        const auto kill = [](int node, int lasts_ms) {
            return fmt::format(R"({{"id": {0}, "name": "kill", "shape": "all", "nodes": [{0}], )"
                               R"("at_ms": 2500, "duration_ms": {1}}})",
                               node,
                               lasts_ms);
        };
        write("plan.json",
              fmt::format(R"({{"squall_plan": 1, "seed": 7, "system": "maelstrom", )"
                          R"("workload": "lin-kv", "nodes": 3, "rate": 100, "keys": 2, )"
                          R"("time_limit_ms": 8000, "fault_classes": ["kill"], )"
                          R"("program": ["{}/raft.py"{}], "faults": [{}, {}, {}]}})",
                          EXAMPLES,
                          argument,
                          kill(2, 400),
                          kill(3, 1300),
                          kill(1, 700)));
    }

    /// The run lasts until `needed` operations have succeeded, so load cannot make it unknown.
    /// Coverage needs a quarter of the planned ones, and at most 100.
    Outcome run_valid(std::string command, int needed = 100) {
        Outcome outcome =
            squall(command.insert(command.find(' '), fmt::format(" --min-ok {}", needed)));
        EXPECT_EQ(outcome.code, 0) << outcome.output;
        return outcome;
    }
};

TEST_F(OwnProgram, AStaleStoreIsConvictedAndTheWayToRepeatItIsComplete) {
    const Outcome outcome = squall("run" + example("stale_store.py") +
                                   "--node-count 3 --nemesis none --time-limit 5 --seed 4");
    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_NE(outcome.output.find("INVALID: linearizable"), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("--bin " EXAMPLES "/stale_store.py"), std::string::npos)
        << outcome.output;
}

TEST_F(OwnProgram, AViolationIsToldAtOnceAndEndsTheRunOnRequest) {
    for (const std::string how : {"--until-violation", "--until-check linearizable"}) {
        const Outcome outcome =
            squall("run" + example("stale_store.py") +
                   "--node-count 3 --nemesis none --time-limit 300 --seed 4 " + how);
        EXPECT_EQ(outcome.code, 1) << outcome.output;
        const std::size_t told = outcome.output.find("INVALID so far, at ");
        ASSERT_NE(told, std::string::npos) << outcome.output;
        EXPECT_LT(told, outcome.output.find("INVALID: linearizable"));
        EXPECT_NE(outcome.output.find("(ended by a violation after "), std::string::npos)
            << outcome.output;
    }
    expect_usage_error(squall("run --until-check progress"), "--until-check", "linearizable");
}

// Whoever syncs what it acknowledges survives a loss of power, too.
TEST_F(OwnProgram, WhatWasNotSyncedIsLostWithThePower) {
    const std::string flags =
        "--nodes 1 --faults power --interval 1 --time-limit 6 "
        "--election-timeout 0.3 --seed 3 ";
    run_valid("run " + example("store.py") + flags);

    const Outcome outcome = squall("run --bin " LAZY_STORE " " + flags + "-- " EXAMPLES);
    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_NE(outcome.output.find("Acknowledged writes were lost"), std::string::npos)
        << outcome.output;
}

TEST_F(OwnProgram, AFailingRunIsShrunkByRepetition) {
    ASSERT_EQ(squall("run" + example("stale_store.py") +
                     "--node-count 3 --nemesis none --time-limit 3 --election-timeout 0.3 --seed 4 "
                     "--out run")
                  .code,
              1);

    // The search ends when it has no candidates left, long before the budget does.
    const Outcome outcome = squall("shrink run --budget 10m --confirm 3");

    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_NE(outcome.output.find("linearizable still fails"), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find(" of 3 runs"), std::string::npos) << outcome.output;
    EXPECT_NE(read("run/shrunk/plan.json").find("\"operations\""), std::string::npos);
    EXPECT_NE(read("run/shrunk/results.json").find("\"verdict\": \"invalid\""), std::string::npos);
    const std::string plan = read("run/shrunk/plan.json");
    std::size_t operations = 0;
    for (std::size_t at = 0; (at = plan.find("\"function\"", at)) != std::string::npos; ++at) {
        ++operations;
    }
    EXPECT_LE(operations, 10U) << plan;
    // What was learnt is known the next time.
    const Outcome again = squall("shrink run --budget 1s --confirm 3");
    EXPECT_NE(again.output.find("are known from an earlier attempt"), std::string::npos)
        << again.output;
}

TEST_F(OwnProgram, ASmallCorrectRaftSurvivesWithoutKills) {
    run_valid("run " + example("raft.py") +
              "-w lin-kv --node-count 3 --concurrency 2n --rate 100 --time-limit 8 --latency 5 "
              "--nemesis partition,packet,pause --interval 1 --seed 1 "
              R"(--leader-pattern 'became leader.*term (\d+)')");
}

TEST_F(OwnProgram, NodesThatRememberSurviveAKillAndThoseThatForgetAreConvicted) {
    write_plan_of_a_kill("");
    run_valid("run --plan plan.json --out right");
    EXPECT_NE(read("right/history.jsonl").find("\"nodes_killed\":1"), std::string::npos);

    write_plan_of_a_kill(R"(, "--forget")");
    const Outcome outcome = squall("run --plan plan.json --out wrong");
    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_NE(outcome.output.find("linearizable"), std::string::npos) << outcome.output;
    // It traces itself, so that the cause is named, too.
    EXPECT_NE(read("wrong/results.json").find("Persistent currentTerm and votedFor"),
              std::string::npos);
    EXPECT_EQ(squall("traces wrong").code, 1);
    EXPECT_EQ(squall("traces right").code, 0);
}

TEST_F(OwnProgram, RaftNodeOnStandardInputAndOutputSurvivesAStorm) {
    const std::string flags = "--system maelstrom --bin " RAFT_NODE
                              " --node-count 3 --time-limit 8 --interval 1 --seed 1 ";
    run_valid("run " + flags + "-- --stdio");
    EXPECT_NE(read("runs/latest/plan.json").find("--stdio"), std::string::npos);
}

TEST_F(OwnProgram, FaultsAreTimedByItsElections) {
    const Outcome outcome = run_valid(
        "run --system maelstrom --bin " RAFT_NODE
        " --nodes 3 --rate 100 --faults pause --time-limit 10.1 --seed 3 --out run -- --stdio "
        "--election-min-ms 200 --election-max-ms 250");

    EXPECT_NE(outcome.output.find("failover took at most "), std::string::npos) << outcome.output;
    const std::string plan = read("run/plan.json");
    const std::string field = "\"election_max_ms\": ";
    const double timeout = std::stod(plan.substr(plan.find(field) + field.size()));
    // The election timer starts at the last heartbeat, up to 50 ms before the pause.
    EXPECT_GE(timeout, 150);
    EXPECT_NE(outcome.output.find(fmt::format("failover took at most {:g} s", timeout / 1000)),
              std::string::npos)
        << outcome.output;
    EXPECT_NE(plan.find("\"pinned_clients\": 3"), std::string::npos);
}

/// A realised plan retries no fault, so each must take effect whichever node leads. This partition
/// isolates a running node for longer than its election timeout; a pause could silence the links.
TEST_F(OwnProgram, ItsRealisedPlanRunsAgain) {
    run_valid("run " + example("raft.py") +
              "--node-count 3 --rate 50 --time-limit 3 --interval 1 --seed 1 --out run "
              "--faults partition,kill");
    run_valid("run --plan run/realised.json --out again");
    EXPECT_NE(read("again/plan.json").find("raft.py"), std::string::npos);
}

TEST_F(OwnProgram, AFailureOfAProgramThatIsGoneRunsOnAnother) {
    write_twin_stores(directory_);
    fs::create_symlink("stale.py", fs::path(directory_) / "gone.py");
    const std::string flags =
        "--node-count 1 --nemesis none --time-limit 1 --rate 20 --min-ok 5 --keys 1 --seed 4";
    ASSERT_EQ(squall("run --bin ./gone.py --election-timeout 0.3 " + flags).code, 1);
    fs::remove(fs::path(directory_) / "gone.py");

    EXPECT_EQ(squall("shrink runs/latest").code, 3);
    const Outcome shrunk = squall("shrink runs/latest --runs 2 --confirm 1 --bin ./stale.py");
    EXPECT_EQ(shrunk.code, 1) << shrunk.output;
    // The link moves with the next run, so the commands must name its target.
    EXPECT_EQ(shrunk.output.find("runs/latest"), std::string::npos) << shrunk.output;
    run_valid("run --plan runs/latest/shrunk/plan.json --bin ./correct.py", 10);
    expect_usage_error(squall("run --plan runs/latest/plan.json --system ./s.toml"), "use --bin");
    expect_usage_error(squall("run --plan runs/latest/plan.json --system raft-node"),
                       "the plan is for maelstrom");
}

TEST_F(OwnProgram, FlagsThatMakeNoSenseAreRefused) {
    expect_usage_error(squall("run --system maelstrom"), "--bin");
    expect_usage_error(squall("run --system raft-node --bin ./x"), "--system maelstrom");
    expect_usage_error(squall("run -- --forget"), "--system maelstrom");
    expect_usage_error(squall("sim --system maelstrom"), "--bin: is missing");
    expect_usage_error(squall("run --workload election"), "raft-node has no workload");
    expect_usage_error(squall("run --system maelstrom --bin ./x --latency -1"), "--latency");
    expect_usage_error(squall("run --system maelstrom --bin ./x --operation-timeout 0"),
                       "--operation-timeout");
    expect_usage_error(squall("run --system maelstrom --bin ./x --init-timeout 1e9"),
                       "--init-timeout");
    expect_usage_error(squall("run --operation-timeout 2"), "--system maelstrom");
    expect_usage_error(squall("run --system maelstrom --bin ./x --election-timeout 0.001"),
                       "--election-timeout");
    expect_usage_error(squall("run --system maelstrom --bin ./x --leader-pattern 'leader ('"),
                       "--leader-pattern");
    expect_usage_error(squall("run --concurrency twice"), "--concurrency", "2n");
    EXPECT_TRUE(fs::is_empty(directory_));
}

/// As in Maelstrom's tutorial, with flags that mean nothing here.
TEST_F(OwnProgram, ACommandOfMaelstromsUsersRuns) {
    const Outcome outcome = run_valid(
        "run -w lin-kv --bin python3 --node-count 3 --time-limit 4 --rate 20 "
        "--concurrency 2n --nemesis none --nemesis-interval 2 --test-count 1 --seed 1 "
        "--log-net-send --topology line --leader-pattern 'became leader' --out run "
        "-- " EXAMPLES "/raft.py",
        20);

    EXPECT_NE(outcome.output.find("--topology: "), std::string::npos) << outcome.output;
    EXPECT_EQ(outcome.output.find("  note "), std::string::npos) << outcome.output;
    const std::string plan = read("run/plan.json");
    EXPECT_NE(plan.find("\"nodes_from_zero\": true"), std::string::npos) << plan;
    EXPECT_NE(plan.find("/python3\""), std::string::npos) << plan;
    // The same names in the logs, the directories and the report's data.
    expect_own_names({"0", "1", "2"});
    EXPECT_FALSE(fs::exists(directory_ + "/run/nodes/3"));
}

TEST_F(OwnProgram, NodesAreCalledFromOneWithoutNodeCount) {
    run_valid("run " + example("raft.py") +
                  "--nodes 3 --faults none --time-limit 2 --rate 20 --seed 1 --out run",
              10);
    expect_own_names({"1", "2", "3"});
    EXPECT_EQ(read("run/plan.json").find("nodes_from_zero"), std::string::npos);
}

TEST_F(OwnProgram, AProgramThatIsNotThereMakesTheRunVoid) {
    expect_refused(3, squall("run --system maelstrom --bin ./x --faults none --out run"), "/x");
}

}  // namespace
}  // namespace squall::harness::cli
