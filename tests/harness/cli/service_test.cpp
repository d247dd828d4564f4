// Services that a file describes, as docs/reference/services.md has them.
#include <cstdlib>
#include <filesystem>
#include <unistd.h>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class Service : public Command {
  protected:
    void SetUp() override {
        Command::SetUp();
        write("store.toml",
              fmt::format(R"([system]
name = "store"
[node]
command = ["{}", "{{host}}", "{{client_port}}"]
[client.read]
request = "GET /{{key}}"
none_status = 404
[client.write]
request = "PUT /{{key}}"
body = "{{value}}"
[client.cas]
request = "PUT /{{key}}"
body = "{{old}}:{{value}}"
ok = "^set$"
)",
                          HTTP_STORE));
    }

    /// A run lasts until it has enough operations for a verdict, however busy the machine is.
    [[nodiscard]] Outcome squall(const std::string& arguments) const {
        const bool extended =
            arguments.starts_with("run ") && arguments.find("--min-ok") == std::string::npos;
        return Command::squall(extended ? arguments + " --min-ok 100" : arguments);
    }

    /// Asked through a program.
    void write_with_client(const std::string& argument) {
        write("store.toml",
              fmt::format(R"([system]
name = "store"
[node]
command = ["{}", "{{host}}", "{{client_port}}"]
[client]
protocol = "program"
command = ["python3", "{}", "{}"]
)",
                          HTTP_STORE,
                          STORE_CLIENT,
                          argument));
    }

    /// Network namespaces need rights that not everybody has.
    static bool possible(const Outcome& outcome) {
        return outcome.output.find("run Squall as root") == std::string::npos;
    }

    /// Checks that requests and partitions reached a third-party service. Its verdict depends on
    /// the installed version, and is the subject of scripts/found.
    void expect_exercised(const Outcome& outcome) const {
        ASSERT_TRUE(outcome.code >= 0 && outcome.code <= 2) << outcome.output;
        const auto operations = nlohmann::json::parse(read("run/results.json")).at("operations");
        EXPECT_GT(operations.at("main").at("ok"), 0) << outcome.output;
        EXPECT_NE(outcome.output.find("messages cut"), std::string::npos) << outcome.output;
    }

    /// For programs of others. False: there is no such folder here.
    static bool found_in(const std::string& folder) {
        const std::string path = folder + ":" + ::getenv("PATH");
        return std::filesystem::exists(folder) && ::setenv("PATH", path.c_str(), 1) == 0;
    }
};

TEST_F(Service, TakesTheFlagsThatItsFileHasDefaultsFor) {
    const std::string run = "run --system ./store.toml --nodes 1 --time-limit 4 --seed 1 ";
    expect_usage_error(squall(run + "--bin ./other"), "node.command", "store.toml");
    expect_usage_error(squall(run + "--leader-pattern leader"), "log.leader", "store.toml");
    expect_usage_error(squall(run + "--latency 10"), "--latency", "maelstrom");
    expect_usage_error(squall(run + "--election-timeout 99"), "--election-timeout", "60 seconds");

    const Outcome outcome =
        squall(run + "--faults none --election-timeout 3 --operation-timeout 2 --out run");
    if (possible(outcome)) {
        EXPECT_EQ(outcome.code, 0) << outcome.output;
        EXPECT_NE(read("run/plan.json").find("\"election_max_ms\": 3000"), std::string::npos);
        EXPECT_NE(read("run/plan.json").find("\"operation_timeout_ms\": 2000"), std::string::npos);
    }
}

TEST_F(Service, OneNodeThatKeepsItsWordIsValid) {
    const Outcome outcome = squall(
        "run --system ./store.toml --nodes 1 --faults pause --time-limit 4 --seed 1 --out run");
    if (!possible(outcome)) {
        GTEST_SKIP() << outcome.output;
    }
    EXPECT_EQ(outcome.code, 0) << outcome.output;

    // The plan has the description with it.
    write("store.toml", "");
    expect_refused(
        0, squall("run --plan run/plan.json --out again"), "replay the plan several times");
}

