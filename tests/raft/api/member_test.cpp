// Member beside its happy path: discovery during elections, failed starts, removals, and requests
// before the start.
#include "raft/api/member.hpp"

#include <atomic>
#include <fstream>
#include <vector>

#include <gmock/gmock.h>

#include "raft/api/log_store.hpp"
#include "tests/raft/api/member_setup.hpp"

namespace squall::raft::api::member_test {
namespace {

using replica::ReplyStatus;
using std::chrono::milliseconds;
using testing::HasSubstr;
using testing::ThrowsMessage;

LeaderInfo at(const Member& member) {
    return {no_node, member.address()};
}

std::optional<std::string> sent(const Member& member, const std::string& command) {
    return awaited(member.mailbox().send(command)).value;
}

std::size_t size_seen_by(const Member& member) {
    return member.mailbox().status().members.size();
}

/// Two members with directories, which hold "a".
class TwoMembers : public testing::Test {
  protected:
    TwoMembers() {
        one.lead(1);
        two.join(2, at(one));
        EXPECT_EQ(sent(two, "a"), "a");
    }

    Scratch scratch;
    Member one{durable_parts(scratch, 1)};
    Member two{durable_parts(scratch, 2)};
    Member three{parts()};
};

TEST_F(TwoMembers, ANewProcessJoinsDuringAnElection) {
    one.resume(1);
    two.resume(2);

    const auto leader = find_leader_info({one.address(), two.address()}, long_enough);

    ASSERT_TRUE(leader);
    EXPECT_NE(leader->id, no_node);
    three.join(3, *leader);
    EXPECT_EQ(sent(three, "b"), "ab");
}

TEST_F(TwoMembers, AClusterWithoutALeaderIsNotMistakenForNone) {
    const std::vector peers{one.address(), two.address()};
    one.stop();

    const auto leaderless = find_leader_info(peers, std::chrono::seconds(1));

    ASSERT_TRUE(leaderless);
    EXPECT_EQ(leaderless->id, no_node);
    one.resume(1);
    three.join(3, *leaderless);
    EXPECT_EQ(sent(three, "b"), "ab");
    one.stop();
    two.stop();
    EXPECT_FALSE(find_leader_info(peers, milliseconds(100)));
}

TEST_F(TwoMembers, ALeaderThatLostItsDataRejoinsAtOnce) {
    three.join(3, at(one));
    one.stop();
    std::filesystem::remove_all(scratch.of(1));

    const auto leader = find_leader_info({two.address(), three.address()}, long_enough);

    ASSERT_TRUE(leader);
    EXPECT_NE(leader->id, 1U);
    one.join(1, *leader);
    EXPECT_EQ(sent(one, "b"), "ab");
}

TEST_F(TwoMembers, JoinTurnsFromARemovedMemberToTheOthers) {
    ASSERT_EQ(two.mailbox().leave(long_enough).status, ReplyStatus::ok);

    three.join(3, at(two));

    EXPECT_EQ(sent(three, "b"), "ab");
}

TEST_F(TwoMembers, AMemberThatLeftRefusesRequestsAndJoinsAgain) {
    ASSERT_EQ(two.mailbox().leave(long_enough).status, ReplyStatus::ok);

    EXPECT_FALSE(two.can_resume());
    EXPECT_EQ(awaited(two.mailbox().send("x")).status, ReplyStatus::not_leader);
    EXPECT_EQ(awaited(two.mailbox().query("")).status, ReplyStatus::not_leader);
    EXPECT_EQ(two.mailbox().leave(long_enough).status, ReplyStatus::ok);
    EXPECT_THAT([&] { two.lead(2); }, ThrowsMessage<std::runtime_error>(HasSubstr("former")));
    std::ofstream(scratch.of(2) + "/notes") << "not the library's";
    two.join(2, at(one));

    EXPECT_TRUE(two.can_resume());
    EXPECT_EQ(sent(two, "b"), "ab");
    EXPECT_TRUE(std::filesystem::exists(scratch.of(2) + "/notes"));
}

TEST_F(TwoMembers, LeaveRightAfterResumeLeaves) {
    two.resume(2);

    EXPECT_EQ(two.mailbox().leave(long_enough).status, ReplyStatus::ok);

    EXPECT_EQ(sent(one, "b"), "ab");
    EXPECT_EQ(size_seen_by(one), 1U);
}

TEST_F(TwoMembers, RemovesAMemberThatIsDown) {
    three.join(3, at(one));
    const Mailbox stopped = three.mailbox();
    three.stop();

    EXPECT_EQ(stopped.remove(1).status, ReplyStatus::overloaded);
    EXPECT_EQ(two.mailbox().remove(3, long_enough).status, ReplyStatus::ok);

    EXPECT_EQ(size_seen_by(two), 2U);
    EXPECT_EQ(two.mailbox().remove(3, long_enough).status, ReplyStatus::ok);
    EXPECT_THROW(static_cast<void>(two.mailbox().remove(no_node)), std::invalid_argument);
}

TEST_F(TwoMembers, ARemovalWithoutAMajorityTimesOut) {
    two.stop();

    EXPECT_EQ(one.mailbox().remove(2, milliseconds(100)).status, ReplyStatus::unknown);
}

TEST_F(TwoMembers, AnOldMailboxDoesNotHoldTheDirectory) {
    const Mailbox old = one.mailbox();

    one.resume(1);

    EXPECT_EQ(awaited(old.send("x")).status, ReplyStatus::overloaded);
    EXPECT_EQ(sent(one, "b"), "ab");
}

TEST_F(TwoMembers, ARejectedStartLeavesTheMemberRunning) {
    EXPECT_THROW(one.lead(1), std::runtime_error);
    EXPECT_THROW(one.join(1, at(two)), std::runtime_error);
    EXPECT_THROW(one.resume(2), std::runtime_error);
    EXPECT_THROW(one.resume(no_node), std::invalid_argument);

    EXPECT_EQ(sent(one, "b"), "ab");
}

TEST(Member, RefusesToDiscardTheOnlyCopyInMemory) {
    Member one(parts());
    EXPECT_THROW(static_cast<void>(one.address()), std::logic_error);
    one.lead(1);
    EXPECT_EQ(sent(one, "a"), "a");

    EXPECT_THROW(one.lead(1), std::logic_error);
    EXPECT_THROW(one.join(1, at(one)), std::logic_error);

    EXPECT_EQ(sent(one, "b"), "ab");
    one.stop();
    one.lead(1);
    EXPECT_EQ(sent(one, "c"), "c");
}

TEST(Member, StartsAfterItsPortWasTaken) {
    const Scratch scratch;
    const MemberParts durable = durable_parts(scratch, 1);
    std::filesystem::create_directories(scratch.of(1) + "/lost+found");
    Member one(durable);
    {
        const TcpTransport other(9, durable.listen);
        EXPECT_THROW(one.lead(1), std::runtime_error);
    }

    EXPECT_FALSE(one.can_resume());
    one.lead(1);
    EXPECT_EQ(sent(one, "a"), "a");
}

TEST(Member, StartsOverAnEmptyLogOfTheReleasedVersion) {
    const Scratch scratch;
    { const DiskLogStore left_behind(scratch.of(1), 1); }
    Member one(durable_parts(scratch, 1));

    EXPECT_THROW(one.resume(1), std::runtime_error);

    EXPECT_FALSE(one.can_resume());
    one.lead(1);
    EXPECT_EQ(sent(one, "a"), "a");
}

TEST(Member, ACrashDuringTheStartLeavesNoMember) {
    const Scratch scratch;
    MemberParts crashing = durable_parts(scratch, 1);
    crashing.make_state_machine = [&]() -> std::unique_ptr<Text> {
        std::filesystem::copy(scratch.of(1), scratch.of(2));  // As a crash would leave it.
        throw std::runtime_error("crash");
    };
    EXPECT_THROW(Member(crashing).lead(1), std::runtime_error);
    Member again(durable_parts(scratch, 2));

    EXPECT_FALSE(again.can_resume());
    again.lead(2);

    EXPECT_TRUE(again.can_resume());
}

TEST(Member, ASilentPeerIsNotMistakenForNone) {
    const TcpTransport recovering(1, "127.0.0.1:0");  // It listens, but has not started.

    EXPECT_TRUE(find_leader_info({recovering.address()}, std::chrono::seconds(1)));
}

TEST(Member, JoinsByNameAndAdvertisesItsAddress) {
    MemberParts named = parts();
    named.network.advertise = "localhost:0";
    Member one(named);
    Member two(named);
    one.lead(1);

    const auto leader = find_leader_info({one.address()}, long_enough);

    ASSERT_TRUE(leader);
    EXPECT_THAT(leader->address, testing::StartsWith("localhost:"));
    two.join(2, *leader);
    EXPECT_EQ(sent(two, "a"), "a");
    EXPECT_EQ(two.mailbox().status().members.at(1).address, two.address());
}

/// Restores as the test says.
class Restoring final : public replica::StateMachine {
  public:
    explicit Restoring(std::function<bool()> restores) : restores_(std::move(restores)) {}

