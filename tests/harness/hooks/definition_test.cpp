// Hooks in a service definition: the errors for bad input, and lists of members as text.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/support/failure.hpp"
#include "harness/systems/services/membership.hpp"

namespace squall::harness::services {
namespace {

constexpr const char* minimal = R"(
[system]
name = "s"
[node]
command = ["s"]
[client.read]
request = "GET /{key}"
)";

std::string error_of(const std::string& text) {
    try {
        static_cast<void>(read_description(text, "s.toml"));
    } catch (const UsageError& error) {
        return error.what();
    }
    return "no error";
}

TEST(HookDefinition, BadInputNamesTheLineAndTheRemedy) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"[status]\nrequest = 'GET /'\ncommand = ['x']", "keep one of request, command and op"},
        {"[status]\nop = 'x'", "operation of the client program"},
        {"[status]\nrequest = 'GET /'\nport = 'admin'", "is not among node.ports"},
        {"[status]\ncommand = ['x', '{pid}']", "there is no {pid} here"},
        {"[status]\ncommand = ['x']\ntimeout = 0", "timeout"},
        {"[transfer]\ncommand = ['x']", "needs to know the leader"},
        {"[fault.kill]\ninject.command = ['x']", "built-in fault class"},
        {"[fault.'a b']\ninject.command = ['x']", "lower-case letters"},
        {"[fault.f]\nheal.command = ['x']", "inject: is missing"},
        {"[fault.f]\ninject.command = ['x']\non = 'some'", "must be one of one, leader"},
        {"[[node.file]]\nname = '../x'", "without a directory"},
        {"[node.stop]\nsignal = 'KILL'", "must be \"TERM\""},
        {"[log]\nfailure = ['(']", "is not a regular expression"},
        {"[log]\nfailure = ['a|']", "matches an empty line"},
        {"[client.tls]\nca = 'x'", "needs protocol = \"https\""},
        {"[upgrade]\nfrom = ['x']\nrollback = 'yes'", "must be \"none\""}};

    for (const auto& [extra, words] : cases) {
        EXPECT_THAT(
            error_of(minimal + extra),
            testing::AllOf(testing::ContainsRegex("^s.toml:[0-9]+:"), testing::HasSubstr(words)));
    }
}

TEST(HookDefinition, ALaterFormatIsRefusedBeforeItsFields) {
    EXPECT_EQ(error_of(std::string("squall_service = 1") + minimal), "no error");
    EXPECT_THAT(error_of("squall_service = 2\n[future]"), testing::HasSubstr("by a later squall"));
}

TEST(HookDefinition, AListNamedConfigKeepsItsMeaning) {
    const Description service =
        read_description(minimal + std::string("[lists.config]\neach = '{i}'"), "s.toml");

    EXPECT_EQ(all_names_of(service, 1, {{1, {}}, {2, {}}}).at("config"), "1,2");
}

TEST(HookDefinition, MembersAreReadFromLinesOfText) {
    const Description service = read_description(minimal + std::string(R"toml(
[member.list]
command = ["list"]
is = "{node} "
id = 'id=(\w+)'
joined = "voter"
[member.remove]
command = ["remove", "{id}"]
)toml"),
                                                 "s.toml");
    const std::map<NodeId, NodePlace> places{
        {1, {.name = "n1"}}, {2, {.name = "n2"}}, {3, {.name = "n3"}}};

    const MemberList members =
        members_in(service, places, {200, "NAME ID\nn1 id=a voter\nn3 id=c learner\n"})
            .value_or(MemberList());

    ASSERT_EQ(members.size(), 2U);
    EXPECT_EQ(members.at(3).id, "c");
    EXPECT_TRUE(members.at(1).joined);
    EXPECT_FALSE(members.at(3).joined);
    EXPECT_FALSE(members_in(service, places, {200, ""}));
}

}  // namespace
}  // namespace squall::harness::services
