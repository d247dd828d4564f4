// Reused ids, joiners that never arrive, and the choice of peers.
#include <gtest/gtest.h>

#include "raft/peer_directory.hpp"
#include "raft/quorum_recovery.hpp"
#include "tests/raft/core/host.hpp"

namespace squall::raft::test {
namespace {

constexpr DiskId old_disk = 11;
constexpr DiskId new_disk = 12;

Entry configuration_entry(LogId id, Membership members, std::map<NodeId, DiskId> disks = {}) {
    members.level = newest_level;
    members.disks = std::move(disks);
    return {id.term, id.index, EntryKind::configuration, encode(members)};
}

CoreConfig joiner_config(DiskId disk) {
    CoreConfig config = config_of(1, {});
    config.replaced = true;
    config.disk = disk;
    return config;
}

bool campaigns(Host& host) {
    const Outputs outputs = host.advance(ms(10'000));
    return !outputs.sent<VoteRequest>().empty() || host.core.status().role == Role::leader;
}

TEST(ReusedId, DoesNotCampaignInAConfigurationOfItsPredecessor) {
    // Without disk ids, with a configuration that records none, and with one that records the old.
    for (const auto& [own, recorded] : std::vector<std::pair<DiskId, std::map<NodeId, DiskId>>>{
             {0, {}}, {new_disk, {}}, {new_disk, {{1, old_disk}}}}) {
        Host host(joiner_config(own));
        host.step(2, AppendRequest{3, {}, {configuration_entry({1, 1}, {1}, recorded)}, 50});
        EXPECT_FALSE(campaigns(host));

        CoreConfig as_founder = config_of(1, {1});
        as_founder.disk = own;
        Host restarted(as_founder, host.disk.recovered());
        EXPECT_FALSE(campaigns(restarted));
    }
}

TEST(ReusedId, CampaignsOnceItHasCaughtUpAndAfterEveryRestart) {
    Host host(joiner_config(0));
    host.step(
        2,
        AppendRequest{
            3, {}, {configuration_entry({1, 1}, {1}), configuration_entry({3, 2}, {1, 2})}, 2});
    Host restarted(joiner_config(0), host.disk.recovered());

    EXPECT_TRUE(campaigns(host));
    EXPECT_TRUE(campaigns(restarted));
}

TEST(ReusedId, StaysANewcomerIfACrashLosesTheEntriesThatEndedThat) {
    Host host(joiner_config(0));
    host.step(2, AppendRequest{3, {}, {configuration_entry({1, 1}, {1})}, 2});
    host.core.step(host.now,
                   {2, 1, AppendRequest{3, {1, 1}, {configuration_entry({3, 2}, {1, 2})}, 2}});
    static_cast<void>(host.take());

    for (std::size_t parts = 0; parts < 6; ++parts) {
        DiskModel torn = host.disk;
        torn.write(host.writes.front(), parts);
        Host restarted(joiner_config(0), torn.recovered());
        restarted.advance(ms(10'000));
        EXPECT_NE(restarted.core.status().role, Role::leader) << parts;
    }
}

TEST(ReusedId, VotesOnlyForACandidateThatKnowsItsDisk) {
    Host host(joiner_config(new_disk));
    EXPECT_TRUE(host.step(3, VoteRequest{1, {}, false}).messages.empty());

    host.core.step(host.now, {3, 1, VoteRequest{1, {}, false}, new_disk});
    EXPECT_TRUE(host.settle().sent<VoteReply>().at(0).granted);
}

TEST(ReusedId, LeadsAFollowerThatStillKnowsItsFormerDisk) {
    CoreConfig config = config_of();
    config.disk = new_disk;
    Host host(config);
    host.lead();

    host.core.step(host.now, {2, 1, AppendReply{1, true, 0, 1, {}}, old_disk});

    EXPECT_EQ(host.core.status().commit, 1U);
}

TEST(WipedFounder, StopsServingWhenAPeerKnowsItByAnotherDisk) {
    CoreConfig config = config_of(1, {1});
    config.disk = new_disk;
    Host host(config);
    ASSERT_TRUE(campaigns(host));

    host.core.step(host.now, {2, 1, Heartbeat{1, 0, 0}, old_disk});

    EXPECT_EQ(host.core.status().role, Role::follower);
    EXPECT_FALSE(campaigns(host));
}

TEST(OnlyServer, IgnoresEarlierLeadersAndCandidatesThatKnowItsFormerDisk) {
    CoreConfig config = config_of(1, {1});
    config.disk = new_disk;
    Host host(config, recovered_of({1, 2}, {2, 2}));
    ASSERT_TRUE(campaigns(host));

    host.core.step(host.now, {2, 1, Heartbeat{2, 0, 0}, old_disk});
    host.core.step(host.now, {3, 1, VoteRequest{9, {}, true}, old_disk});

    EXPECT_EQ(host.core.status().role, Role::leader);
}

TEST(RestoredBackup, IsCountedWhenTheLeaderReliesOnMissingEntries) {
    Host host(config_of(), recovered_of({1, 1}, {1, 2}));
    host.step(2, Heartbeat{1, 2, 0});
    EXPECT_EQ(host.core.status().refusals.lost_entries, 0U);

    host.step(2, Heartbeat{1, 3, 0});
    EXPECT_EQ(host.core.status().refusals.lost_entries, 1U);
}

/// Node 1 leads {1, 2, 3} and has committed the entry that adds node 4.
Host leader_with_joiner() {
    CoreConfig config = config_of();
    config.begins_at = newest_level;
    config.disk = 1;
    Host host(config);
    host.lead();
    host.acknowledge();
    host.acknowledge();  // The entry that records the leader's disk.
    LogId entry;
    EXPECT_FALSE(host.core.change_members(host.now, {{4}}, &entry));
    host.acknowledge();
    return host;
}

TEST(FormerServer, CannotSetTheMatchOrTheDiskOfItsSuccessor) {
    Host host = leader_with_joiner();
    host.step(4, AppendReply{1, true, 0, 1, {}});
    host.step(4, HeartbeatReply{1, 0, newest_level, old_disk});
    EXPECT_FALSE(host.core.members().disks.contains(4));

    const auto probes = host.step(4, AppendReply{1, false, 1, 0, {0, 1}}).sent<AppendRequest>(4);
    ASSERT_FALSE(probes.empty());
    EXPECT_EQ(probes.front().previous.index, 0U);
}

TEST(AbsentJoiner, DelaysNoLaterRemoval) {
    Host host = leader_with_joiner();
    LogId entry;
    ASSERT_FALSE(host.core.change_members(host.now, {{3, MemberChange::To::nobody}}, &entry));
    host.acknowledge();
    host.acknowledge();

    EXPECT_EQ(host.core.members().voters, (std::vector<NodeId>{1, 2}));
    EXPECT_EQ(host.core.members().joining, std::vector<NodeId>{4});
    EXPECT_TRUE(host.core.status().members_committed);
    EXPECT_FALSE(host.core.members_settled());
}

TEST(StalledJoiner, DelaysAnotherOneOnlyForAWhile) {
    Host host = leader_with_joiner();
    LogId entry;
    ASSERT_FALSE(host.core.change_members(host.now, {{5}}, &entry));
    for (int beat = 0; beat < 130; ++beat) {
        EXPECT_TRUE(beat > 100 || host.core.members().joining.size() == 2) << beat;
        const auto round = host.advance(ms(50)).sent<Heartbeat>(4).at(0).round;
        for (const NodeId node : {2U, 4U, 5U}) {
            host.step(node, HeartbeatReply{1, round, newest_level, node});
        }
        host.acknowledge(2);
        host.acknowledge(5);
    }
    EXPECT_EQ(host.core.members().joining, std::vector<NodeId>{4});
}

TEST(AbsentJoiner, StillDelaysTheRemovalOfTheVoterThatItReplaces) {
    Membership now{1, 2, 3};
    now.joining = {4, 5};
    now.leaving = {2, 3};
    const auto only = [](NodeId wanted) {
        return [wanted](NodeId node) { return node == wanted; };
    };

    EXPECT_FALSE(next_step(now, only(5)));
    EXPECT_FALSE(independent_step(now, {{4}, {3, MemberChange::To::nobody}}));
    const std::optional<Membership> next = next_step(now, only(5), only(4));
    ASSERT_TRUE(next);
    EXPECT_EQ(next->voters, (std::vector<NodeId>{1, 2, 3, 5}));
    EXPECT_EQ(next->joining, std::vector<NodeId>{4});
    EXPECT_EQ(next->leaving, now.leaving);
}

TEST(NewLeader, DoesNotCallItsMembersSettledBeforeItsFirstCommit) {
    Host host(config_of());
    host.lead();
    EXPECT_FALSE(host.core.members_settled());

    host.acknowledge();
    EXPECT_TRUE(host.core.members_settled());
}

TEST(PeerDirectory, PrefersTheAddressInTheLogUnlessItIsAWildcard) {
    PeerDirectory directory(1);
    directory.learn(2, "10.0.0.2:7000");
    directory.learn(3, "10.0.0.3:7000");
    Membership members{1, 2, 3, 4};
    members.addresses = {{1, "10.0.0.1:7000"}, {2, "10.0.9.2:7000"}, {3, "0.0.0.0:7000"}};

    directory.follow(members);
    directory.learn(2, "10.0.0.2:7000");

    EXPECT_EQ(directory.addresses(),
              (std::map<NodeId, std::string>{{2, "10.0.9.2:7000"}, {3, "10.0.0.3:7000"}}));
    EXPECT_EQ(directory.routes(2), (std::vector<std::string>{"10.0.9.2:7000", "10.0.0.2:7000"}));
    EXPECT_TRUE(directory.lacks_addresses());
    directory.learn(4, "10.0.0.4:7000");
    EXPECT_FALSE(directory.lacks_addresses());
}

TEST(PeerDirectory, ForgetsTheAddressOfAnOverwrittenEntry) {
    PeerDirectory directory(1);
    directory.learn(2, "10.0.0.2:7000");
    Membership moved{1, 2};
    moved.addresses = {{2, "10.0.9.2:7000"}};
    directory.follow(moved);

    directory.follow({1, 2});

    EXPECT_EQ(directory.routes(2), std::vector<std::string>{"10.0.0.2:7000"});
}

TEST(PeerDirectory, AcceptsUnknownNodesAndDialsFormerMembersOnlyWhileTheyAreConnected) {
    PeerDirectory directory(1);
    directory.follow({1, 2});

    EXPECT_TRUE(directory.accepts(7));
    EXPECT_TRUE(directory.dials(2, false));
    EXPECT_FALSE(directory.dials(3, false));
    EXPECT_TRUE(directory.dials(3, true));
}

constexpr ClusterId our_cluster = 0x10000;
constexpr ClusterId their_cluster = 0x20000;

/// Each node's disk is its id, except that of node 3.
Recovered identified_log() {
    Membership members{1, 2, 3};
    members.level = identity_level;
    members.cluster = our_cluster;
    members.disks = {{1, 1}, {2, 2}, {3, new_disk}};
    return {{1, 1}, {}, {{1, 1, EntryKind::configuration, encode(members)}}};
}

CoreConfig identified_config(DiskId disk = 1) {
    CoreConfig config = config_of();
    config.disk = disk;
    config.raises_level = true;
    return config;
}

Outputs deliver(Host& host, const Envelope& envelope) {
    host.core.step(host.now, decode(encode(envelope), envelope.from, envelope.to).value());
    return host.settle();
}

TEST(Identity, IsCheckedForEveryKindOfMessage) {
    const Host host(identified_config(), identified_log());
    const std::vector<std::pair<Message, bool>> counts_for_a_quorum{{VoteRequest{}, true},
                                                                    {VoteReply{}, true},
                                                                    {AppendRequest{}, false},
                                                                    {AppendReply{}, true},
                                                                    {Heartbeat{}, false},
                                                                    {HeartbeatReply{}, true},
                                                                    {SnapshotChunk{}, false},
                                                                    {SnapshotReply{}, true},
                                                                    {TimeoutNow{}, false},
                                                                    {ReadRequest{}, true},
                                                                    {ReadReply{}, false},
                                                                    {Forward{}, true},
                                                                    {ForwardReply{}, false}};
    ASSERT_EQ(counts_for_a_quorum.size(), std::variant_size_v<Message>);
    for (const auto& [message, counts] : counts_for_a_quorum) {
        SCOPED_TRACE(name_of(message));
        EXPECT_EQ(host.core.check_identity({3, 1, message, 1, new_disk, our_cluster}),
                  Mismatch::none);
        EXPECT_EQ(host.core.check_identity({3, 1, message, 9, new_disk, our_cluster}),
                  Mismatch::receiver);
        EXPECT_EQ(host.core.check_identity({3, 1, message, 0, 9, their_cluster}),
                  Mismatch::cluster);
        EXPECT_EQ(host.core.check_identity({3, 1, message, 1, old_disk, our_cluster}),
                  counts ? Mismatch::sender : Mismatch::none);
    }
}

TEST(Identity, AVoteForAMissedSuccessorNamesItsDisk) {
    Host host(identified_config(), identified_log());
    const Outputs outputs = deliver(host, {3, 1, VoteRequest{2, {1, 9}}, 1, 77, our_cluster});
    EXPECT_TRUE(outputs.sent<VoteReply>().at(0).granted);
    EXPECT_EQ(outputs.messages.at(0).disk, 77U);
}

TEST(Identity, AMessageWithoutOneIsForeignOnlyIfTheNetworkWouldCarryIt) {
    CoreConfig config = identified_config();
    EXPECT_EQ(Host(config, identified_log()).core.check_identity({2, 1, Heartbeat{}}),
              Mismatch::none);
    config.whole_envelopes = true;
    EXPECT_EQ(Host(config, identified_log()).core.check_identity({2, 1, Heartbeat{}}),
              Mismatch::cluster);
}

TEST(Identity, ALogWithoutOneIsForeignUnlessTheClusterKnowsItsDisk) {
    const Host host(identified_config(), recovered_of({1, 1}, {1, 1}));
    EXPECT_EQ(host.core.check_identity({2, 1, Heartbeat{}, 0, 2, our_cluster}), Mismatch::cluster);
    EXPECT_EQ(host.core.check_identity({2, 1, Heartbeat{}, 1, 2, our_cluster}), Mismatch::none);
}

TEST(Identity, APartialLogWithoutOneIsTrustedOnlyUntilARestart) {
    Host host(identified_config());
    deliver(host, {2, 1, AppendRequest{3, {}, entries_of(1, {1}), 50}, 0, 2, our_cluster});
    EXPECT_EQ(host.core.check_identity({2, 1, Heartbeat{}, 0, 2, our_cluster}), Mismatch::none);
    const Host restarted(identified_config(), host.disk.recovered());
    EXPECT_EQ(restarted.core.check_identity({2, 1, Heartbeat{}, 0, 9, their_cluster}),
              Mismatch::cluster);
}

TEST(Identity, AHeartbeatOfAnotherClusterDisplacesNoMemberThatKnowsItsPeers) {
    for (const DiskId sender : {DiskId{2}, DiskId{77}}) {
        const Entry entry = configuration_entry({1, 1}, {1, 2, 3}, {{1, 1}, {2, 2}});
        Host host(identified_config(), {{1, 1}, {}, {entry}});

        deliver(host, {2, 1, Heartbeat{5, 0, 0}, 78, sender, their_cluster});

        EXPECT_EQ(host.core.status().displaced, sender == 2);
    }
}

TEST(Identity, AwaitsTheUpgradeOfEveryMember) {
    Host host(identified_config());
    host.lead();
    host.acknowledge();
    host.step(2, HeartbeatReply{1, 0, identity_level, 2});
    host.step(3, HeartbeatReply{1, 0, newest_level, 3});
    host.acknowledge();
    EXPECT_EQ(host.core.members().level, newest_level);

    host.step(3, HeartbeatReply{1, 0, identity_level, 3});
    EXPECT_EQ(host.core.members().level, identity_level);
    EXPECT_NE(host.core.members().cluster, 0U);
}

TEST(Identity, TheAcknowledgementOfOneMachineDoesNotPromoteAnother) {
    Host host = leader_with_joiner();
    const AppendReply complete{1, true, 0, host.core.status().last, {}};
    const HeartbeatReply alive{
        1, host.core.progress().back().admitted_round, identity_level, new_disk};
    deliver(host, {4, 1, complete, 1, old_disk});
    deliver(host, {4, 1, alive, 1, new_disk});
    EXPECT_FALSE(host.core.members().joint());

    deliver(host, {4, 1, complete, 1, new_disk});
    EXPECT_EQ(host.core.members().disks.at(4), new_disk);
}

TEST(Identity, OnlyTheRemovedServerItselfCampaignsWhileItsRemovalIsUncommitted) {
    Recovered log = identified_log();
    log.entries.push_back(configuration_entry({1, 2}, {2, 3}, {{2, 2}, {3, new_disk}}));
    Host removed(identified_config(), log);
    Host predecessor(identified_config(old_disk), log);
    EXPECT_TRUE(campaigns(removed));
    EXPECT_FALSE(campaigns(predecessor));
}

TEST(Removal, WithoutAReachableQuorumIsRefusedUnlessForced) {
    const auto remove = [](NodeId node, bool force) {
        Host host(identified_config(), identified_log());
        host.lead();
        host.acknowledge(2);  // Node 3 has never responded to this leader.
        LogId entry;
        return host.core.change_members(
            host.now, {{node, MemberChange::To::nobody, {}, {}, force}}, &entry);
    };
    EXPECT_EQ(remove(1, false), MembersError::no_quorum);
    EXPECT_EQ(remove(2, false), MembersError::no_quorum);
    EXPECT_EQ(remove(2, true), std::nullopt);
    EXPECT_EQ(remove(3, false), std::nullopt);
}

TEST(QuorumRecovery, TheSurvivorLeadsAloneAndIsForeignToFormerMembers) {
    DiskModel disk(identified_log());
    disk.write(plan_quorum_recovery(identified_log(), 1, 77).write);
    Host survivor(identified_config(77), disk.recovered());
    survivor.advance(ms(10'000));
    EXPECT_EQ(survivor.core.status().commit, 4U);  // The last entry raises the cluster version.
    EXPECT_EQ(survivor.core.check_identity({2, 1, Heartbeat{}, 1, 2, our_cluster}),
              Mismatch::receiver);

    const Envelope invitation{1, 2, Heartbeat{}, 0, 77, survivor.core.members().cluster};
    CoreConfig other = identified_config(2);
    other.id = 2;
    Recovered log = identified_log();
    EXPECT_EQ(Host(other, log).core.check_identity(invitation), Mismatch::cluster);
    log.hard_state.voted_for = joining_mark;
    EXPECT_EQ(Host(other, log).core.check_identity(invitation), Mismatch::none);
}

}  // namespace
}  // namespace squall::raft::test
