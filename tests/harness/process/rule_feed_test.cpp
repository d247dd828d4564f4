#include "harness/drivers/process/socket/rule_feed.hpp"

#include <fstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/message.hpp"
#include "raft/trace_line.hpp"
#include "support.hpp"

namespace squall::harness::process::test {

namespace {

/// Three nodes whose traces are all written before the feed checks its first event.
class FedRules : public ::testing::Test {
  protected:
    FedRules() {
        for (const NodeId node : {1U, 2U, 3U}) {
            start(node, {});
        }
    }

    [[nodiscard]] std::string traces_of(NodeId node) const {
        return directory.path() + "/" + std::to_string(node);
    }

    void start(NodeId node, raft::HardState recovered) {
        std::filesystem::create_directories(traces_of(node));
        feed.starting(node, traces_of(node));
        ++starts[node];
        raft::InitTrace init;
        init.hard_state = recovered;
        trace(node, init);
    }

    void trace(NodeId node, const raft::TraceEvent& event) {
        raft::TraceLine line(sequence++, 0, node, starts[node]);
        std::visit(line, event);
        std::ofstream(fmt::format("{}/trace-{}.jsonl", traces_of(node), starts[node]),
                      std::ios::app)
            << line.finish();
    }

    void carry(NodeId from, NodeId to, const raft::Message& message, Fate fate = Fate::arrived) {
        feed.sent(feed.peer(from), feed.peer(to), raft::encode(message))(fate);
    }

    /// n3 votes for the candidate, and a cut drops the vote.
    void vote_for(NodeId candidate, raft::Term term, bool durably = true) {
        carry(candidate, 3, raft::VoteRequest{term, {}, true});
        carry(3, candidate, raft::VoteReply{term - 1, term, true, true});
        trace(candidate, raft::HardStateTrace{{term, candidate}});
        carry(candidate, 3, raft::VoteRequest{term, {}});
        if (durably) {
            trace(3, raft::HardStateTrace{{term, candidate}});
        }
        carry(3, candidate, raft::VoteReply{term, term, false, true}, Fate::cut);
    }

    std::vector<std::string> violated() {
        feed.begin({});
        messages = feed.conclude(record);
        std::vector<std::string> names;
        for (const checker::Check& check : record.trace_checks) {
            if (check.verdict == checker::Verdict::invalid) {
                names.push_back(check.name);
            }
        }
        return names;
    }

    static Plan three_nodes() {
        Plan plan;
        plan.nodes = 3;
        return plan;
    }

    TemporaryDirectory directory;
    RuleFeed feed{three_nodes()};
    std::map<NodeId, std::uint64_t> starts;
    std::uint64_t sequence = 0;
    RunRecord record;
    std::vector<NodeMessage> messages;
};

}  // namespace

TEST_F(FedRules, HoldAcrossAProcessThatEndedBeforeItsTraceBegan) {
    vote_for(1, 1);
    feed.starting(3, traces_of(3));
    start(3, {1, 1});
    vote_for(2, 2);

    EXPECT_THAT(violated(), ::testing::IsEmpty());
    EXPECT_THAT(record.rules,
                ::testing::Contains(::testing::Field(&checker::RuleStatus::missing, "")));
}

TEST_F(FedRules, FindAVoteThatTheTraceLacksAndQuoteTheLoggedMessage) {
    vote_for(1, 1, false);

    ASSERT_EQ(violated().size(), 1U);
    const auto check =
        std::ranges::find(record.trace_checks, checker::Verdict::invalid, &checker::Check::verdict);
    EXPECT_EQ(check->messages.at(0).sent, messages.back().sent);
    EXPECT_EQ(messages.back().fate, Fate::cut);
    EXPECT_FALSE(feed.findings().empty());
}

TEST_F(FedRules, FindAForgottenVote) {
    vote_for(1, 1);
    start(3, {});
    vote_for(2, 1);

    EXPECT_THAT(violated(), ::testing::Not(::testing::IsEmpty()));
}

TEST_F(FedRules, ExcuseAVoteThatWasWiped) {
    vote_for(1, 1);
    feed.add(NodeObserver::LostState{3});
    start(3, {});
    vote_for(2, 1);

    EXPECT_THAT(violated(), ::testing::IsEmpty());
}

TEST_F(FedRules, RefuseAMessageThatIsReadAfterItsSenderWasRestarted) {
    const RuleFeed::Peer former = feed.peer(3);
    start(3, {});

    EXPECT_FALSE(feed.sent(former, feed.peer(1), raft::encode(raft::Message(raft::Heartbeat{1}))));
}

TEST_F(FedRules, EndAtAMessageOfAnUnknownFormat) {
    feed.sent(feed.peer(1), feed.peer(2), "?")(Fate::arrived);
    vote_for(1, 1, false);

    EXPECT_THAT(violated(), ::testing::IsEmpty());
}

}  // namespace squall::harness::process::test
