// Each variant accepts its design, and still detects the unsafe behaviour that resembles it.
#include <gtest/gtest.h>

#include "tests/checker/rules_wire.hpp"
#include "tests/checker/support/traced_cluster.hpp"

namespace squall::checker::rules {
namespace {

TraceCommit bare_commit(Index index, Term term) {
    return {.index = index, .term = term, .match = {}, .omits_match = true};
}

/// n1 has committed its own removal from {1, 2, 3}, and has appended entry 3.
void remove_leader(TracedCluster& cluster) {
    cluster.start(1).add(1, leads(1, 1)).add(1, TraceConfiguration{0, {1, 2, 3}, {}, {}});
    cluster.add(1, TraceAppend{1, {1}}).add(1, TraceCommit{1, 1, {{1, 1}, {2, 1}, {3, 1}}});
    cluster.add(1, TraceAppend{2, {1}}).add(1, TraceConfiguration{2, {2, 3}, {}, {}});
    cluster.add(1, TraceCommit{2, 1, {{2, 2}, {3, 2}}}).add(1, TraceAppend{3, {1}});
}

TEST(Variants, ARemovedLeaderMayCommitButNotCountItself) {
    const auto violated = [](bool declared, Index third) {
        TracedCluster cluster(TraceOrder::per_node, false);
        cluster.checker().allow({.removed_leader_commits = declared});
        remove_leader(cluster);
        return cluster.add(1, TraceCommit{3, 1, {{1, 3}, {2, 3}, {3, third}}}).violated();
    };

    EXPECT_EQ(violated(false, 3), "membership");
    EXPECT_EQ(violated(true, 3), "");
    EXPECT_EQ(violated(true, 2), "commit-certificate");
}

TEST(Variants, ALearnerMayWinOnlyWithAQuorumOfVoters) {
    const auto violated = [](bool declared, NodeId second_vote) {
        TracedCluster cluster(TraceOrder::per_node, false);
        cluster.checker().allow({.removed_leader_commits = declared});
        cluster.start(2)
            .add(2, TraceHardState{1, 1})
            .start(3)
            .add(3, TraceHardState{1, second_vote});
        cluster.start(1).add(1, TraceConfiguration{0, {2, 3}, {}, {1}});
        return cluster.add(1, TraceRole{"candidate", 1, 0}).add(1, leads(1, 1)).violated();
    };

    EXPECT_EQ(violated(false, 1), "membership");
    EXPECT_EQ(violated(true, 1), "");
    EXPECT_EQ(violated(true, 3), "election-safety");
}

TEST(Variants, AnIgnoredCaseHidesNoOtherCaseOfItsInvariant) {
    TracedCluster cluster(TraceOrder::per_node, false);
    cluster.checker().ignore(std::vector<std::string>{"leads-without-being-member"});
    remove_leader(cluster);
    cluster.add(1, TraceCommit{3, 1, {{2, 3}, {3, 3}}});
    EXPECT_EQ(cluster.violated(), "");

    cluster.add(1, TraceAppend{4, {1}}).add(1, TraceConfiguration{4, {4, 5}, {}, {}});

    EXPECT_EQ(cluster.check("membership").anomaly, Anomaly::disjoint_configurations);
}

TEST(Variants, OnlyTheFirstCampaignAndRequestedOnesSkipThePreVote) {
    const rules::Setup setup{.features = {.pre_vote = true},
                             .variants = {.pre_vote_exceptions = true}};
    expect_rule(
        "pre-vote",
        [](Wire& w, bool bug) {
            w.ask(3, 2, 2);
            w.rules.called(bug ? 2 : 3);
            w.ask(3, 2, 3);
            w.rules.started(3);
            w.ask(3, 2, 4);
        },
        setup);
    Wire strict({.features = {.pre_vote = true}});
    strict.ask(3, 2, 1);
    EXPECT_EQ(strict.broken(), "pre-vote");
}

TEST(Variants, ATransferAllowsOnlyTheNextTermOfItsTarget) {
    const auto broken = [](bool declared, Term term) {
        Wire w(
            {.features = {.pre_vote = true}, .variants = {.several_leaders_per_term = declared}});
        w.send({.kind = Kind::transfer, .from = 1, .to = 2, .term = 1'000'001});
        w.ask(2, 3, term);
        return w.broken();
    };

    EXPECT_EQ(broken(false, 2'000'002), "pre-vote");
    EXPECT_EQ(broken(true, 2'000'002), "");
    EXPECT_EQ(broken(true, 3'000'002), "pre-vote");
}

TEST(Variants, LeadersOfOneTermStillNeedTheCommittedEntries) {
    for (const bool bug : {false, true}) {
        constexpr Term first = 1'000'001;
        constexpr Term second = 1'000'003;
        Wire w({.variants = {.several_leaders_per_term = true}});
        w.respond(w.ask(1, 2, first));
        w.respond(w.append(1, 2, first, {}, {{first}}));
        w.append(1, 3, first, {}, {{first}}, 1);
        const LogId last = bug ? LogId{} : LogId{first, 1};
        w.respond(w.ask(3, 2, second, last));
        w.append(3, 2, second, last, {{second}});

        EXPECT_EQ(w.broken(), bug ? "vote-up-to-date complete-leader" : "");
    }
}

TEST(Variants, ADeposedLeaderServesOnlyReadsThatItsSuccessorMayHaveCommitted) {
    const auto broken = [](bool declared, Index commit) {
        Wire w({.features = {.read_index = true},
                .reads = true,
                .variants = {.reads_through_log = declared}});
        w.begin();
        w.append(1, 2, 1, {1, 1}, {}, 1);
        w.rules.read_began(1, 9);
        w.append(1, 2, 1, {1, 1}, {{1}}, 1);
        w.respond(w.ask(2, 3, 2, {1, 2}));
        w.respond(w.append(2, 3, 2, {}, {{1, 7}, {1}, {2}}, 1));
        w.append(2, 1, 2, {1, 2}, {{2}}, commit);
        w.rules.read_ended(1, 9, true);
        return w.broken();
    };

    EXPECT_EQ(broken(false, 3), "read-quorum");
    EXPECT_EQ(broken(true, 3), "");
    EXPECT_EQ(broken(true, 1), "read-quorum");
}

TEST(Variants, WithoutALogHeartbeatsShowTwoLeaders) {
    for (const bool bug : {false, true}) {
        Wire w({.members = Members::unknown, .variants = {.no_log = true}});
        w.send({.kind = Kind::heartbeat, .from = 1, .to = 3, .term = 1});
        w.send({.kind = Kind::heartbeat, .from = 2, .to = 3, .term = bug ? 1U : 2U});

        EXPECT_EQ(w.broken(), bug ? "one-leader" : "");
    }
}

TEST(CommitsWithoutMatch, NeedAcknowledgementsEvenIfTheyAreReportedLate) {
    expect_rule("commit-quorum", [](Wire& w, bool bug) {
        w.append(1, 2, 1, {1, 1}, {{1}});
        w.respond(w.ask(1, 3, 2, {1, 2}));
        w.append(1, 3, 2, {1, 2}, {{2}});
        w.trace(1, bare_commit(bug ? 2 : 1, 2));
    });
}

TEST(CommitsWithoutMatch, CountTheLeaderOnlyOnceItsLogIsDurable) {
    expect_rule("commit-quorum",
                [](Wire& w, bool bug) {
                    w.trace(1, TraceDurable{1, bug ? 0U : 1U});
                    w.trace(1, bare_commit(1, 1));
                },
                {.traces_durable = true});
}

TEST(CommitsWithoutMatch, NeedAQuorumOfTheCurrentConfiguration) {
    expect_rule("commit-quorum",
                [](Wire& w, bool bug) {
                    w.trace(1, TraceConfiguration{0, {1, 2, 3}, {}, {}});
                    w.trace(1, TraceConfiguration{1, {1, 2, 3, 4}, {}, {}});
                    w.trace(1, bare_commit(1, 1));
                    w.respond(w.append(1, 2, 1, {1, 1}, {{1}}));
                    w.respond(w.append(1, 4, 1, {}, {{1, 7}, {1}}), !bug);
                    w.trace(1, bare_commit(2, 1));
                },
                {.members = Members::traced});
}

TEST(CommitsWithoutMatch, StillFeedTheOtherInvariants) {
    for (const bool bug : {false, true}) {
        TracedCluster cluster(TraceOrder::real, false);
        cluster.start(1).add(1, leads(1, 1)).add(1, TraceConfiguration{0, {1, 2, 3}, {}, {}});
        cluster.add(1, TraceAppend{1, {1}}).add(1, bare_commit(1, 1));
        cluster.add(1, TraceAppend{2, {1}}).add(1, TraceConfiguration{2, {1, 2}, {}, {}});
        cluster.start(2, {.last_term = bug ? 0U : 1U, .last_index = bug ? 0U : 1U});

        EXPECT_EQ(cluster.add(2, leads(2, 2)).violated(), bug ? "leader-completeness" : "");
    }
}

TEST(MessageRules, AnAcknowledgementMayOutliveEntriesThatALaterLeaderReplaced) {
    expect_rule("acknowledge-after-sync",
                [](Wire& w, bool bug) {
                    const Message waiting = w.append(1, 2, 1, {1, 1}, {{1}, {1}});
                    w.trace(2, TraceHardState{2, 0});
                    if (!bug) {
                        w.append(3, 2, 2, {1, 1}, {{2}});
                    }
                    w.respond(waiting);
                },
                {.members = Members::unknown, .traces_durable = true});
}

TEST(MessageRules, ALongerLogThatWasDurableDoesNotCoverItsReplacement) {
    expect_rule("acknowledge-after-sync",
                [](Wire& w, bool bug) {
                    w.append(1, 2, 1, {1, 1}, {{1}, {1}});
                    w.trace(2, TraceDurable{1, 3});
                    w.trace(2, TraceHardState{2, 0});
                    const Message replacement = w.append(3, 2, 2, {1, 1}, {{2}});
                    if (!bug) {
                        w.trace(2, TraceDurable{2, 2});
                    }
                    w.respond(replacement);
                    w.trace(2, TraceDurable{2, 2});
                },
                {.members = Members::unknown, .traces_durable = true});
}

TEST(MessageRules, ASourceNeedNotTraceAReplacedIndexAsDurableAgain) {
    Wire w({.members = Members::unknown, .traces_durable = true});
    w.append(1, 2, 1, {}, {{1}, {1}});
    w.trace(2, TraceDurable{1, 2});
    w.respond(w.append(3, 2, 2, {1, 1}, {{2}}));
    const Message next = w.append(3, 2, 2, {2, 2}, {{2}});
    w.trace(2, TraceDurable{2, 3});
    w.respond(next);

    EXPECT_EQ(w.broken(), "");
}

TEST(MessageRules, ACommitNeedsAQuorumAgainOnceASingleVoterHasAddedAnother) {
    for (const auto& [bug, traced] :
         {std::pair(false, true), {true, true}, {false, false}, {true, false}}) {
        Wire w({.voters = {1}, .members = Members::traced});
        w.trace(1, TraceConfiguration{0, {1}, {}, {2}});
        w.append(1, 2, 1, {}, {{1}}, 1);
        w.trace(1, bare_commit(2, 1));
        w.trace(1, TraceConfiguration{3, {1, 2}, {}, {}});
        w.respond(w.append(1, 2, 1, {1, 1}, {{1}, {1}}, 2));
        w.trace(1, bare_commit(3, 1));
        w.respond(w.ask(1, 2, 2, {1, 3}));
        w.respond(w.append(1, 2, 2, {1, 3}, {{2}}, 3), !bug);
        if (traced) {
            w.trace(1, bare_commit(4, 2));
        } else {
            w.append(1, 2, 2, {2, 4}, {}, 4);
        }

        EXPECT_EQ(w.broken(), bug ? "commit-quorum" : "");
    }
}

TEST(MessageRules, AFormerSingleVoterExcusesOnlyTheCommitsThatItCanHaveMade) {
    for (const bool bug : {false, true}) {
        Wire w({.voters = {1}, .members = Members::traced});
        w.append(1, 2, 1, {}, {{1}, {1}});
        w.send({.kind = Kind::snapshot, .from = 1, .to = 2, .term = 1, .log = LogId{1, 1}});
        w.trace(2, TraceConfiguration{2, {1, 2, 3}, {}, {}});
        w.respond(w.ask(2, 3, 2, {1, 2}));
        w.respond(w.append(2, 3, 2, {}, {{1}, {1}}, 2));
        w.append(2, 3, 2, {1, 2}, {{2}}, bug ? 3 : 2);

        EXPECT_EQ(w.broken(), bug ? "commit-quorum" : "");
    }
}

TEST(Variants, OtherRaftsNeedDurableEntriesOnlyUpToTheCommit) {
    for (const bool bug : {false, true}) {
        TracedCluster cluster(TraceOrder::real, false);
        cluster.start(1).add(1, leads(1, 1)).add(1, TraceAppend{1, {1, 1}});
        cluster.add(1, TraceDurable{1, 2}).start(2).add(2, TraceDurable{1, 1});
        cluster.add(1, TraceCommit{bug ? 2U : 1U, 1, {{1, 2}, {2, 2}, {3, 0}}});

        EXPECT_EQ(cluster.violated(), bug ? "commit-certificate" : "");
    }
}

TEST(MessageRules, ADelayedPreVoteCountsAfterARefusalHasRaisedTheTerm) {
    for (const bool bug : {false, true}) {
        Wire w({.voters = {1, 2, 3}, .features = {.pre_vote = true}});
        const Message delayed = w.ask(1, 2, 1, {}, true);
        if (!bug) {
            w.respond(w.ask(1, 3, 1, {}, true), false);
        }
        w.respond(delayed);
        w.ask(1, 2, 2);

        EXPECT_EQ(w.broken(), bug ? "pre-vote" : "");
    }
}

/// Two other nodes elect n1, so its own vote promises nothing. It then restarts.
void lead_and_restart(Wire& w, std::vector<Entry> entries) {
    w.respond(w.ask(1, 2, 1));
    w.respond(w.ask(1, 3, 1));
    w.append(1, 2, 1, {}, std::move(entries));
    w.rules.started(1);
}

TEST(MessageRules, ALeaderMustRememberATermInWhichItHasReplicated) {
    for (const bool replicated : {false, true}) {
        const auto entries = replicated ? std::vector<Entry>{{1}} : std::vector<Entry>();
        Wire traced;
        lead_and_restart(traced, entries);
        traced.trace(1, TraceInit{});
        Wire untraced;
        lead_and_restart(untraced, entries);
        untraced.ask(1, 2, 1);

        EXPECT_EQ(traced.broken(), replicated ? "persistent-vote" : "");
        EXPECT_EQ(untraced.broken(), replicated ? "persistent-vote" : "");
    }
    Wire resumed;
    lead_and_restart(resumed, {{1}});
    resumed.ask(1, 2, 1, {1, 1});
    EXPECT_EQ(resumed.broken(), "");
}

}  // namespace
}  // namespace squall::checker::rules