TEST_F(Service, NodesThatDoNotReplicateAreConvicted) {
    const Outcome outcome =
        squall("run --system ./store.toml --nodes 3 --faults none --time-limit 4 --seed 1");
    if (!possible(outcome)) {
        GTEST_SKIP() << outcome.output;
    }
    EXPECT_EQ(outcome.code, 1) << outcome.output;
    EXPECT_NE(outcome.output.find("INVALID: durability"), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("invalid linearizable"), std::string::npos) << outcome.output;
}

// Nothing else of it is described, so its queues are what is tested.
TEST_F(Service, AQueueThatDeliversTwiceIsConvicted) {
    const auto run = [&](const std::string& argument) {
        write("store.toml",
              fmt::format(R"([system]
name = "store"
[node]
command = ["{}", "{{host}}", "{{client_port}}"{}]
[client]
timeout = "3s"
headers = ["Authorization: Bearer sesame"]
[client.create]
request = "PUT /queues/{{key}}"
missing = "no queue"
[client.enqueue]
request = "POST /queues/{{key}}"
body = "{{value}}"
ok = "^added$"
[client.dequeue]
request = "DELETE /queues/{{key}}"
none = "empty"
[status]
request = "PUT /status"
body = "1"
)",
                          HTTP_STORE,
                          argument));
        return squall(
            "run --network loopback --system ./store.toml --nodes 1 --faults none --time-limit 3 "
            "--seed 1 --out run" +
            std::to_string(argument.size()));
    };

    const Outcome right = run("");
    EXPECT_EQ(right.code, 0) << right.output;
    EXPECT_NE(read("run0/plan.json").find("\"operation_timeout_ms\": 3000"), std::string::npos);
    EXPECT_NE(read("run0/plan.json").find("\"recovery_bound_ms\": 30000"), std::string::npos);
    EXPECT_NE(right.output.find("workload queue"), std::string::npos) << right.output;
    const Outcome careless = run(R"(, "careless")");
    EXPECT_EQ(careless.code, 1) << careless.output;
    EXPECT_NE(careless.output.find("INVALID: linearizable"), std::string::npos) << careless.output;
}

TEST_F(Service, IsAskedThroughAProgramOfTheUsers) {
    write_with_client("");
    const Outcome one = squall(
        "run --system ./store.toml --nodes 1 --faults none --time-limit 4 --seed 1 --out one");
    if (!possible(one)) {
        GTEST_SKIP() << one.output;
    }
    EXPECT_EQ(one.code, 0) << one.output;
    EXPECT_EQ(
        squall("run --system ./store.toml --nodes 3 --faults none --time-limit 3 --seed 1").code,
        1);
}

TEST_F(Service, IsAskedAsRedisIs) {
    write("store.toml",
          fmt::format(R"([system]
name = "store"
[node]
command = ["{}", "{{host}}", "{{client_port}}"]
[client]
protocol = "redis"
[client.read]
request = ["GET", "{{key}}"]
[client.write]
request = ["SET", "{{key}}", "{{value}}"]
ok = "^OK$"
)",
                      REDIS_STORE));
    const Outcome one = squall(
        "run --system ./store.toml --nodes 1 --faults pause --time-limit 4 --seed 1 --out one");
    if (!possible(one)) {
        GTEST_SKIP() << one.output;
    }
    EXPECT_EQ(one.code, 0) << one.output;
    EXPECT_EQ(
        squall("run --system ./store.toml --nodes 3 --faults none --time-limit 3 --seed 1").code,
        1);
}

