#include "harness/run/members.hpp"

#include <gtest/gtest.h>

namespace squall::harness {
namespace {

nemesis::Fault member_fault(NodeId node, nemesis::MemberWay way) {
    nemesis::Fault fault;
    fault.action = nemesis::MemberFault{{node}, way};
    return fault;
}

MembersBook book_of_three(Plan plan = {}) {
    plan.nodes = 3;
    return {plan, nemesis::ReplacementId::same, [](NodeId node, std::uint32_t address) {
                return std::to_string(node) + "/" + std::to_string(address);
            }};
}

/// Nodes 1 to 3 are voters.
LeaderView view(NodeId leader, std::uint64_t term, bool settled) {
    return {leader, term, settled, {{1, Place::voter}, {2, Place::voter}, {3, Place::voter}}};
}

TEST(MembersBook, ATransferCountsWhileAnotherChangeIsUnderWay) {
    MembersBook book = book_of_three();
    book.begin(7, member_fault(2, nemesis::MemberWay::leader));
    EXPECT_EQ(book.next_request(view(1, 1, true)).leader, 2U);

    EXPECT_TRUE(book.see(view(2, 2, false)).ended.empty());
    book.heal(7);

    const MembersBook::News news = book.see(view(1, 3, true));
    ASSERT_EQ(news.ended.size(), 1U);
    EXPECT_EQ(news.ended.front().effect.at("leaders_changed"), 1);
    EXPECT_EQ(news.ended.front().effect.at("members_changed"), 0);
}

TEST(MembersBook, ATransferThatNobodyFollowedChangedNothing) {
    MembersBook book = book_of_three();
    book.begin(7, member_fault(2, nemesis::MemberWay::leader));
    EXPECT_TRUE(book.see(view(1, 1, true)).ended.empty());
    book.heal(7);

    const MembersBook::News news = book.see(view(1, 1, true));
    ASSERT_EQ(news.ended.size(), 1U);
    EXPECT_EQ(news.ended.front().effect.at("leaders_changed"), 0);
}

TEST(MembersBook, AJoinerThatRefusesTheClusterIsRemovedBeforeItIsEmptied) {
    MembersBook book = book_of_three();
    LeaderView leader = view(1, 1, false);
    leader.details.committed = true;
    leader.details.joining = {3};
    book.mistakes().see_node(3, Affiliation::refuses);

    EXPECT_TRUE(book.see(leader).replaced.empty());
    EXPECT_EQ(book.next_request(leader).changes.at(0).to, Place::nobody);

    leader = view(1, 1, true);
    leader.places.erase(3);
    EXPECT_EQ(book.see(leader).replaced, std::vector<NodeId>{3});
    EXPECT_EQ(book.next_request(leader).changes.at(0).to, Place::voter);
}

TEST(MembersBook, AnIdIsReusedOnlyIfThatIsDeclaredAndNoOtherMemberIsAway) {
    const auto replaced = [](bool declared, Place second) {
        Plan plan;
        plan.nodes = 3;
        MembersBook book(plan, nemesis::ReplacementId::fresh, [](NodeId, std::uint32_t) {
            return std::string();
        });
        book.begin(7, member_fault(3, nemesis::MemberWay::replaced));
        LeaderView leader = view(1, 1, true);
        leader.places = {{1, Place::voter}, {2, second}};
        leader.reuses_ids = declared;
        EXPECT_EQ(book.see(leader).replaced, std::vector<NodeId>{3});
        return book.identity(3).server == 3;
    };
    EXPECT_TRUE(replaced(true, Place::voter));
    EXPECT_FALSE(replaced(false, Place::voter));
    EXPECT_FALSE(replaced(true, Place::learner));
}

TEST(MembersBook, AReplacedServerThatALateRequestHasAddedIsRemoved) {
    MembersBook book = book_of_three();
    nemesis::Fault fault;
    fault.action = nemesis::MemberFault{
        {3}, nemesis::MemberWay::replaced, {.id = nemesis::ReplacementId::fresh}};
    book.begin(7, fault);
    LeaderView leader = view(1, 1, true);
    leader.places.erase(3);
    ASSERT_EQ(book.see(leader).replaced, std::vector<NodeId>{3});

    const MembersRequest request = book.next_request(view(1, 1, true));

    ASSERT_EQ(request.changes.size(), 1U);
    EXPECT_EQ(request.changes[0].node, 3U);
    EXPECT_EQ(request.changes[0].to, Place::nobody);
}

// Node 2 is down, for example: the cluster can still lose node 3.
TEST(MembersBook, WhatCannotBeDoneNowKeepsNothingElseWaiting) {
    MembersBook book = book_of_three();
    book.begin(7, member_fault(2, nemesis::MemberWay::leader));
    book.begin(8, member_fault(3, nemesis::MemberWay::removed));

    const MembersRequest first = book.next_request(view(1, 1, true));
    const MembersRequest second = book.next_request(view(1, 1, true));

    EXPECT_EQ(first.leader, 2U);
    ASSERT_EQ(second.changes.size(), 1U);
    EXPECT_EQ(second.changes.front().node, 3U);
}

}  // namespace
}  // namespace squall::harness
