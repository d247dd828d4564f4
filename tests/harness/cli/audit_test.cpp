// The audit, collections and rules for definite failures, on real services.
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class AuditedService : public Command {
  protected:
    /// Defines raft_service.py with more tables.
    void define_raft(const std::string& tables) const {
        std::ostringstream file;
        file << std::ifstream(RAFT_SERVICE ".toml").rdbuf();
        std::string text = file.str();
        text.replace(text.find("@PROGRAM@"), 9, RAFT_SERVICE ".py");
        write("store.toml", text + tables);
    }

    void define_store(const std::string& client) const {
        write("store.toml",
              fmt::format("[system]\nname = 'store'\n[node]\ncommand = ['{}', '{{host}}', "
                          "'{{client_port}}']\n{}",
                          client.find("redis") == std::string::npos ? HTTP_STORE : REDIS_STORE,
                          client));
    }

    [[nodiscard]] Outcome run(const std::string& flags) const {
        fs::remove_all(directory_ + "/run");
        return squall("run --system ./store.toml --network loopback --seed 1 --out run " + flags);
    }

    [[nodiscard]] nlohmann::json results() const {
        return nlohmann::json::parse(read("run/results.json"));
    }
};

constexpr const char* http_registers = R"([client.read]
request = "GET /{key}"
none_status = 404
[client.write]
request = "PUT /{key}"
body = "{value}"
)";

constexpr const char* http_cas = R"([client.cas]
request = "PUT /{key}"
body = "{old}:{value}"
ok = "^set$"
)";

TEST_F(AuditedService, EveryReportStatesTheBasisOfTheVerdict) {
    define_raft(
        "[client.local_read]\nrequest = 'GET /local/{key}'\n"
        "[client.digest]\nrequest = 'GET /digest'\n");

    const Outcome outcome =
        run("--nodes 3 --faults none --time-limit 3 --rate 100 --min-ok 100 --keep-data");

    ASSERT_EQ(outcome.code, 0) << outcome.output;
    for (const std::string& text :
         {outcome.output, read("run/report.md"), read("run/junit.xml"), read("run/report.html")}) {
        EXPECT_NE(text.find("3 of 3 compared by local reads"), std::string::npos) << text;
    }
    const nlohmann::json basis = results().at("basis");
    EXPECT_GT(basis.at("writes_verified"), 0);
    EXPECT_EQ(basis.at("writes_verified"), basis.at("writes_acknowledged"));
    EXPECT_NE(read("run/audit.jsonl").find(R"("f":"digest")"), std::string::npos);
    EXPECT_TRUE(fs::exists(directory_ + "/run/nodes/1/data/n1.jsonl"));
    EXPECT_NE(squall("report run").output.find("3 of 3 compared"), std::string::npos);
    EXPECT_EQ(squall("check run").code, 0);
}

TEST_F(AuditedService, LocalReadsThatLackWritesAreDetectedByRunCheckAndSystemCheck) {
    define_raft(
        "[client.local_read]\nrequest = 'GET /local/other-{key}'\n"
        "[client.digest]\nrequest = 'GET /status'\nvalue = '/version'\n");

    expect_refused(1,
                   run("--nodes 3 --faults none --time-limit 2 --rate 50 --min-ok 50"),
                   "n1 stayed behind: its replica lacks the latest writes",
                   "INVALID: replicas: n1 lacks");
    expect_refused(1, squall("check run"), "replicas: n1 lacks");
    expect_refused(1,
                   squall("system check ./store.toml --network loopback"),
                   "wrong local read",
                   "wrong digest");
}

TEST_F(AuditedService, CollectionsWorkByCompareAndSetAndNatively) {
    const std::string redis = R"([client]
protocol = "redis"
[client.read]
request = ["GET", "{key}"]
[client.append]
request = ["APPEND", "{key}", "{value}"]
[client.increment]
request = ["INCRBY", "{key}", "{value}"]
)";
    const std::string program =
        fmt::format("[client]\nprotocol = 'program'\ncommand = ['python3', '{}']\n", STORE_CLIENT);
    const std::string http = std::string(http_registers) + http_cas;
    for (const auto& [client, workload] : {std::pair{http, "set"},
                                           std::pair{http, "counter"},
                                           std::pair{program, "append"},
                                           std::pair{redis, "append"},
                                           std::pair{redis, "counter"}}) {
        define_store(client);
        const std::string flags = fmt::format(
            "-w {} --faults none --time-limit 1 --rate 60 --min-ok 40 --concurrency 2", workload);

        const Outcome alone = run(flags + " --nodes 1");
        const Outcome unreplicated = run(flags + " --nodes 2 --keys 2");

        EXPECT_EQ(alone.code, 0) << client << alone.output;
        EXPECT_EQ(unreplicated.code, 1) << client << unreplicated.output;
    }
    define_store(http_registers);
    expect_usage_error(run("-w counter"), "[client.increment]", "[client.cas]");
}

TEST_F(AuditedService, FindingNamesTheDefiniteRuleThatItRestsOn) {
    define_store(std::string(http_registers) +
                 "ok = '^stored$'\n[[client.definite]]\ntext = '^set$'\n");

    expect_refused(
        1,
        run("--nodes 1 --faults none --time-limit 60 --until-violation"),
        "counts as failed because rule 1 of [[client.definite]] (text = '^set$') matched "
        "the response 200 set",
        "set rules_first");
}

}  // namespace
}  // namespace squall::harness::cli
