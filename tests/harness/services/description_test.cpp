#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/services/launch.hpp"
#include "tests/harness/services/shipped.hpp"

namespace squall::harness::services {
namespace {

constexpr const char* smallest = R"([system]
name = "mine"
[node]
command = ["serve", "--port", "{client_port}"]
[client.read]
request = "GET /{key}"
)";

std::string problem_of(const std::string& text) {
    try {
        static_cast<void>(read_description(text, "mine.toml"));
    } catch (const UsageError& error) {
        return error.what();
    }
    return "";
}

TEST(ServiceDescription, NeedsAProgramAndARead) {
    const Description service = read_description(smallest, "mine.toml");

    EXPECT_EQ(service.name, "mine");
    EXPECT_EQ(service.read.request.path, "/{key}");
    EXPECT_FALSE(service.write);
    EXPECT_EQ(problem_of(""), "mine.toml: system: is missing; begin with [system] and its name");
}

TEST(ServiceDescription, TellsItsVersionAndItsRoles) {
    const Description etcd = test::shipped("etcd.toml");

    EXPECT_EQ(version_command(etcd), (std::vector<std::string>{"etcd", "--version"}));
    EXPECT_EQ(etcd.role_lines.size(), 3U);
    EXPECT_EQ(etcd.leader_line(), "became leader at term (\\d+)");
    EXPECT_EQ(read_description(smallest, "mine.toml").leader_line(), "");
    EXPECT_NE(problem_of(std::string(smallest) + "[log]\nfollower = \"(\"\n").find("log.follower"),
              std::string::npos);
}

// A queue has no keys to read, so something else has to show that a node is up.
TEST(ServiceDescription, AServiceMayHaveQueuesAlone) {
    const std::string begin = R"([system]
name = "mine"
[node]
command = ["serve", "--port", "{client_port}"]
[client.enqueue]
request = "POST /{key}"
body = "{value}"
)";
    const std::string both = begin + "[client.dequeue]\nrequest = \"DELETE /{key}\"\n";

    EXPECT_FALSE(
        read_description(both + "[status]\nrequest = \"GET /\"\n", "mine.toml").has_reads());
    EXPECT_NE(
        problem_of(both).find("client.read: is missing; without it, a service needs [status]"),
        std::string::npos)
        << problem_of(both);
    EXPECT_NE(problem_of(begin).find("client.dequeue: is missing"), std::string::npos);
}

TEST(ServiceDescription, SaysHowLongClientsWait) {
    const auto with = [](const std::string& timeout) {
        return std::string(smallest) + "[client]\ntimeout = \"" + timeout + "\"\n";
    };
    EXPECT_EQ(read_description(with("5s"), "mine.toml").timeout, std::chrono::seconds(5));
    EXPECT_FALSE(read_description(smallest, "mine.toml").timeout);
    EXPECT_NE(problem_of(with("2m")).find("client.timeout"), std::string::npos);
}

TEST(ServiceDescription, HeadersHaveANameAndAValue) {
    const auto with = [](const std::string& line) {
        std::string text = smallest;
        const std::string client = "[client]\nheaders = [\"" + line + "\"]\n";
        return text.insert(text.find("[client.read]"), client);
    };
    const Description service = read_description(with("Authorization: Bearer a: b"), "mine.toml");

    ASSERT_EQ(service.headers.size(), 1U);
    EXPECT_EQ(service.headers.front(),
              std::pair(std::string("Authorization"), std::string("Bearer a: b")));
    for (const char* wrong : {"Authorization", ": b", "A b: c", "A: b\\r\\nC: d"}) {
        EXPECT_NE(
            problem_of(with(wrong)).find("mine.toml:6:12: client.headers[0]: must have the form"),
            std::string::npos)
            << problem_of(with(wrong));
    }
}

TEST(ServiceDescription, SetupHasThePlaceholdersOfItsNode) {
    const std::string setup = std::string(smallest) + "[[setup]]\nrequest = \"POST /{";
    EXPECT_EQ(problem_of(setup + "first_host}\"\n"), "");
    EXPECT_EQ(problem_of(setup + "data}\"\n"), "");
    EXPECT_NE(problem_of(setup + "key}\"\n").find("there is no {key} here"), std::string::npos);
}

TEST(ServiceDescription, NamesTheLineAndTheRemedy) {
    const std::string text = smallest;
    const auto with = [&](const std::string& from, const std::string& to) {
        std::string changed = text;
        return problem_of(changed.replace(changed.find(from), from.size(), to));
    };

    EXPECT_EQ(
        with("{client_port}", "{port}"),
        "mine.toml:4:31: node.command[2]: there is no {port} here; there are {client_port}, "
        "{config}, {data}, {first_client_port}, {first_config}, {first_host}, "
        "{first_peer_port}, {folder}, {host}, "
        "{i}, {node}, {nodes}, {peer_port}, {trace}; for literal braces, write {port:literal}");
    EXPECT_EQ(with("GET /{key}", "/{key}"),
              "mine.toml:6:11: client.read.request: must be a method and a path, such as "
              "\"GET /key/{key}\"");
    EXPECT_NE(with("request", "reqest").find("client.read"), std::string::npos);
    EXPECT_NE(problem_of(text + "value = \"kvs/0\"\n").find("JSON pointer"), std::string::npos);
}

TEST(ServiceDescription, StartsTheNodesOfEtcd) {
    const Description service = test::shipped("etcd.toml");
    const std::map<history::NodeId, NodePlace> places{{1, {"n1", "10.0.0.1", 7001, 7002, "/one"}},
                                                      {2, {"n2", "10.0.0.2", 7001, 7002, "/two"}}};

    const Launch launch = launch_of(service, 2, places);

    EXPECT_EQ(launch.command.front(), "etcd");
    EXPECT_EQ(launch.command.at(4), "/two");
    EXPECT_EQ(launch.command.at(launch.command.size() - 3),
              "n1=http://10.0.0.1:7001,n2=http://10.0.0.2:7001");
}

/// As people copy it.
TEST(ServiceDescription, TheExampleOfTheManualIsOne) {
    const std::ifstream file(SQUALL_SOURCE_DIR "/docs/guides/service.md");
    const std::string page = (std::ostringstream() << file.rdbuf()).str();
    const std::string fence = "```toml\n";
    const std::size_t begin = page.find(fence) + fence.size();

    const Description service =
        read_description(page.substr(begin, page.find("```", begin) - begin), "service.md");

    EXPECT_TRUE(service.write && service.cas);
    EXPECT_EQ(service.read.none_status, std::vector<unsigned>{404});
}

TEST(ServiceDescription, ListsOthersWhereItIsAskedTo) {
    const std::string text =
        std::string(smallest) + "[lists.peers]\nof = \"others\"\neach = \"{host}:{peer_port}\"\n";
    Description service = read_description(text, "mine.toml");
    service.command = {"{peers}"};

    EXPECT_EQ(launch_of(service,
                        1,
                        {{1, {"n1", "10.0.0.1", 7, 8, ""}},
                         {2, {"n2", "10.0.0.2", 7, 8, ""}},
                         {3, {"n3", "10.0.0.3", 7, 8, ""}}})
                  .command.front(),
              "10.0.0.2:7,10.0.0.3:7");
}

}  // namespace
}  // namespace squall::harness::services
