#include "harness/systems/services/listed_roles.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::harness::services {
namespace {

class ListedRolesTest : public ::testing::Test {
  protected:
    void all_list(const MemberList& members) {
        for (const auto& [node, listed] : members) {
            roles.see(node, members);
        }
    }

    [[nodiscard]] bool violated() const {
        return roles.check().verdict == checker::Verdict::invalid;
    }

    ListedRoles roles;
    MemberList three{{1, {"a", true}}, {2, {"b", true}}, {3, {"c", true}}};
    MemberList two{{1, {"a", true}}, {2, {"b", true}}};
};

TEST_F(ListedRolesTest, AMemberMustNotDisappear) {
    all_list(three);
    EXPECT_FALSE(roles.check().idle);
    EXPECT_FALSE(violated());

    roles.see(2, two);
    all_list(three);

    EXPECT_TRUE(violated());
    EXPECT_EQ(roles.check().node, 3U);
    EXPECT_THAT(roles.check().reason, ::testing::HasSubstr("no member according to n2"));
}

TEST_F(ListedRolesTest, AMemberMustNotBeDemotedOrReplaced) {
    for (const Listed& changed : {Listed{"c", false}, Listed{"d", true}}) {
        roles = {};
        all_list(three);
        MemberList later = three;
        later[3] = changed;

        roles.see(1, later);

        EXPECT_TRUE(violated());
    }
}

TEST_F(ListedRolesTest, ARequestExcusesOnlyItsMember) {
    all_list(three);
    roles.removal_requested("c");
    all_list(two);
    EXPECT_FALSE(violated());

    three[3].id = "d";
    all_list(three);
    roles.see(1, two);

    EXPECT_TRUE(violated());
}

TEST_F(ListedRolesTest, ARestartedNodeMayShowAnEarlierList) {
    all_list(three);
    roles.restarted(1);

    roles.see(1, two);
    roles.see(1, three);

    EXPECT_FALSE(violated());
}

TEST_F(ListedRolesTest, AnAdditionThatNotAllHaveMayBeOverwritten) {
    all_list(two);
    roles.see(1, three);
    roles.see(3, three);

    roles.see(1, two);

    EXPECT_FALSE(violated());
}

TEST_F(ListedRolesTest, ItIsIdleUntilAllMembersHaveResponded) {
    roles.see(1, three);
    roles.see(2, three);

    EXPECT_TRUE(roles.check().idle);
}

}  // namespace
}  // namespace squall::harness::services
