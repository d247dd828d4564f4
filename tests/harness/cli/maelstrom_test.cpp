// Maelstrom's services, flags and workloads, each with a correct program and a broken twin.
#include <cstdlib>
#include <string>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class MaelstromRun : public Command {
  protected:
    [[nodiscard]] Outcome run(const std::string& flags, int min_ok = 25) const {
        return squall(
            "run --seed 1 --time-limit 1 --rate 100 --keys 2 --operation-timeout 10 --min-ok " +
            std::to_string(min_ok) + " " + flags);
    }

    template <typename... Words>
    static void expect_exit(int code, const Outcome& outcome, const Words&... words) {
        expect_refused(code, outcome, words...);
    }
};

TEST_F(MaelstromRun, TransactionsHoldOverLinKvAndNotOverWeakServices) {
    const std::string flags =
        "-w txn-list-append --node-count 2 --concurrency 2 --faults none --bin " EXAMPLES
        "/transactor.py -- ";

    expect_exit(0, run(flags + "lin-kv"), "link faults are not tested");
    // Few transactions expose a stale read, so a second of them may not suffice.
    expect_exit(1, run("--until-violation " + flags + "seq-kv", 1000), "INVALID: transactions");
    expect_exit(1, run("--until-violation " + flags + "lww-kv", 1000), "INVALID: transactions");
}

TEST_F(MaelstromRun, GrowingObjectsHoldInOneStoreAndNotInStaleReplicas) {
    for (const std::string workload : {"set", "append", "counter"}) {
        const std::string flags = "--faults none -w " + workload;

        expect_exit(0, run(flags + " --nodes 1 --bin " EXAMPLES "/store.py"), "VALID");
        expect_exit(1,
                    run(flags + " --nodes 3 --bin " EXAMPLES "/stale_store.py"),
                    "INVALID: linearizable");
    }
}

TEST_F(MaelstromRun, AvailabilityCountsRefusalsThatAnotherNodeWouldServe) {
    const std::string flags =
        "-w unique-ids --node-count 2 --concurrency 2 --faults none --bin " LONE_NODE;

    expect_exit(0, run(flags + " --availability total"), "--availability total");
    expect_exit(0, run(flags + " --availability 0.2 -- refuses"), "VALID");
    expect_exit(
        1, run(flags + " --availability total --out run -- refuses"), "INVALID: ok-fraction");
    expect_exit(1, squall("run --plan run/plan.json"), "INVALID: ok-fraction");
    for (const char* wrong : {"most", "1.5", "nan"}) {
        expect_usage_error(run(flags + " --availability " + wrong), "--availability", "total");
    }
}

TEST_F(MaelstromRun, AnUntrackedProgramIsIdentifiedByItsHash) {
    const auto git = [&](const std::string& arguments) {
        const std::string line =
            "git -C " + directory_ + " -c user.name=test -c user.email=test@localhost " + arguments;
        return std::system(line.c_str());
    };
    write("node", "#!/bin/sh\nexec " LONE_NODE "\n");
    fs::permissions(directory_ + "/node", fs::perms::owner_all);
    ASSERT_EQ(git("init -q"), 0);
    ASSERT_EQ(git("commit -q --allow-empty -m first"), 0);
    ASSERT_EQ(git("tag -a v1 -m v1"), 0);
    const std::string flags =
        "-w txn-rw-register --nodes 1 --faults none --bin ./node "
        "--consistency-models read-uncommitted --write-once-rate 0";

    expect_exit(0, run(flags), "node (hash ", " at v1)");
    write(".gitignore", "node\n");
    expect_exit(0, run(flags), "node (v1)");
    ASSERT_EQ(git("add -f node"), 0);
    expect_exit(0, run(flags), "node (v1-dirty)");
}

TEST_F(MaelstromRun, AWeakModelShowsTheAnomaliesThatItAllowed) {
    const std::string flags = "-w txn-rw-register --nodes 1 --faults none --bin " LONE_NODE;

    expect_exit(0,
                run(flags + " --consistency-models read-uncommitted --write-once-rate 0"),
                "allowed by read-uncommitted");
    expect_exit(1, run(flags + " --out run"), "transactions violate the consistency model strict");

    // `system check` leaves such a directory.
    fs::create_directories(directory_ + "/trial/nodes");
    expect_exit(0, squall("triage trial run"), "trial is skipped", "1 x  transactions");
    EXPECT_NE(squall("triage trial").code, 0);
    EXPECT_NE(squall("triage missing run").code, 0);
}

}  // namespace
}  // namespace squall::harness::cli
