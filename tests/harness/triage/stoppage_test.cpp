#include "harness/verdict/triage/stoppage.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/verdict/triage/last_changes.hpp"

namespace squall::harness::triage {
namespace {

using std::chrono::milliseconds;

/// Three nodes that exchange the same messages every 100 ms for ten seconds.
class Rounds : public ::testing::Test {
  protected:
    Rounds() {
        results_.plan.nodes = 3;
        results_.plan.recovery_bound = std::chrono::seconds(10);
        events_.back().time = std::chrono::seconds(10);
    }

    void send(NodeId from, NodeId to, const char* name, NodeMessage message) {
        message.from = from;
        message.to = to;
        message.name = name;
        message.fate = Fate::arrived;
        message.sent = now_ += milliseconds(1);
        message.received = message.sent + Duration(1);
        messages_.push_back(std::move(message));
    }

    void append(NodeId to,
                std::uint64_t commit,
                std::optional<bool> accepted,
                std::uint64_t term = 2) {
        send(1, to, "append_request", {.term = term, .index = 7, .commit = commit});
        if (accepted) {
            send(to, 1, "append_reply", {.term = term, .index = 7, .agreed = *accepted});
        }
    }

    void campaign(std::uint64_t term, bool granted) {
        for (const NodeId voter : {2U, 3U}) {
            send(1, voter, "vote_request", {.term = term});
            send(voter, 1, "vote_reply", {.term = term, .agreed = granted});
        }
    }

    std::string stage(const std::function<void(std::uint64_t)>& round, NodeId blamed = 0) {
        messages_.clear();
        for (std::uint64_t number = 1; number < 100; ++number) {
            now_ = milliseconds(100 * number);
            round(number);
        }
        const auto found =
            stoppage_of(results_, {.name = "progress", .node = blamed}, events_, {{}, messages_});
        return found ? found->sentence : "";
    }

