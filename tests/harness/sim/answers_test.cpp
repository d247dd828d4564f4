// What simulated nodes owe their clients: one answer to each request, and sooner or later that one.
#include <algorithm>
#include <optional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/sim/simulate.hpp"
#include "harness/drivers/sim/virtual_cluster.hpp"
#include "raft/zoo/zoo.hpp"
#include "tests/harness/sim/plans.hpp"

namespace squall::harness::sim {
namespace {

using checker::Verdict;

class AnswersOfNodes : public ::testing::Test {
  protected:
    /// Operation n at node n.
    void write(OpId op) {
        Invocation invocation;
        invocation.op = op;
        invocation.client = static_cast<ClientId>(op);
        invocation.sequence = 1;
        invocation.node = static_cast<NodeId>(op);
        invocation.pinned = true;
        invocation.request = {"write", "k", 5};
        cluster.invoke(invocation);
    }

    void run_until(Time end) {
        while (cluster.next_event() <= end) {
            cluster.handle_next();
        }
    }

    TraceFeed traces{false};
    MessageLog messages{false};
    VirtualCluster cluster{calm_plan(1), traces, messages};
};

TEST_F(AnswersOfNodes, OneToEachRequestIsRight) {
    run_until(seconds(2));
    for (OpId op = 1; op <= 5; ++op) {
        write(op);
    }
    run_until(seconds(3));

    EXPECT_EQ(cluster.answers().verdict, Verdict::valid);
    EXPECT_FALSE(cluster.owing_answers({}));
}

TEST_F(AnswersOfNodes, ASecondOneIsAFinding) {
    run_until(seconds(2));
    // Two requests under one number are one that is answered twice. Only the leader has both before
    // it answers.
    for (OpId op = 1; op <= 5; ++op) {
        write(op);
        cluster.abandon(op);
        write(op);
    }
    run_until(seconds(3));

    EXPECT_EQ(cluster.answers().verdict, Verdict::invalid);
    EXPECT_THAT(cluster.answers().reason,
                ::testing::HasSubstr("answered a request that was not open"));
}

/// What the check says of the run; nothing: that it was not made.
std::optional<Verdict> unanswered(const Plan& plan) {
    const RunRecord record = simulate(plan).record;
    const auto found = std::ranges::find(record.trace_checks, "unanswered", &checker::Check::name);
    return found == record.trace_checks.end() ? std::nullopt : std::optional(found->verdict);
}

TEST(Unanswered, ARequestForWhichNobodyWaitsAnyMoreIsOwedAllTheSame) {
    if (!raft::zoo::Bugs::compiled_in) {
        GTEST_SKIP() << "built without the zoo";
    }
    // Such a node waits for an index that its log may never reach again: in 4 of these runs.
    int silent = 0;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        Plan plan = stormy_plan(seed);
        EXPECT_NE(unanswered(plan), Verdict::invalid) << seed;
        plan.bug = "reply-by-index";
        silent += unanswered(plan) == Verdict::invalid ? 1 : 0;
    }
    EXPECT_GT(silent, 0);
}

}  // namespace
}  // namespace squall::harness::sim