    std::optional<replica::Outcome> apply(std::string_view) override { return replica::Outcome{}; }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override { return ""; }

    [[nodiscard]] std::string snapshot() const override { return ""; }

    [[nodiscard]] bool restore(std::string_view) override { return restores_(); }

  private:
    std::function<bool()> restores_;
};

/// A founder from which joiners get a snapshot.
class CompactedLog : public testing::Test {
  protected:
    CompactedLog() {
        one.lead(1);
        EXPECT_TRUE(eventually([&] { return sent(one, "a") && snapshots_ >= 2; }));
    }

    MemberParts joiner(const std::function<bool()>& restores) {
        MemberParts joining = durable_parts(scratch_, 2);
        joining.make_state_machine = [restores] { return std::make_unique<Restoring>(restores); };
        return joining;
    }

  private:
    MemberParts compacting() {
        MemberParts founder = parts();
        founder.config.snapshot_interval = 5;
        founder.config.core.compaction_margin = 0;
        founder.logger = [this](LogLevel, std::string_view line) {
            snapshots_ += line.find("snapshot") != std::string_view::npos ? 1 : 0;
        };
        return founder;
    }

    Scratch scratch_;
    std::atomic<int> snapshots_ = 0;

  protected:
    Member one{compacting()};
};

TEST_F(CompactedLog, AJoinerThatGivesUpWithdraws) {
    Member two(joiner([] { return false; }));
    Member three(parts());

    EXPECT_THAT([&] { two.join(2, at(one)); },
                ThrowsMessage<std::runtime_error>(HasSubstr("withdrawn")));

    EXPECT_EQ(size_seen_by(one), 1U);
    EXPECT_FALSE(two.can_resume());
    three.join(3, at(one));
    EXPECT_EQ(size_seen_by(three), 2U);
}

TEST_F(CompactedLog, JoinOutlastsItsTimeoutWhileASnapshotIsInstalled) {
    std::atomic<bool> restored = false;
    MemberParts slow = joiner([&] {
        if (!restored.exchange(true)) {
            std::this_thread::sleep_for(std::chrono::seconds(3));
        }
        return true;
    });
    slow.patience = std::chrono::seconds(2);
    Member two(slow);

    two.join(2, at(one));

    EXPECT_TRUE(restored);
}

TEST(Member, TheClusterSurvivesJoinersThatGiveUpAtAnyMoment) {
    Member one(parts());
    one.lead(1);
    std::string all;
    for (milliseconds patience{1}; patience < milliseconds(100); patience *= 2) {
        MemberParts hasty = parts();
        hasty.patience = patience;
        Member two(hasty);
        try {
            two.join(2, at(one));
            ASSERT_EQ(two.mailbox().leave(long_enough).status, ReplyStatus::ok);
        } catch (const std::runtime_error& error) {
            EXPECT_THAT(error.what(), testing::Not(HasSubstr("may still be a member")));
        }
        two.stop();
        ASSERT_EQ(sent(one, "a"), all += "a");
    }
}

TEST(Member, StopCancelsAStartAndASecondStartIsRefused) {
    MemberParts patient = parts();
    patient.patience = milliseconds::max();
    Member one(patient);
    one.stop();
    auto joined = std::async(std::launch::async, [&] { one.join(1, {2, free_address(2)}); });
    // Requests are refused until the start has begun.
    EXPECT_TRUE(eventually([&] {
        one.mailbox().send("a", {});
        return one.mailbox().status().waiting == 1;
    }));

    EXPECT_THROW(one.lead(1), std::logic_error);
    one.stop();

    EXPECT_THAT([&] { joined.get(); }, ThrowsMessage<std::runtime_error>(HasSubstr("stopped")));
}

TEST(Member, ACallbackCannotRestartItsMember) {
    const Scratch scratch;
    Member one(durable_parts(scratch, 1));
    one.lead(1);

    one.mailbox().send("a", [&](const replica::Reply&) { one.resume(1); });

    EXPECT_TRUE(eventually([&] { return !one.mailbox().status().failure.empty(); }));
    EXPECT_THAT(one.mailbox().status().failure, HasSubstr("use another thread"));
}

TEST(EarlyMailbox, RequestsWaitForTheStartInOrderAndWithinTheRoom) {
    MemberParts small = parts();
    small.room = 1000;
    Member one(small);
    const Mailbox early = one.mailbox();
    auto first = early.send("a");
    auto second = one.mailbox().send("b");
    EXPECT_EQ(awaited(early.send(std::string(1000, 'x'))).status, ReplyStatus::overloaded);
    EXPECT_EQ(early.status().waiting, 2U);
    EXPECT_EQ(early.leave().status, ReplyStatus::overloaded);

    one.lead(1);

    EXPECT_EQ(awaited(early.send("c")).value, "abc");
    EXPECT_EQ(awaited(std::move(first)).value, "a");
    EXPECT_EQ(awaited(std::move(second)).value, "ab");
}

TEST(EarlyMailbox, RequestsFailWithTheStartAndTheNextStartServes) {
    Member one(parts());
    const Mailbox early = one.mailbox();
    early.send("x", [](const replica::Reply&) { throw std::runtime_error("ignored"); });
    auto waiting = early.send("x");

    EXPECT_THROW(one.resume(1), std::runtime_error);

    const replica::Reply reply = awaited(std::move(waiting));
    EXPECT_EQ(reply.status, ReplyStatus::overloaded);
    EXPECT_THAT(reply.message, HasSubstr("no member to resume"));
    one.lead(1);
    EXPECT_EQ(awaited(early.send("a")).value, "a");
}

TEST(EarlyMailbox, RequestsFailWhenTheMemberIsDestroyed) {
    auto waiting = Member(parts()).mailbox().query("");

    EXPECT_EQ(awaited(std::move(waiting)).status, ReplyStatus::overloaded);
}

TEST(EarlyMailbox, RequestsTimeOutAndTheirCallbackMayDestroyTheMember) {
    MemberParts hasty = parts();
    hasty.request_timeout = milliseconds(10);
    auto one = std::make_unique<Member>(hasty);
    const Mailbox early = one->mailbox();

    const replica::Reply reply = awaited(future_of([&](const Done& done) {
        early.send("x", [&one, done](const replica::Reply& expired) {
            one = nullptr;
            done(expired);
        });
    }));

    EXPECT_EQ(reply.status, ReplyStatus::overloaded);
    EXPECT_THAT(reply.message, HasSubstr("did not start in time"));
}

}  // namespace
}  // namespace squall::raft::api::member_test