    Results results_;
    std::vector<history::Event> events_{2};
    std::vector<NodeMessage> messages_;
    Time now_{};
};

TEST_F(Rounds, ShowWhereAnElectionStops) {
    EXPECT_EQ(stage([&](auto number) { number == 1 ? append(2, 7, true) : void(); }),
              "no node campaigns or sends appends");
    EXPECT_EQ(stage([&](auto) { campaign(5, false); }),
              "n1 keeps requesting votes for term 5, and no leader emerges");
    EXPECT_EQ(stage([&](auto number) { campaign(number, false); }),
              "n1 requests votes, but no leader emerges");
    EXPECT_EQ(stage([&](auto number) { campaign(number, true); }),
              "n1 receives the votes of a majority, but sends no append");
    EXPECT_EQ(stage([&](auto number) { append(2, 7, true, number); }),
              "n1 leads one term after another, but sends n3 no append");
    EXPECT_EQ(stage([&](auto number) { append(number % 2 == 0 ? 2 : 3, 7, true, number); }),
              "n1 leads one term after another");
    EXPECT_EQ(stage([&](auto number) {
                  send(number % 2 == 0 ? 1 : 2, 3, "append_request", {.term = number});
              }),
              "the leader keeps changing");
}

TEST_F(Rounds, CountOnlyRequestsOfOneTermAsRepeats) {
    for (const bool one_term : {false, true}) {
        stage([&](auto number) { campaign(one_term ? 5 : number, false); });

        const auto found = stoppage_of(results_, {.name = "progress"}, events_, {{}, messages_});
        EXPECT_EQ(found.value_or(Stoppage{}).repeats, one_term ? 50U : 1U);
    }
}

/// Two appends reach n2 before it rejects either. `entries` marks the request of each response.
TEST_F(Rounds, QuoteTheResponseToTheQuotedRequest) {
    enum Tokens : std::uint8_t { none, equal, unique };

    const auto quoted = [&](Tokens tokens, const std::vector<std::uint64_t>& answered) {
        stage([&](std::uint64_t number) {
            const auto message = [&](std::uint64_t which) {
                const std::uint64_t mark = (2 * number) + which;
                return NodeMessage{.term = 2,
                                   .entries = mark,
                                   .token = tokens == none
                                                ? std::nullopt
                                                : std::optional(tokens == unique ? mark : 7)};
            };
            send(1, 2, "append_request", message(0));
            send(1, 2, "append_request", message(1));
            for (const std::uint64_t which : answered) {
                send(2, 1, "append_reply", message(which));
            }
        });
        const Stoppage found =
            stoppage_of(results_, {.name = "progress", .node = 2}, events_, {{}, messages_})
                .value_or(Stoppage{});
        std::string marks;
        for (const NodeMessage* message : found.round) {
            marks += std::to_string(message->entries) + " ";
        }
        return marks + (found.is_paired ? "paired" : "unsure");
    };

    for (const Tokens tokens : {none, equal, unique}) {
        EXPECT_EQ(quoted(tokens, {0, 1}), "197 197 paired");
        EXPECT_EQ(quoted(tokens, {0}), tokens == unique ? "196 196 paired" : "197 196 unsure");
    }
    EXPECT_EQ(quoted(unique, {1, 0}), "197 197 paired");
}

TEST_F(Rounds, TakeNoOtherMessageForTheResponseToAnIgnoredAppend) {
    for (const bool has_heartbeat : {false, true}) {
        stage([&](auto) {
            append(2, 7, true);
            append(3, 7, std::nullopt);
            if (has_heartbeat) {
                send(1, 3, "heartbeat", {.term = 2});
                send(3, 1, "append_reply", {.term = 2});
            } else {
                send(3, 1, "forwarded", {});
            }
        });

        const Stoppage found =
            stoppage_of(results_, {.name = "progress", .node = 3}, events_, {{}, messages_})
                .value_or(Stoppage{});
        EXPECT_EQ(found.round.size(), 2U);
        EXPECT_FALSE(found.is_paired);
    }
}

TEST_F(Rounds, ClaimNoSilenceAfterDecodingHasEnded) {
    EXPECT_EQ(stage([&](auto number) {
                  number < 30 ? append(2, 7, true) : send(1, 2, "AppendEntries", {});
              }),
              "");
}

TEST_F(Rounds, ClaimNoAbsenceAmongUnrecognizedMessages) {
    EXPECT_EQ(stage([&](auto) {
                  send(1, 2, "AppendEntries", {});
                  send(2, 1, "append_reply", {.term = 2, .agreed = true});
              }),
              "");
    const auto partly_decoded = [&](std::uint64_t) {
        send(1, 3, "InstallSnapshot", {});
        append(2, 7, true);
    };
    EXPECT_EQ(stage(partly_decoded, 3), "");
}

TEST_F(Rounds, CountTheErrorOfAnExecutedRequestAsService) {
    const auto responding = [&](const char* word) {
        return stage([&](auto number) {
            append(2, number, true);
            append(3, number, true);
            send(0, 1, "request", {.client = 1});
            send(1, 0, "reply", {.client = 1, .word = word});
        });
    };

    EXPECT_EQ(responding("timeout"), "leader n1 commits entries, but completes no request");
    EXPECT_EQ(responding("key-does-not-exist"), "");
}

TEST_F(Rounds, ShowWhereALeaderStops) {
    const auto both =
        [&](std::uint64_t commit, std::optional<bool> second, std::optional<bool> third) {
            return [=, this](std::uint64_t) {
                append(2, commit, second);
                append(3, commit, third);
            };
        };
    EXPECT_EQ(stage(both(7, false, false)),
              "n3 rejects every append of leader n1, which never tries another index");
    EXPECT_EQ(stage(both(7, std::nullopt, true), 2), "n2 does not respond to leader n1");
    EXPECT_EQ(stage([&](auto) { append(2, 7, true); }, 3), "leader n1 sends nothing to n3");
    EXPECT_EQ(stage(both(5, true, true), 2),
              "leader n1 does not commit entries that a majority has acknowledged");
    EXPECT_THAT(stage(
                    [&](std::uint64_t number) {
                        number == 1 ? send(1, 2, "vote_request", {.term = 2, .index = 7})
                                    : both(5, true, true)(number);
                    },
                    2),
                ::testing::EndsWith("and has sent no entry of its own term"));
    // One follower is enough for a majority, so this is no stage. A healthy cluster gets nothing.
    EXPECT_EQ(stage(both(7, true, false)), "leader n1 repeats one request to n3");
    EXPECT_EQ(stage(both(7, true, true)), "");
}

TEST_F(Rounds, FallBackToTheMostFrequentExchangeWithTheLaggingNode) {
    const auto undecoded = [&](std::uint64_t) {
        append(2, 7, true);
        append(3, 7, std::nullopt);
        send(3, 1, "AppendEntries_reply", {});
    };
    EXPECT_EQ(stage(undecoded), "");
    EXPECT_EQ(stage(undecoded, 3), "leader n1 repeats one request to n3");
    const auto found =
        stoppage_of(results_, {.name = "progress", .node = 3}, events_, {{}, messages_});
    ASSERT_TRUE(found);
    EXPECT_FALSE(found->is_stage);
    ASSERT_EQ(found->round.size(), 2U);
    EXPECT_EQ(found->round.back()->name, "AppendEntries_reply");
    EXPECT_EQ(found->state.node, 3U);
}

TEST_F(Rounds, ALeaderThatBeginsInThePeriodIsJudgedFromItsFirstAppend) {
    const auto late_leader = [&](bool commits) {
        return stage([&](std::uint64_t number) {
            for (const NodeId follower : {2U, 3U}) {
                number > 55 ? append(follower, commits ? 7 : 5, true) : void();
            }
        });
    };

    EXPECT_EQ(late_leader(false),
              "leader n1 does not commit entries that a majority has acknowledged");
    EXPECT_EQ(late_leader(true), "");
}

TEST_F(Rounds, ASnapshotIsEvidenceOnlyIfTheLogHasNotGrownSince) {
    const auto clues = [&] {
        return last_changes(results_,
                            {.name = "no-crash", .node = 2},
                            std::chrono::seconds(9),
                            events_,
                            {{}, messages_});
    };
    send(1, 2, "snapshot_chunk", {.term = 2, .index = 7});
    ASSERT_EQ(clues().size(), 1U);
    EXPECT_EQ(clues().front().lines.front(),
              "n2 received a snapshot that n1 had sent 0.000 s earlier: index 7");
    send(1, 2, "InstallSnapshot", {});
    EXPECT_TRUE(clues().empty());  // Decoding has ended, so a later snapshot would be missed.
    messages_.pop_back();
    send(1, 2, "append_request", {.term = 2, .index = 7, .entries = 1});
    send(2, 1, "append_reply", {.term = 2, .index = 8, .agreed = true});
    EXPECT_TRUE(clues().empty());
}

}  // namespace
}  // namespace squall::harness::triage
