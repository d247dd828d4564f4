// Roles and reads, as the messages show them.
#include <gtest/gtest.h>

#include "talk.hpp"

namespace squall::harness::dialect {
namespace {

TEST(Dialect, OnlyUndeclaredLocalReadsOfALeaderGetAWarning) {
    const auto warns = [](NodeId server, bool round, const std::string& mapping) {
        Talk talk({}, mapping);
        talk.open();
        for (int read = 0; read < 3; ++read) {
            talk.observer.rules().read_began(server, 1);
            if (round) {
                talk.append(Talk::entries + read, Talk::entries);
            }
            talk.observer.rules().read_ended(server, 1, true);
        }
        EXPECT_EQ(talk.result(), "");
        return std::ranges::any_of(talk.record.trace_checks, qualifies_verdict);
    };
    EXPECT_TRUE(warns(1, false, ""));
    EXPECT_FALSE(warns(1, true, ""));
    EXPECT_FALSE(warns(2, false, ""));
    EXPECT_FALSE(warns(1, false, "features = ['leases']"));
}

TEST(Dialect, AReadNeedsAQuorumUnlessItIsForwarded) {
    for (const bool forwarded : {false, true}) {
        Talk talk({}, "features = ['read_index']");
        talk.open().observer.rules().read_began(3, 1);
        talk.say(forwarded ? 3 : 2, 1, "'type':'read','key':1");
        talk.observer.rules().read_ended(3, 1, true);

        EXPECT_EQ(talk.result(), forwarded ? "" : "read-quorum");
    }
}

TEST(Dialect, RolesFollowMessagesUntilARestart) {
    Talk talk;
    talk.open().elect(3, 2, Talk::entries);

    EXPECT_EQ(talk.observer.standing(1).role, "leader");
    EXPECT_EQ(talk.observer.standing(2).term, 2U);
    EXPECT_EQ(talk.observer.standing(3).role, "candidate");
    talk.observer.started(1);
    EXPECT_EQ(talk.observer.standing(1).role, "unknown");
}

}  // namespace
}  // namespace squall::harness::dialect