// Clients hold some locks for seconds, and the second server knows of no holder for long.
TEST_F(Service, LocksHaveOneHolderAtATime) {
    const auto describe = [this](const char* lease) {
        write("store.toml",
              fmt::format(R"([system]
name = "store"
[node]
command = ["{}", "{{host}}", "{{client_port}}", "{}"]
[client.read]
request = "GET /"
[client.renew]
request = "POST /renew/{{key}}/{{holder}}"
every = "200ms"
[client.acquire]
request = "POST /acquire/{{key}}/{{holder}}"
ok = '"held":true'
refused = '"held":false'
token = "/token"
[client.release]
request = "POST /release/{{key}}/{{holder}}"
)",
                          LOCK_STORE,
                          lease));
    };
    const std::string run =
        "run --system ./store.toml --nodes 1 --faults none --time-limit 3 --rate 30 --seed 1";
    // Shorter than the run, so that a lock has to be renewed.
    describe("2");
    const Outcome right = squall(run + " --workload lock --min-ok 23");
    if (!possible(right)) {
        GTEST_SKIP() << right.output;
    }
    EXPECT_EQ(right.code, 0) << right.output;

    describe("0.1");
    const Outcome wrong = squall(run + " --workload lock --min-ok 23");
    EXPECT_EQ(wrong.code, 1) << wrong.output;
    EXPECT_NE(wrong.output.find("INVALID: mutual-exclusion"), std::string::npos) << wrong.output;
    EXPECT_EQ(squall(run + " --workload fenced-lock --min-ok 23").code, 0);

    const Outcome undescribed = squall(run + " --workload watch");
    EXPECT_EQ(undescribed.code, 64);
    EXPECT_NE(undescribed.output.find("add [client.watch]"), std::string::npos)
        << undescribed.output;
}

// The servers append nothing themselves. One of them does not compare, and so loses elements.
TEST_F(Service, TransactionsReadCompareAndWrite) {
    const auto describe = [this](const char* how) {
        write("store.toml",
              fmt::format(R"([system]
name = "store"
[node]
command = ["{}", "{{host}}", "{{client_port}}", "{}"]
[client.read]
request = "GET /{{key}}"
none_status = 404
[client.txn]
request = "POST /txn"
body = '{{"if":[{{compares}}],"do":[{{reads}}{{writes}}]}}'
compare = '["{{key}}",{{version}}]'
read = '["{{key}}"]'
write = '["{{key}}","{{value}}"]'
succeeded = "/done"
results = "/read"
value = "/value"
version = "/version"
)",
                          HTTP_STORE,
                          how));
    };
    const std::string run =
        "run --network loopback --system ./store.toml --nodes 1 --faults none --time-limit 2 "
        "--rate 0 --keys 2 --seed 1 --workload ";
    describe("careful");
    for (const std::string workload : {"list-append", "bank"}) {
        const Outcome right = squall(run + workload);
        EXPECT_EQ(right.code, 0) << right.output;
    }

    describe("careless");
    const Outcome wrong = squall(run + "list-append");
    EXPECT_EQ(wrong.code, 1) << wrong.output;
    EXPECT_NE(wrong.output.find("INVALID: transactions"), std::string::npos) << wrong.output;

    write_with_client("");
    const Outcome program = squall(run + "list-append");
    EXPECT_EQ(program.code, 0) << program.output;
}

TEST_F(Service, AClientProgramThatIsBrokenAccusesNobody) {
    write_with_client("chatty");
    const Outcome outcome =
        squall("run --system ./store.toml --nodes 1 --faults none --time-limit 3 --seed 1");
    if (!possible(outcome)) {
        GTEST_SKIP() << outcome.output;
    }
    EXPECT_EQ(outcome.code, 3) << outcome.output;
    EXPECT_NE(outcome.output.find("wrote an invalid response"), std::string::npos)
        << outcome.output;
    EXPECT_NE(outcome.output.find("connected!"), std::string::npos) << outcome.output;

    write_with_client("single");
    const Outcome lacks = squall(
        "run --system ./store.toml --nodes 1 --faults none --time-limit 3 --seed 1 --workload "
        "list-append");
    EXPECT_EQ(lacks.code, 3) << lacks.output;
    EXPECT_NE(lacks.output.find("must include read, txn"), std::string::npos) << lacks.output;
}

TEST_F(Service, NodesJoinOneAfterTheOther) {
    const std::string rest = R"(
[client.read]
request = "GET /{key}"
none_status = 404
[client.write]
request = "PUT /{key}"
body = "{value}"
)";
    const std::string start = fmt::format(
        R"([system]
name = "store"
ready_within = "60s"
[node]
command = ["{}", "{{host}}", "{{client_port}}", "{{data}}")",
        JOINING_STORE);
    const std::string run =
        "run --system ./store.toml --nodes 3 --faults none --time-limit 3 --seed 1";

    write("store.toml",
          start + "]\njoin = [\"--join\", \"{first_host}:{first_client_port}\"]" + rest);
    const Outcome joined = squall(run);
    if (!possible(joined)) {
        GTEST_SKIP() << joined.output;
    }
    EXPECT_EQ(joined.code, 0) << joined.output;

    write("store.toml", start + "]" + rest);
    EXPECT_EQ(squall(run).code, 1) << "three clusters of one node each";
}

