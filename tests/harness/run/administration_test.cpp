// The gate around a restored node, and the check of roles.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/run/backup.hpp"
#include "harness/run/roles.hpp"

namespace squall::harness {
namespace {

using GatedKind = RollbackGate::Message::Kind;

/// Server 2 has been in term 5, and its restored log ends at index 10.
RollbackGate closed_gate() {
    RollbackGate gate;
    EXPECT_TRUE(gate.lets_out({.from = 2, .to = 1, .term = 5}));
    gate.close(2);
    gate.see_log(10);
    return gate;
}

TEST(RollbackGate, LetsInOnlyHeartbeatsThatRevealTheLoss) {
    RollbackGate gate = closed_gate();
    EXPECT_FALSE(gate.lets_in({1, 2, GatedKind::other, 5, 11}));
    EXPECT_FALSE(gate.lets_in({1, 2, GatedKind::heartbeat, 5, 10}));
    EXPECT_FALSE(gate.lets_in({1, 2, GatedKind::heartbeat, 4, 11}));
    EXPECT_TRUE(gate.lets_in({1, 2, GatedKind::heartbeat, 5, 11}));
    EXPECT_TRUE(gate.lets_in({1, 3, GatedKind::other, 5, 0}));
    EXPECT_TRUE(gate.is_closed());
}

TEST(RollbackGate, LetsNothingInWhileTheLogIsUnknown) {
    RollbackGate gate;
    gate.close(2);
    EXPECT_FALSE(gate.lets_in({1, 2, GatedKind::heartbeat, 5, 11}));
}

TEST(RollbackGate, OpensWithTheResponseToSuchAHeartbeat) {
    RollbackGate gate = closed_gate();
    EXPECT_FALSE(gate.lets_out({2, 1, GatedKind::heartbeat_response, 5}));
    ASSERT_TRUE(gate.lets_in({1, 2, GatedKind::heartbeat, 5, 11}));
    EXPECT_FALSE(gate.lets_out({2, 1, GatedKind::other, 5}));
    EXPECT_TRUE(gate.lets_out({2, 1, GatedKind::heartbeat_response, 5}));
    EXPECT_TRUE(gate.lets_in({3, 2, GatedKind::other, 1}));
}

/// Returns the verdict after server 2 has changed from one place to another.
checker::Verdict after_change(Place from,
                              Place to,
                              std::optional<Place> requested,
                              bool settled = true) {
    const auto view = [](Place place, bool committed) {
        LeaderView leader{
            .node = 1, .term = 1, .settled = committed, .places = {{1, Place::voter}}};
        if (place != Place::nobody) {
            leader.places[2] = place;
        }
        return leader;
    };
    RoleCheck roles;
    roles.see(view(from, true));
    if (requested) {
        roles.requested({{{2, *requested}}});
    }
    roles.see(view(to, settled));
    return roles.check().value_or(checker::Check{.verdict = checker::Verdict::unknown}).verdict;
}

TEST(RoleCheck, AcceptsRequestedChangesAndTheirIntermediateSteps) {
    using enum Place;
    EXPECT_EQ(after_change(learner, voter, voter), checker::Verdict::valid);
    EXPECT_EQ(after_change(nobody, learner, voter), checker::Verdict::valid);
    EXPECT_EQ(after_change(voter, learner, nobody), checker::Verdict::valid);
    EXPECT_EQ(after_change(voter, nobody, learner), checker::Verdict::valid);
    EXPECT_EQ(after_change(learner, voter, nobody), checker::Verdict::valid);
}

TEST(RoleCheck, ReportsChangesBeyondTheRequests) {
    using enum Place;
    EXPECT_EQ(after_change(learner, voter, learner), checker::Verdict::invalid);
    EXPECT_EQ(after_change(nobody, voter, nobody), checker::Verdict::invalid);
    EXPECT_EQ(after_change(nobody, voter, learner), checker::Verdict::invalid);
    EXPECT_EQ(after_change(voter, nobody, voter), checker::Verdict::invalid);
    EXPECT_EQ(after_change(voter, learner, std::nullopt), checker::Verdict::invalid);
}

/// Follows the roles of server 2.
struct RoleStory {
    RoleStory& sees(Place place, std::uint64_t term = 1) {
        LeaderView leader{.node = 1, .term = term, .settled = true, .places = {{1, Place::voter}}};
        if (place != Place::nobody) {
            leader.places[2] = place;
        }
        roles.see(leader);
        return *this;
    }

    RoleStory& asks(Place place) {
        roles.requested({{{2, place}}});
        return *this;
    }

    [[nodiscard]] bool holds() const {
        return roles.check().value_or(checker::Check{}).verdict == checker::Verdict::valid;
    }

    RoleCheck roles;
};

TEST(RoleCheck, TheDetourOfARemovalEndsWithTheRemoval) {
    using enum Place;
    RoleStory story;
    story.sees(learner).asks(nobody).sees(voter).sees(nobody).asks(learner).sees(learner);
    EXPECT_TRUE(story.holds());
    EXPECT_FALSE(story.sees(voter).holds());
}

TEST(RoleCheck, OnlyANewLeaderMayShowAnEarlierRole) {
    using enum Place;
    EXPECT_TRUE(RoleStory().sees(nobody).asks(voter).sees(voter).sees(nobody, 2).holds());
    EXPECT_FALSE(RoleStory().sees(nobody).asks(voter).sees(voter).sees(nobody, 1).holds());
    EXPECT_FALSE(RoleStory().sees(voter).sees(nobody, 2).holds());
}

TEST(RoleCheck, JudgesNoUncommittedConfiguration) {
    EXPECT_EQ(after_change(Place::learner, Place::voter, std::nullopt, false),
              checker::Verdict::unknown);
}

}  // namespace
}  // namespace squall::harness
