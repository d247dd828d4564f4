#include "harness/systems/maelstrom/members.hpp"

#include <string>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/systems/maelstrom/messages.hpp"

namespace squall::harness::maelstrom {
namespace {

const nlohmann::json members_ok{{"type", "members_ok"},
                                {"leads", true},
                                {"term", 7},
                                {"settled", true},
                                {"voters", {"n0", "n1"}}};

Observed read_patched(const nlohmann::json& patch) {
    nlohmann::json body = members_ok;
    body.merge_patch(patch);
    return read_members(nlohmann::json{{"body", body}}.dump(), 1, NodeNames(3, true))
        .value_or(Observed{});
}

TEST(MaelstromMembers, ResponseGivesEachNodeItsFuturePlace) {
    const Observed observed = read_patched({{"learners", {"n2"}}, {"leaving", {"n1"}}});

    EXPECT_EQ(observed.role, "leader");
    EXPECT_EQ(observed.term, 7U);
    const SeenMembers members = observed.members.value_or(SeenMembers{});
    EXPECT_EQ(members.places, (Places{{2, Place::learner}, {3, Place::voter}}));
    EXPECT_TRUE(members.knows_disks);
    EXPECT_FALSE(read_patched({{"replaceable", false}}).members.value_or(members).knows_disks);
}

TEST(MaelstromMembers, MalformedResponsesAreRejected) {
    const nlohmann::json patches = nlohmann::json::parse(
        R"([{"type":"error"}, {"term":-1}, {"leads":"yes"}, {"settled":null}, {"voters":null},
            {"voters":[1]}, {"learners":["n9"]}])");
    for (const nlohmann::json& patch : patches) {
        EXPECT_FALSE(read_patched(patch).members) << patch;
    }
}

TEST(MaelstromMembers, RequestsUseTheNamesOfNodes) {
    const auto body = [](const std::string& line) { return nlohmann::json::parse(line)["body"]; };
    const NodeNames names(3, true);

    EXPECT_EQ(
        body(change_members_line(1, names, {{{2, Place::learner}, {3, Place::nobody}}}))["changes"],
        (nlohmann::json{{"n0", "nobody"}, {"n2", "learner"}}));
    EXPECT_EQ(body(change_members_line(1, names, {{}, 2}))["changes"]["n2"], "leader");
    EXPECT_EQ(body(init_line(1, names, 2, true))["join"], true);
}

}  // namespace
}  // namespace squall::harness::maelstrom
