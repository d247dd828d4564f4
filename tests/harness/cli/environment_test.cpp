// Every command that starts a system takes the same flags and sets up the same environment.
#include <cstdlib>

#include <nlohmann/json.hpp>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

/// Its nodes do not replicate, so a cluster of several violates linearizability at once.
constexpr const char* unreplicated_store = R"([system]
name = "store"
[settings.missing]
value = "nowhere"
meaning = "the path of keys"
[node]
command = [")" HTTP_STORE R"(", "{host}", "{client_port}"]
[client.read]
request = "GET /{missing}{key}"
none_status = 404
[client.write]
request = "PUT /{key}"
body = "{value}"
)";

class Environment : public Command {
  protected:
    Environment() {
        write("store.toml", unreplicated_store);
        write("suite.toml", R"([suite]
name = "s"
jobs = 1
[program.store]
system = "store.toml"
[[matrix]]
tiers = ["process"]
systems = ["store"]
profiles = ["none", "partition"]
nodes = [3, 5]
seeds = 1
)");
    }

    void SetUp() override {
        if (std::system("unshare --map-root-user --net true 2>/dev/null") != 0) {
            GTEST_SKIP() << "this machine allows no user namespaces";
        }
    }

    [[nodiscard]] nlohmann::json json_of(const std::string& name) const {
        return nlohmann::json::parse(read(name));
    }

    /// A process without a mapped user can create no namespaces.
    static constexpr const char* without_namespaces = "unshare --user";
    static constexpr const char* without_root = "unshare --map-user=1000 --map-group=1000";
    static constexpr const char* failing_run =
        "run --system ./store.toml --set missing= --nodes 3 --keys 1 --rate 100 --faults none "
        "--time-limit 1 --min-ok 25 --seed 1 --out run";
};

TEST_F(Environment, ShrinkCreatesNamespacesWithoutRoot) {
    ASSERT_EQ(squall(failing_run, without_root).code, 1);

    const Outcome outcome =
        squall("shrink run --runs 2 --confirm 1 --init-timeout 30", without_root);

    expect_refused(1, outcome, "still fails", " in 3 runs ");
    EXPECT_FALSE(json_of("run/shrunk/plan.json").value("loopback", false));
    EXPECT_EQ(json_of("run/shrunk/plan.json")["init_timeout_ms"], 30'000);
}

TEST_F(Environment, AStoredPlanWithoutLinkFaultsFallsBackToLoopback) {
    ASSERT_EQ(squall(failing_run).code, 1);

    expect_refused(1, squall("run --plan run/plan.json", without_namespaces), "share the loopback");
    expect_refused(2,
                   squall("run --plan run/plan.json --network netns", without_namespaces),
                   "cannot make namespaces");
}

TEST_F(Environment, AStoredPlanWithLinkFaultsIsUnknownWithoutNamespaces) {
    // The process has all rights in its user namespace, so only a trial shows the limit.
    write("limited", "echo 0 >/proc/sys/user/max_net_namespaces && exec \"$@\"");
    const char* const limited = "unshare --map-root-user --net sh limited";
    ASSERT_EQ(squall(failing_run).code, 1);
    nlohmann::json plan = json_of("run/plan.json");
    plan["fault_classes"] = {"partition"};
    write("plan.json", plan.dump());

    for (const char* wrapper : {without_namespaces, limited}) {
        expect_refused(2, squall("run --plan plan.json", wrapper), "need network namespaces");
        expect_refused(2, squall("run --plan plan.json --network netns", wrapper), "namespace");
    }
}

TEST_F(Environment, ASuiteFallsBackToLoopbackAndTakesFlags) {
    const Outcome outcome = squall(
        "suite suite.toml --nodes 1 --time-limit 2 --min-ok 50 --rate 100 --set missing= --out out",
        without_namespaces);

    expect_refused(0, outcome, "1 cell,", "services had no link faults");
    EXPECT_EQ(json_of("out/summary.json")["loopback"], true);
    expect_refused(0,
                   squall("suite suite.toml --dry-run --network loopback"),
                   "partition is not possible with 3 processes of store on the loopback network");
}

TEST_F(Environment, OnLoopbackNoNodeStaysCutOff) {
    const Outcome outcome = squall(
        "run --system ./store.toml --set missing= --nodes 3 --faults none --time-limit 1 --rate 50 "
        "--min-ok 25 --heal quorum --network loopback --out run");

    expect_refused(1, outcome, "all nodes are healed");
    EXPECT_EQ(read("run/history.jsonl").find("a quorum only"), std::string::npos);
}

TEST_F(Environment, MergeKeepsTheFailureOfAPartThatHadOtherFlags) {
    ASSERT_EQ(squall("suite suite.toml --nodes 2 --time-limit 1 --min-ok 25 --keys 1 --set "
                     "missing= --network loopback "
                     "--shard 1/1 --store part/suites.db --out part/suite")
                  .code,
              1);

    expect_refused(1, squall("suite merge suite.toml part --store a.db"), "INVALID", "not run");
    const Outcome same =
        squall("suite merge suite.toml part --store b.db --nodes 2 --network loopback");
    expect_refused(1, same, "INVALID: 1 cell,");
    EXPECT_EQ(same.output.find("not run"), std::string::npos) << same.output;
}

TEST_F(Environment, CompareRunsEachCommandOnTheServicesDefinition) {
    const Outcome outcome =
        squall("compare --system ./store.toml --set missing= --base-cmd '" HTTP_STORE
               " {host} {client_port}' "
               "--patch-cmd '" HTTP_STORE
               " {host} no-port' --nodes 1 --faults none --time-limit 1 --init-timeout 5 --budget "
               "1s --min-ok 50 --seed 2 --out out");

    EXPECT_EQ(outcome.code, 2) << outcome.output;
    EXPECT_TRUE(fs::exists(directory_ + "/out/undecided/patch")) << outcome.output;
    EXPECT_FALSE(fs::exists(directory_ + "/out/undecided/base")) << outcome.output;
}

TEST_F(Environment, SystemCheckTakesSettingsOfWhichTheLastCounts) {
    EXPECT_EQ(squall("system check ./store.toml --nodes 1").code, 1);
    EXPECT_EQ(squall("system check ./store.toml --nodes 1 --operation-timeout 10 --set missing=x "
                     "--set missing=")
                  .code,
              0);
}

TEST_F(Environment, ParallelSeedsReportTheFirstFailingOneWithoutRoot) {
    const std::string run =
        "run --system ./store.toml --set missing= --keys 1 --rate 100 --faults none --time-limit 1 "
        "--seed 7 --seeds 3 --jobs 2 ";

    expect_refused(0, squall(run + "--nodes 1", without_root), "VALID: 3 seeds from 7");
    EXPECT_EQ(json_of("runs/latest/plan.json")["seed"], 9);
    EXPECT_EQ(squall(run + "--nodes 3 --out out", without_root).code, 1);
    EXPECT_EQ(json_of("out/7/results.json")["verdict"], "invalid");
    EXPECT_EQ(std::distance(fs::directory_iterator(directory_ + "/out"), {}), 1);
}

}  // namespace
}  // namespace squall::harness::cli