TEST_F(Service, IsSetUpOnceAllNodesHaveStarted) {
    const std::string all = fmt::format(R"([system]
name = "store"
ready_within = "5s"
[node]
command = ["{}", "{{host}}", "{{client_port}}", "{{data}}", "--init"]
[client.read]
request = "GET /{{key}}"
none_status = 404
[client.write]
request = "PUT /{{key}}"
body = "{{value}}"
)",
                                        JOINING_STORE);
    const std::string run =
        "run --system ./store.toml --nodes 1 --faults none --time-limit 3 --seed 1";

    write("store.toml", all + "[[setup]]\nrequest = \"POST /init\"\n");
    const Outcome right = squall(run);
    if (!possible(right)) {
        GTEST_SKIP() << right.output;
    }
    EXPECT_EQ(right.code, 0) << right.output;

    write("store.toml", all + "[[setup]]\nrequest = \"POST /begin\"\n");
    const Outcome wrong = squall(run);
    EXPECT_EQ(wrong.code, 3) << wrong.output;
    EXPECT_NE(wrong.output.find("n1 did not carry out POST /begin of [[setup]]: 503 not initial"),
              std::string::npos)
        << wrong.output;
}

TEST_F(Service, TheLoopbackNetworkNeedsNoRightsAndHasNoLinksToHarm) {
    const std::string run = "run --system ./store.toml --network loopback --time-limit 3 --seed 1 ";
    const Outcome one = squall(run + "--nodes 1 --faults pause --out one");
    EXPECT_EQ(one.code, 0) << one.output;
    EXPECT_NE(one.output.find("link faults were not possible"), std::string::npos) << one.output;

    const Outcome apart = squall(run + "--nodes 3 --faults all");
    EXPECT_EQ(apart.code, 1) << apart.output;
    EXPECT_NE(apart.output.find("has no partition, packet, ramp faults"), std::string::npos)
        << apart.output;
    expect_usage_error(squall(run + "--nodes 3 --faults partition"), "--faults", "--network netns");
    expect_usage_error(squall("run --network loopback"), "--network");

    write("cut.json",
          R"({"squall_plan":1,"network":"loopback","system":"service","program":["/bin/true"],)"
          R"("faults":[{"id":1,"name":"partition"}]})");
    expect_usage_error(squall("run --plan cut.json"), "cut.json: faults[0]", "--network netns");
}

TEST_F(Service, HasANetworkOfItsOwnWithoutRoot) {
    constexpr unsigned nobody = 65534;
    if (::geteuid() != 0) {
        GTEST_SKIP() << "all other tests are this one";
    }
    ASSERT_EQ(::chown(directory_.c_str(), nobody, nobody), 0);
    const std::string line = fmt::format(
        "cd {} && setpriv --reuid {} --regid {} --clear-groups {} run --system "
        "./store.toml --nodes 1 --faults none --time-limit 3 --min-ok 100 --seed 1 --out run > log "
        "2>&1",
        directory_,
        nobody,
        nobody,
        SQUALL_PROGRAM);
    const int status = std::system(line.c_str());
    const std::string said = read("log");
    if (said.find("ermission denied") != std::string::npos ||
        said.find("loopback") != std::string::npos) {
        GTEST_SKIP() << said;  // This user may not read this build, or not make namespaces.
    }

    EXPECT_EQ(status, 0) << said;
    EXPECT_EQ(read("run/plan.json").find("loopback"), std::string::npos);
}

TEST_F(Service, MayEndWithAnyCodeWhenItIsAskedTo) {
    write("ends.sh", fmt::format("trap 'kill $!; exit 1' TERM\n{} $1 $2 & wait\n", HTTP_STORE));
    const std::string described = read("store.toml");
    write(
        "store.toml",
        "[system]\nname = \"store\"\n[node]\ncommand = [\"sh\", \"{folder}/ends.sh\", \"{host}\", "
        "\"{client_port}\"]\n" +
            described.substr(described.find("[client.read]")));

    const Outcome outcome = squall(
        "run --network loopback --system ./store.toml --nodes 1 --faults none --time-limit 3 "
        "--seed 1");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_NE(outcome.output.find("n1 ended with exit code 1 during shutdown"), std::string::npos)
        << outcome.output;
}

