// The rules on messages alone. tests/harness/sim/rule_audit_test.cpp has those with steps.
#include "checker/rules/rules.hpp"

#include <algorithm>
#include <chrono>

#include <gtest/gtest.h>

#include "checker/catalogue.hpp"
#include "checker/rules/rule.hpp"
#include "tests/checker/rules_wire.hpp"

namespace squall::checker::rules {
namespace {

using std::chrono::milliseconds;

TEST(MessageRules, AVoteMayOnlyBeRepeated) {
    expect_rule("one-vote", [](Wire& w, bool bug) {
        w.respond(w.ask(1, 3, 2, {1, 1}));
        w.rules.started(3);
        w.respond(w.ask(bug ? 2 : 1, 3, 2, {1, 1}));
    });
}

TEST(MessageRules, AVoteThatMayGrantALaterRequestIsNotForAnEarlierTerm) {
    expect_rule("one-vote", [](Wire& w, bool bug) {
        const auto without_token = [&w](const Message& message) {
            w.rules.sent(message);
            w.rules.delivered(message);
        };
        w.respond(w.ask(1, 3, 4, {1, 1}));
        without_token({.kind = Kind::vote_request, .from = 2, .to = 3, .term = 4});
        if (!bug) {
            without_token({.kind = Kind::vote_request, .from = 2, .to = 3, .term = 8});
        }
        without_token(
            {.kind = Kind::vote_response, .from = 3, .to = 2, .granted = true, .term = 7});
    });
}

TEST(MessageRules, AWipedDiskExcusesASecondVote) {
    expect_rule("one-vote", [](Wire& w, bool bug) {
        w.respond(w.ask(1, 3, 2, {1, 1}));
        w.rules.lost_state(bug ? 2 : 3);
        w.rules.started(3);
        w.respond(w.ask(2, 3, 2, {1, 1}));
    });
}

TEST(MessageRules, AReplacementHasAVoteOfItsOwn) {
    const auto script = [](Wire& w, bool bug) {
        w.respond(w.ask(1, 3, 2, {1, 1}));
        w.rules.started(bug ? 3 : 13);
        w.respond(w.ask(2, bug ? 3 : 13, 2, {1, 1}));
    };
    expect_rule("one-vote", script, {.node_of = [](NodeId server) { return server % 10; }});
}

TEST(MessageRules, ACandidateMayLoseItsOwnVoteInACrash) {
    expect_rule("one-vote", [](Wire& w, bool bug) {
        w.ask(3, 1, 2);
        w.rules.started(bug ? 1 : 3);
        w.respond(w.ask(2, 3, 2, {1, 1}));
    });
}

TEST(MessageRules, ARemovedCandidateHasNotVotedForItself) {
    const auto script = [](Wire& w, bool bug) {
        w.trace(3, TraceConfiguration{1, {1, bug ? 3U : 2U}, {}, {}});
        w.ask(3, 1, 2);
        w.respond(w.ask(2, 3, 2, {1, 1}));
    };
    expect_rule("one-vote", script, {.members = Members::traced});
}

TEST(MessageRules, ATermHasOneLeaderWhateverTheMembers) {
    expect_rule("one-leader",
                [](Wire& w, bool bug) { w.append(3, 2, bug ? 1 : 2, {}); },
                {.members = Members::unknown});
}

TEST(MessageRules, AnOutdatedCandidateIsRefused) {
    expect_rule("vote-up-to-date", [](Wire& w, bool bug) { w.respond(w.ask(3, 2, 2), bug); });
}

TEST(MessageRules, ALaterLeaderMayReplaceAcknowledgedEntries) {
    expect_rule("vote-up-to-date",
                [](Wire& w, bool bug) {
                    w.append(3, bug ? 1 : 2, 2, {});
                    w.respond(w.ask(3, 2, 3));
                },
                {.members = Members::unknown});
}

TEST(MessageRules, AnOutdatedTermGetsNoVote) {
    expect_rule("vote-current-term", [](Wire& w, bool bug) {
        w.ask(3, 1, 5);
        w.respond(w.ask(2, 3, 4, {1, 1}), bug);
    });
}

TEST(MessageRules, AVoteIsTracedFirst) {
    expect_rule("vote-after-sync",
                [](Wire& w, bool bug) {
                    w.trace(3, TraceHardState{2, bug ? 0U : 2U});
                    w.respond(w.ask(2, 3, 2, {1, 1}));
                },
                {.traces_hard_state = true});
}

TEST(MessageRules, ACandidateDoesNotOverstateItsLog) {
    expect_rule("candidate-log", [](Wire& w, bool bug) { w.ask(2, 3, 2, {bug ? 2U : 1U, 1}); });
}

TEST(MessageRules, RepeatedAndOldVotesElectNobody) {
    expect_rule("election-quorum", [](Wire& w, bool bug) {
        w.respond(w.ask(1, 3, 2, {1, 1}), !bug);
        w.append(1, 3, 2, {1, 1});
    });
}

TEST(MessageRules, AVoteThatArrivedJustBeforeTheNextTermIsQuoted) {
    Wire w;
    w.begin();
    w.now = milliseconds(5);
    w.respond(w.ask(1, 3, 2, {1, 1}));
    w.now = milliseconds(6);
    w.append(1, 2, 3, {1, 1});

    const std::vector<Check> checks = w.rules.checks();
    const auto check = std::ranges::find(checks, "election-quorum", &Check::rule);
    ASSERT_NE(check, checks.end());
    ASSERT_EQ(check->messages.size(), 2U);
    EXPECT_EQ(check->messages[1].from, 3U);
    EXPECT_EQ(check->messages[1].sent, milliseconds(5));
}

Check finding_of(const Wire& w, const std::string& rule) {
    const std::vector<Check> checks = w.rules.checks();
    const auto check = std::ranges::find(checks, rule, &Check::rule);
    return check == checks.end() ? Check{} : *check;
}

TEST(MessageRules, AnOldVoteHasTheTermOfItsRequest) {
    for (const Term stated : {0U, 1U, 2U}) {
        Wire w;
        w.begin();
        const Message request = w.ask(1, 3, 2, {1, 1});
        w.send({.kind = Kind::vote_response,
                .from = 3,
                .to = 1,
                .granted = true,
                .term = stated,
                .token = request.token});
        w.append(1, 2, 3, {1, 1});

        EXPECT_TRUE(finding_of(w, "election-quorum").reason.ends_with("vote of n3 for term 2"))
            << stated;
    }
}

TEST(MessageRules, APrematureCommitQuotesTheLatestAcceptanceToo) {
    Wire w;
    w.begin();
    w.now = milliseconds(5);
    w.respond(w.append(1, 3, 1, {}));
    w.now = milliseconds(6);
    w.append(1, 2, 1, {1, 1}, {{1, 8}}, 2);

    const std::vector<QuotedMessage> quotes = finding_of(w, "commit-quorum").messages;
    EXPECT_EQ(std::ranges::count(quotes, 2U, &QuotedMessage::from), 1);
    EXPECT_EQ(std::ranges::count(quotes, 3U, &QuotedMessage::from), 1);
}

TEST(MessageRules, AVoteRequestIsNotCalledAVote) {
    Wire w;
    w.ask(3, 1, 2);
    w.respond(w.ask(2, 3, 2));

    const Check check = finding_of(w, "one-vote");
    EXPECT_EQ(check.headline, "{} requested votes and voted for another node in one term");
    EXPECT_TRUE(check.reason.contains("n3 requested votes in term 2")) << check.reason;
    EXPECT_TRUE(check.reason.contains("voted for n2")) << check.reason;
}

TEST(MessageRules, AnIncompleteLogBelongsToTheLaterSenderInEitherOrder) {
    for (const bool commit_first : {false, true}) {
        Wire w;
        w.begin();
        w.append(1, 2, 1, {1, 1}, {}, commit_first ? 1 : 0);
        w.respond(w.ask(3, 1, 2));
        w.append(3, 1, 2, {});
        w.append(1, 2, 1, {1, 1}, {}, 1);

        const Check check = finding_of(w, "complete-leader");
        EXPECT_EQ(check.node, 3U);
        EXPECT_TRUE(check.reason.contains("n3 sent appends or heartbeats in term 2"))
            << check.reason;
    }
}

TEST(MessageRules, ARequestThatASnapshotCoversWhollyMayBeRejected) {
    expect_rule("keep-acknowledged", [](Wire& w, bool bug) {
        w.respond(w.append(1, 2, 1, {1, 1}, {}, 1));
        w.trace(2, TraceSnapshot{.term = 1, .index = 1});
        w.respond(w.append(1, 2, 1, {1, 1}, std::vector<Entry>(bug ? 1 : 0, {1, 8}), 1), false);
    });
}

TEST(MessageRules, AnyTracedConfigurationMayElect) {
    expect_rule("election-quorum",
                [](Wire& w, bool bug) {
                    w.trace(2, TraceConfiguration{1, {bug ? 3U : 2U}, {}, {}});
                    w.append(2, 3, 2, {1, 1});
                },
                {.members = Members::traced});
}

TEST(MessageRules, AStickyFollowerWaits) {
    expect_rule("leader-stickiness",
                [](Wire& w, bool bug) {
                    w.respond(w.append(1, 3, 1, {}));
                    w.now += milliseconds(bug ? 49 : 50);
                    w.respond(w.ask(2, 3, 2, {1, 1}));
                },
                {.features = {.stickiness = true}});
}

TEST(MessageRules, APromisedLeaseOutlivesARestart) {
    expect_rule("lease-promise", [](Wire& w, bool bug) {
        w.respond(w.append(1, 2, 1, {1, 1}, {{1, 9, milliseconds(100)}}));
        for (int i = 0; i < 2; ++i) {
            w.now += milliseconds(1);
            w.respond(w.append(1, 2, 1, {1, 2}, {}, 2));
        }
        w.rules.started(2);
        w.now += milliseconds(bug ? 80 : 100);
        w.send({.kind = Kind::vote_request, .from = 2, .to = 3, .pre_vote = true, .term = 2});
    });
}

TEST(MessageRules, ATransferEndsTheLeaseOfItsTerm) {
    const auto script = [](Wire& w, bool bug) {
        w.respond(w.append(1, 2, 1, {1, 1}, {{1, 9, milliseconds(100)}}));
        for (int i = 0; i < 2; ++i) {
            w.now += milliseconds(1);
            w.respond(w.append(1, 2, 1, {1, 2}, {}, 2));
        }
        w.send({.kind = Kind::transfer, .from = 1, .to = 3, .term = 1});
        w.respond(w.ask(1, 2, 2, {1, 2}));
        w.respond(w.append(1, 2, 2, {1, 2}, {}, 2));
        w.send({.kind = Kind::transfer, .from = 1, .to = 3, .term = bug ? 2U : 1U});
        w.rules.read_began(1, 1);
        w.rules.read_ended(1, 1, true);
    };
    expect_rule("lease-after-transfer", script, {.features = {.read_index = true, .leases = true}});
}

constexpr Duration declared_lease = milliseconds(100);

TEST(MessageRules, ADeclaredLeaseBindsAVoterUntilItExpiresOrItsLeaderGivesItUp) {
    enum Excuse : std::uint8_t { none, expiry, transfer, campaign, call, excuses };

    for (int excuse = none; excuse < excuses; ++excuse) {
        for (const bool restart : {false, true}) {
            Wire w({.lease = declared_lease});
            w.begin();
            w.now += milliseconds(1);
            w.respond(w.append(1, 2, 1, {1, 1}));
            if (restart) {
                w.rules.started(2);
            }
            w.now += milliseconds(excuse == expiry ? 100 : 80);
            if (excuse == transfer) {
                w.send({.kind = Kind::transfer, .from = 1, .to = 3, .term = 1});
            } else if (excuse == campaign) {
                w.ask(1, 3, 2, {1, 1}, true);
            } else if (excuse == call) {
                w.rules.called(2);
            }
            w.ask(2, 3, 2, {1, 1});
            EXPECT_EQ(w.broken(), excuse == none ? "lease-promise" : "") << excuse;
        }
    }
}

TEST(MessageRules, ADeclaredLeaseAllowsReadsUntilItExpiresOrTheLeaderTransfers) {
    const auto broken = [](int elapsed_ms, bool transfers) {
        Wire w({.features = {.read_index = true, .leases = true}, .lease = declared_lease});
        w.begin();
        for (int elapsed = 0; elapsed < elapsed_ms; elapsed += 10) {
            w.now += milliseconds(10);
            w.append(1, 3, 1, {});
            w.rules.delivered_other(2, 1);  // It renews no lease.
        }
        if (transfers) {
            w.send({.kind = Kind::transfer, .from = 1, .to = 2, .term = 1});
        }
        w.rules.read_began(1, 1);
        w.rules.read_ended(1, 1, true);
        return w.broken();
    };
    EXPECT_EQ(broken(90, false), "");
    EXPECT_EQ(broken(110, false), "read-quorum");
    EXPECT_EQ(broken(10, true), "lease-after-transfer");
}

TEST(MessageRules, ATransferNeedsARequest) {
    expect_rule(
        "transfer-requested",
        [](Wire& w, bool bug) {
            w.send({.kind = Kind::transfer, .from = 1, .to = bug ? 3U : 2U, .term = 1});
            w.send({.kind = Kind::vote_request, .from = 2, .to = 3, .transfer = true, .term = 2});
        },
        {.features = {.stickiness = true}});
}

TEST(MessageRules, ATransferEndsWithItsTerm) {
    const auto script = [](Wire& w, bool bug) {
        w.send({.kind = Kind::transfer, .from = 1, .to = 2, .term = 1});
        if (bug) {
            w.append(2, 3, 2, {1, 1});
        }
        w.send({.kind = Kind::vote_request, .from = 2, .to = 3, .transfer = true, .term = 3});
    };
    expect_rule("transfer-requested",
                script,
                {.members = Members::unknown, .features = {.stickiness = true}});
}

TEST(MessageRules, ATransferWithoutATermMayArriveLate) {
    const auto script = [](Wire& w, bool bug) {
        w.append(2, 3, 2, {1, 1});
        w.send({.kind = Kind::transfer, .from = 1, .to = 2, .term = bug ? 1U : 0U});
        w.send({.kind = Kind::vote_request, .from = 2, .to = 3, .transfer = true, .term = 3});
    };
    expect_rule("transfer-requested",
                script,
                {.members = Members::unknown, .features = {.stickiness = true}});
}

TEST(MessageRules, ALeaderKeepsItsEntries) {
    expect_rule("stable-entries", [](Wire& w, bool bug) {
        w.append(1, 3, 1, {}, {{1, bug ? 8U : 7U}});
    });
}

TEST(MessageRules, AnEntryIsTheSameUnderEveryLeader) {
    expect_rule("matching-entries", [](Wire& w, bool bug) {
        w.respond(w.ask(2, 3, 2, {1, 1}));
        w.append(2, 3, 2, {}, {{1, bug ? 8U : 7U}});
    });
}

TEST(MessageRules, ACampaignBeforeARestartDoesNotShowTheLogOfALeader) {
    expect_rule("complete-leader",
                [](Wire& w, bool bug) {
                    w.ask(3, 1, 2);
                    if (!bug) {
                        w.rules.started(3);
                    }
                    w.append(1, 2, 1, {1, 1}, {}, 1);
                    w.append(3, 1, 2, {1, 1});
                },
                {.members = Members::unknown});
}

TEST(MessageRules, ALeaderHasCommittedEntries) {
    expect_rule("complete-leader", [](Wire& w, bool bug) {
        w.append(1, 2, 1, {1, 1}, {}, bug ? 1 : 0);
        w.respond(w.ask(3, 1, 2));
        w.append(3, 1, 2, {});
    });
}

TEST(MessageRules, ACommitNeedsAQuorum) {
    expect_rule("commit-quorum", [](Wire& w, bool bug) {
        w.append(1, 2, 1, {1, 1}, {{1}}, bug ? 2 : 1);
    });
}

TEST(MessageRules, AnOldEntryIsCommittedOnlyIfEveryoneHasIt) {
    expect_rule("commit-own-term", [](Wire& w, bool bug) {
        w.append(1, 2, 1, {1, 1}, {{1}});
        w.respond(w.ask(2, 3, 2, {1, 2}));
        w.respond(w.append(2, 3, 2, {}, {{1}, {1}}));
        w.respond(w.append(2, 1, 2, {1, 2}), !bug);
        w.append(2, 3, 2, {1, 2}, {}, 2);
    });
}

TEST(MessageRules, AThreadMaySendAnOldResponseLate) {
    expect_rule("append-current-term", [](Wire& w, bool bug) {
        const Message early = w.append(1, 2, 1, {1, 1});
        w.ask(2, 3, 2, {1, 1});
        w.respond(bug ? w.append(1, 2, 1, {1, 1}) : early);
    });
}

TEST(MessageRules, AppendsMayBeHandledOutOfOrder) {
    expect_rule("append-consistency", [](Wire& w, bool bug) {
        const Message second = w.append(1, 3, 1, {1, 1}, {{1}});
        w.append(1, bug ? 2 : 3, 1, {}, {{1}});
        w.respond(second);
    });
}

TEST(MessageRules, ASnapshotFillsAGap) {
    expect_rule("append-consistency", [](Wire& w, bool bug) {
        w.send({.kind = Kind::snapshot, .from = 1, .to = bug ? 2U : 3U, .term = 1});
        w.respond(w.append(1, 3, 1, {1, 1}));
    });
}

TEST(MessageRules, AnAcknowledgedEntryStays) {
    expect_rule("keep-acknowledged", [](Wire& w, bool bug) {
        w.respond(w.append(1, 2, 1, {1, bug ? 1U : 2U}), false);
    });
}

TEST(MessageRules, ACompactedPositionMayBeRejected) {
    expect_rule("keep-acknowledged", [](Wire& w, bool bug) {
        w.respond(w.append(1, 2, 1, {1, 1}, {{1}}));
        w.respond(w.append(1, 2, 1, {1, 1}, {}, bug ? 1 : 2), false);
    });
}

TEST(MessageRules, ARejectionMayBelongToAnEarlierUseOfItsToken) {
    expect_rule("keep-acknowledged", [](Wire& w, bool bug) {
        Message delayed = w.append(1, 2, 1, {1, 1});
        w.rules.started(1);
        w.respond(w.ask(1, 2, 2, {1, 1}));
        w.respond(w.append(1, 2, 2, {1, 1}));
        const Message current = w.append(1, 2, 2, {1, 1});
        delayed.token = bug ? delayed.token : current.token;
        w.rules.delivered(delayed);
        w.respond(current, false);
    });
}

TEST(MessageRules, ARejectionWithoutATokenMayAnswerAnOutdatedHeartbeat) {
    expect_rule("keep-acknowledged", [](Wire& w, bool bug) {
        const auto without_token = [&w](const Message& message) {
            w.rules.sent(message);
            w.rules.delivered(message);
        };
        const Message delayed{.kind = Kind::heartbeat, .from = 1, .to = 2, .term = 1};
        w.rules.sent(delayed);
        w.respond(w.ask(1, 2, 2, {1, 1}));
        w.respond(w.append(1, 2, 2, {1, 1}, {{2}}));
        without_token(
            {.kind = Kind::append_request, .from = 1, .to = 2, .term = 2, .log = LogId{2, 2}});
        if (!bug) {
            w.rules.delivered(delayed);
        }
        without_token({.kind = Kind::append_response, .from = 2, .to = 1, .term = 2});
    });
}

TEST(MessageRules, ARejectedEntryCannotHaveBeenCompacted) {
    expect_rule("keep-acknowledged", [](Wire& w, bool bug) {
        w.respond(w.append(1, 3, 1, {}, {{1}, {1}}));
        if (!bug) {
            w.append(1, 2, 1, {1, 1}, {{1}}, 2);  // It may have accepted this one.
        }
        w.respond(w.append(1, 2, 1, {1, 1}, {{1}}, 2), false);
    });
}

TEST(MessageRules, AnEntryIsTracedAsDurableFirst) {
    expect_rule("acknowledge-after-sync",
                [](Wire& w, bool bug) {
                    w.trace(3, TraceDurable{1, bug ? 0U : 1U});
                    w.respond(w.append(1, 3, 1, {}, {{1}}));
                },
                {.traces_durable = true});
}

TEST(MessageRules, ATermSurvivesARestart) {
    expect_rule("persistent-vote", [](Wire& w, bool bug) {
        w.rules.started(2);
        w.ask(2, 3, bug ? 1 : 2, {1, 1});
    });
}

TEST(MessageRules, ALogSurvivesARestart) {
    expect_rule("persistent-log", [](Wire& w, bool bug) {
        w.rules.started(2);
        w.ask(2, 3, 2, bug ? LogId{} : LogId{1, 1});
    });
}

TEST(MessageRules, ARecoveredLogHasTheAcknowledgedEntries) {
    expect_rule("persistent-log", [](Wire& w, bool bug) {
        w.rules.started(2);
        w.trace(2, TraceInit{.term = 1, .vote = 1, .last_term = 1, .last_index = bug ? 0U : 1U});
    });
}

TEST(MessageRules, AReadSeesAnnouncedCommits) {
    expect_rule("read-committed", [](Wire& w, bool bug) {
        w.append(1, 2, 1, {1, 1}, {}, 1);
        w.rules.read_began(2, 1);
        w.rules.read_ended(2, 1, true, bug ? 0 : 1);
    });
}

TEST(MessageRules, AQuorumConfirmsARead) {
    expect_rule("read-quorum",
                [](Wire& w, bool bug) {
                    w.rules.read_began(1, 1);
                    if (!bug) {
                        w.respond(w.append(1, 2, 1, {1, 1}));
                    }
                    w.rules.read_ended(1, 1, true);
                },
                {.features = {.read_index = true}});
}

TEST(MessageRules, APreVoteComesFirst) {
    expect_rule("pre-vote",
                [](Wire& w, bool bug) {
                    w.respond(w.ask(2, 3, 2, {1, 1}, true), !bug);
                    w.ask(2, 3, 2, {1, 1});
                },
                {.features = {.pre_vote = true}});
}

TEST(MessageRules, ALatePreVoteMayCountForTheNextTerm) {
    const auto script = [](Wire& w, bool bug) {
        const Message slow = w.ask(2, 1, 2, {1, 1}, true);
        w.respond(w.ask(2, 3, 2, {1, 1}, true));
        w.ask(2, 3, 2, {1, 1});
        w.respond(slow, !bug);
        w.ask(2, 3, 3, {1, 1});
    };
    expect_rule("pre-vote", script, {.features = {.pre_vote = true}});
}

TEST(MessageRules, APreVoteIsAlsoLateWhileItsTermIsBeingSaved) {
    const auto script = [](Wire& w, bool bug) {
        const Message slow = w.ask(2, 1, 2, {1, 1}, true);
        w.respond(w.ask(2, 3, 2, {1, 1}, true));
        w.respond(slow, !bug);
        w.ask(2, 3, 2, {1, 1});
        w.ask(2, 3, 3, {1, 1});
    };
    expect_rule("pre-vote", script, {.features = {.pre_vote = true}});
}

TEST(MessageRules, APreVoteIsAlsoLateAfterATransferHasBegunItsTerm) {
    const auto script = [](Wire& w, bool bug) {
        const Message slow = w.ask(2, 3, 2, {1, 1}, true);
        if (!bug) {
            w.send({.kind = Kind::transfer, .from = 1, .to = 2, .term = 1});
        }
        w.respond(slow);
        w.ask(2, 3, 2, {1, 1});
        w.ask(2, 3, 3, {1, 1});
    };
    expect_rule("pre-vote", script, {.features = {.pre_vote = true}});
}

TEST(MessageRules, APauseDoesNotCountAgainstALeader) {
    expect_rule("check-quorum",
                [](Wire& w, bool bug) {
                    for (int beat = 0; beat < (bug ? 25 : 2); ++beat) {
                        w.now += milliseconds(bug ? 50 : 5000);
                        w.append(1, 2, 1, {1, 1});
                    }
                },
                {.features = {.check_quorum = true}});
}

TEST(MessageRules, AHarmlessMessageIsASignOfLifeOnlyForItsReceiver) {
    expect_rule("check-quorum",
                [](Wire& w, bool bug) {
                    for (int beat = 0; beat < 25; ++beat) {
                        w.now += milliseconds(50);
                        w.append(1, 2, 1, {1, 1});
                        w.rules.delivered_other(2, bug ? 3 : 1);
                    }
                },
                {.features = {.check_quorum = true}});
}

TEST(MessageRules, AFindingQuotesTheContradiction) {
    Wire wire;
    wire.begin();
    wire.now += milliseconds(5);
    wire.respond(wire.ask(3, 2, 2));
    const auto checks = wire.rules.checks();
    const Check& check = *std::ranges::find(checks, "vote-rules", &Check::name);
    ASSERT_EQ(check.messages.size(), 4U);
    EXPECT_EQ(check.node, 2U);
    EXPECT_EQ(check.messages[0].sent, wire.now);
    EXPECT_EQ(check.messages[1].text, "vote request (term 2, last entry 0 of term 0)");
    EXPECT_EQ(check.messages[2].text, "append response (term 1, accepted)");
    EXPECT_TRUE(check.messages[3].text.starts_with("append request")) << check.messages[3].text;
}

TEST(MessageRules, ARuleWithoutEvidenceIsNotChecked) {
    Wire wire;
    EXPECT_TRUE(wire.rules.checks().empty());
    wire.begin();
    EXPECT_EQ(wire.missing("commit-quorum"), "");
    wire.send({.from = 2, .to = 1});
    wire.append(1, 2, 1, {1, 1}, {{1}}, 2);
    EXPECT_EQ(wire.broken(), "");
    EXPECT_EQ(wire.missing("commit-quorum"), "a decoding of all messages");
    EXPECT_EQ(wire.missing("pre-vote"), "a declaration of pre-votes");
}

TEST(MessageRules, EveryRuleBelongsToAKnownCheck) {
    for (const RuleEntry& entry : rule_table()) {
        EXPECT_NE(find_check(entry.check), nullptr) << entry.name;
        EXPECT_EQ(find_check(entry.name), nullptr) << entry.name;
    }
}

}  // namespace
}  // namespace squall::checker::rules
