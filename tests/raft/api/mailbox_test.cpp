// Members over sockets of the loopback interface, on ports that the system chooses. No test
// depends on how long something takes, only on what comes in the end.
#include "raft/api/mailbox.hpp"

#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string>

#include <gtest/gtest.h>

#include "raft/api/member.hpp"
#include "raft/api/memory_network.hpp"
#include "raft/net/ask.hpp"
#include "tests/raft/api/member_setup.hpp"

namespace squall::raft::api {
namespace {

using replica::ReplyStatus;

using member_test::parts;
using member_test::Text;

/// Knows who leads, or soon does.
LeaderInfo leader_of(const Member& member) {
    while (true) {
        if (const auto leader = find_leader_info({member.address()})) {
            return *leader;
        }
    }
}

TEST(Mailbox, MembersJoinAndShareOneState) {
    Member first(parts());
    Member second(parts());
    Member third(parts());

    first.lead(1);
    EXPECT_EQ(find_leader_info({first.address()})->id, 1U);
    second.join(2, leader_of(first));
    third.join(3, leader_of(second));

    EXPECT_EQ(first.mailbox().send("a").get().value, "a");
    EXPECT_EQ(third.mailbox().send("b").get().value, "ab");
    EXPECT_EQ(second.mailbox().query("").get().value, "ab");
    const MailboxStatus status = third.mailbox().status();
    EXPECT_EQ(status.id, 3U);
    ASSERT_EQ(status.members.size(), 3U);
    EXPECT_EQ(status.members[0].address, first.address());
    EXPECT_EQ(status.waiting, 0U);
}

TEST(Mailbox, WhoJoinsLateGetsTheStateInPortions) {
    MemberParts forgetful = parts();
    forgetful.config.snapshot_interval = 5;
    forgetful.config.core.compaction_margin = 0;
    Member first(forgetful);
    Member second(forgetful);
    first.lead(1);
    const std::string part(limits::snapshot_portion_bytes / 2, 'x');
    std::string all;
    for (int i = 0; i < 8; ++i) {
        EXPECT_EQ(first.mailbox().send(part).get().status, ReplyStatus::ok);
        all += part;
    }

    second.join(2, leader_of(first));

    EXPECT_TRUE(second.mailbox().query("").get().value == all);
}

TEST(Mailbox, AMemberLeavesAndJoinsAgain) {
    Member first(parts());
    Member second(parts());
    first.lead(1);
    second.join(2, leader_of(first));

    // Whoever leads can leave, too.
    EXPECT_EQ(first.mailbox().leave().status, ReplyStatus::ok);
    EXPECT_EQ(second.mailbox().send("a").get().value, "a");
    first.join(1, leader_of(second));

    EXPECT_EQ(first.mailbox().send("b").get().value, "ab");
    EXPECT_EQ(first.mailbox().status().members.size(), 2U);
}

TEST(Mailbox, AMemberThatLostItsMemoryTakesItsPlaceAgain) {
    Member first(parts());
    Member second(parts());
    Member third(parts());
    first.lead(1);
    second.join(2, leader_of(first));
    third.join(3, leader_of(first));
    EXPECT_EQ(third.mailbox().send("a").get().value, "a");

    // The earlier member stops without leaving.
    third.join(3, leader_of(first));

    EXPECT_EQ(third.mailbox().send("b").get().value, "ab");
    EXPECT_EQ(first.mailbox().status().members.size(), 3U);
}

TEST(Mailbox, AnIdThatIsTakenIsRefused) {
    Member first(parts());
    Member second(parts());
    Member other(parts());
    first.lead(1);
    second.join(2, leader_of(first));

    EXPECT_THROW(other.join(1, leader_of(first)), std::runtime_error);
    EXPECT_THROW(other.join(2, leader_of(first)), std::runtime_error);
    EXPECT_EQ(second.mailbox().send("a").get().value, "a");
}

TEST(Mailbox, IsBusyWhenTooMuchWaits) {
    MemoryNetwork network;
    MemoryLogStore log;
    replica::ReplicaConfig config;
    config.core.id = 1;
    config.core.voters = {1, 2};  // The other one never comes, so every command waits.
    const auto node = std::make_shared<Node>(
        NodeParts{config, log, network.at(1), [] { return std::make_unique<Text>(); }});
    const Mailbox mailbox(node, 1000);

    std::future<replica::Reply> waits = mailbox.send(std::string(900, 'x'));
    std::future<replica::Reply> refused = mailbox.send(std::string(900, 'x'));

    EXPECT_EQ(refused.get().status, ReplyStatus::overloaded);
    EXPECT_EQ(mailbox.status().waiting, 1U);
    node->stop();
    EXPECT_EQ(waits.get().status, ReplyStatus::unknown);
    EXPECT_EQ(mailbox.status().waiting, 0U);
}

TEST(Mailbox, OutlivesItsMember) {
    auto member = std::make_unique<Member>(parts());
    member->lead(1);
    const Mailbox mailbox = member->mailbox();
    EXPECT_EQ(mailbox.leave().status, ReplyStatus::malformed) << "the only voter has to stay";
    EXPECT_EQ(mailbox.send("a").get().value, "a");

    member = nullptr;

    EXPECT_EQ(mailbox.send("b").get().status, ReplyStatus::overloaded);
    EXPECT_EQ(mailbox.query("").get().status, ReplyStatus::overloaded);
    EXPECT_EQ(mailbox.status().waiting, 0U);
}

TEST(Mailbox, NobodyLeadsWhereNobodyListens) {
    Member first(parts());
    first.lead(1);
    const std::string address = first.address();
    EXPECT_FALSE(find_leader_info({address}, std::chrono::seconds(1), 7)) << "another cluster";
    EXPECT_FALSE(find_leader_info({}));
    EXPECT_THROW(static_cast<void>(find_leader_info({"somewhere"})), std::runtime_error);
}

TEST(Mailbox, QuestionsThatAreNoneAreRefused) {
    Member first(parts());
    first.lead(1);

    const net::Answer answer =
        net::ask(*net::parse_address(first.address()), 1, "no question", std::chrono::minutes(1));

    ASSERT_TRUE(answer.payload) << answer.problem;
    const auto reply = decode_admission_reply(*answer.payload);
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->verdict, AdmissionVerdict::refused);
}

TEST(Mailbox, AMemberComesBackWithItsDirectory) {
    MemberParts durable = parts();
    std::string directory = testing::TempDir() + "squall-mailbox-XXXXXX";
    ASSERT_NE(::mkdtemp(directory.data()), nullptr);
    durable.directory = directory;
    {
        Member before(durable);
        before.lead(1);
        EXPECT_EQ(before.mailbox().send("a").get().value, "a");
    }

    {
        Member after(durable);
        EXPECT_THROW(after.lead(1), std::runtime_error);
        after.resume(1);

        EXPECT_EQ(after.mailbox().send("b").get().value, "ab");
    }
    std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace squall::raft::api