// The commands of some packages change the folder before they start the program.
TEST_F(Service, FindsItsDataFromAnyFolder) {
    const std::string described = read("store.toml");
    write("store.toml",
          fmt::format(R"([system]
name = "store"
[node]
command = ["sh", "-c", 'cd / && cd "{{data}}" && cd / && exec {} {{host}} {{client_port}}']
)",
                      HTTP_STORE) +
              described.substr(described.find("[client.read]")));

    const Outcome outcome = squall(
        "run --network loopback --system ./store.toml --nodes 1 --faults none --time-limit 3 "
        "--seed 1 "
        "--out run");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
}

TEST_F(Service, ItsVersionStandsInTheResults) {
    const std::string run =
        "run --network loopback --system ./store.toml --nodes 1 --faults none "
        "--time-limit 1 --seed 1 --out ";
    const std::string described = read("store.toml");
    const auto with = [&](const std::string& command) {
        write("store.toml", "[system]\nversion = " + command + described.substr(8));
    };

    with(R"(["printf", "a store\\nversion 1.2\\n3\\n"])");
    const Outcome said = squall(run + "said");
    EXPECT_NE(said.output.find("tested      store (version 1.2)\n"), std::string::npos)
        << said.output;
    EXPECT_NE(read("said/results.json").find(R"("version": "version 1.2")"), std::string::npos);
    EXPECT_NE(squall("report said").output.find("version 1.2"), std::string::npos);

    with(R"(["yes", "1"])");
    const Outcome endless = squall(run + "endless");
    EXPECT_NE(endless.output.find("cannot get the version"), std::string::npos) << endless.output;
}

TEST_F(Service, ADescriptionIsCheckedBeforeItIsUsed) {
    const Outcome right = squall("system check ./store.toml --operation-timeout 10 --nodes 1");
    if (!possible(right)) {
        GTEST_SKIP() << right.output;
    }
    EXPECT_EQ(right.code, 0) << right.output;

    const Outcome apart = squall("system check ./store.toml --operation-timeout 10 --nodes 2");
    EXPECT_EQ(apart.code, 1) << apart.output;
    EXPECT_NE(apart.output.find("returned nothing instead of 7 at n2"), std::string::npos)
        << apart.output;
}

TEST_F(Service, AMistakeInTheFileIsNamedWithItsLine) {
    write("store.toml", "[system]\nname = \"store\"\n[node]\ncomand = [\"x\"]\n");

    const Outcome outcome = squall("run --system ./store.toml --seed 1");

    EXPECT_EQ(outcome.code, 64) << outcome.output;
    EXPECT_NE(outcome.output.find("store.toml:3:1: node.command: is missing"), std::string::npos)
        << outcome.output;
}

TEST_F(Service, RequestsAndPartitionsReachEtcd) {
    if (!found_in(ETCD_FOLDER)) {
        GTEST_SKIP() << "there is no etcd here";
    }

    const Outcome outcome = squall(
        "run --system etcd --nodes 3 --faults partition --time-limit 8 --rate 100 --seed 1 --out "
        "run");
    if (!possible(outcome)) {
        GTEST_SKIP() << outcome.output;
    }
    expect_exercised(outcome);
}

TEST_F(Service, ConsulIsAskedForAllThatItsDescriptionOffers) {
    if (!found_in(CONSUL_FOLDER)) {
        GTEST_SKIP() << "there is no Consul here";
    }
    const Outcome checked = squall("system check consul --operation-timeout 5");
    if (!possible(checked)) {
        GTEST_SKIP() << checked.output;
    }
    EXPECT_EQ(checked.code, 0) << checked.output;

    const Outcome outcome = squall(
        "run --system consul --nodes 3 --workload list-append --faults partition --time-limit 8 "
        "--rate 100 --seed 1 --out run");
    expect_exercised(outcome);
}

}  // namespace
}  // namespace squall::harness::cli
