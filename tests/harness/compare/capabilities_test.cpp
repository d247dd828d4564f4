#include "harness/jobs/compare/capabilities.hpp"

#include <gtest/gtest.h>

#include "harness/jobs/compare/decider.hpp"
#include "harness/jobs/compare/metrics.hpp"
#include "history/notes.hpp"

namespace squall::harness::compare {
namespace {

class Capabilities : public ::testing::Test {
  protected:
    using Ms = std::chrono::milliseconds;

    Capabilities() { record.plan.timing = {Ms(20), Ms(100), Ms(200)}; }

    void role(int at, NodeId node, const char* name) {
        traces.push_back({.node = node,
                          .raw_time_ns = Time(Ms(at)).count(),
                          .body = checker::TraceRole{.role = name}});
    }

    history::Event& event(int at, history::EventType type) {
        record.events.push_back({.time = Ms(at), .type = type});
        return record.events.back();
    }

    /// Asks for n2 from 1 s to 2 s.
    void request_transfer(std::int64_t effect = 1) {
        event(1000, history::EventType::fault).fault = {.name = "transfer", .targets = {{2, ""}}};
        event(2000, history::EventType::fault).fault = {.name = "transfer",
                                                        .phase = history::FaultPhase::end,
                                                        .effect = {{"leaders_changed", effect}}};
    }

    void read(int at, NodeId asked, NodeId server) {
        for (const auto type : {history::EventType::invoke, history::EventType::ok}) {
            event(at, type).function = "read";
            record.events.back().node = type == history::EventType::ok ? server : asked;
        }
    }

    /// Returns a decider after a test in which the patch still works in one pair of `period`.
    static Decider after_losses(const char* name, std::uint64_t period, std::uint64_t pairs = 60) {
        Decider decider;
        for (int i = 0; i < 100; ++i) {
            decider.add(PairOutcome{.base = {.judged = true}, .patch = {.judged = true}});
        }
        Confirmation found{.check = name, .alpha_around = decider.alpha_of_next_around()};
        while (loss_is_open(found) && found.around_runs < pairs) {
            add_around(found, (found.around_runs + 1) % period != 0, false);
        }
        decider.add(found);
        return decider;
    }

    RunRecord record;
    std::vector<checker::TraceRecord> traces;
};

TEST_F(Capabilities, AnOrdinaryElectionOfTheTargetIsNoTransfer) {
    request_transfer();
    for (const int elected : {1015, 1150}) {
        traces.clear();
        role(0, 1, "leader");
        role(1010, 1, "follower");
        role(elected, 2, "leader");

        EXPECT_EQ(transfers_in(record, traces).works(), elected == 1015);
        EXPECT_EQ(transfers_in(record, traces).attempts, 1U);
    }
}

TEST_F(Capabilities, SucceedingACrashedLeaderIsNoTransfer) {
    request_transfer();
    role(0, 1, "leader");
    role(1015, 2, "leader");

    EXPECT_TRUE(transfers_in(record, traces).fails());
}

TEST_F(Capabilities, ATransferToTheLeaderIsNoAttempt) {
    request_transfer();
    role(0, 2, "leader");

    EXPECT_EQ(transfers_in(record, traces).attempts, 0U);
}

TEST_F(Capabilities, AServiceMustAcceptTheTransfer) {
    for (const std::int64_t accepted : {0, 1}) {
        record.events.clear();
        event(0, history::EventType::note).text = to_text(history::LeaderObserved{1, 1});
        event(1200, history::EventType::note).text = to_text(history::LeaderObserved{2, 2});
        request_transfer(accepted);

        EXPECT_EQ(transfers_in(record, {}).works(), accepted == 1);
    }
}

TEST_F(Capabilities, NeitherRedirectsNorSuccessiveLeadersAreFollowerReads) {
    read(0, 1, 1);
    read(10, 2, 1);
    EXPECT_TRUE(uses_in(record, {})[2].fails());

    read(300, 2, 2);
    read(600, 1, 1);
    EXPECT_EQ(uses_in(record, {})[2].attempts, 0U);

    read(610, 2, 2);
    read(620, 1, 1);
    EXPECT_TRUE(uses_in(record, {})[2].works());
    EXPECT_FALSE(uses_in(record, {})[3].works());
}

TEST_F(Capabilities, OnlyAProvenAndNearlyCompleteLossFails) {
    EXPECT_TRUE(after_losses("transfers", 10).settled());
    EXPECT_EQ(after_losses("transfers", 2).decision().verdict, Verdict::no_difference);
    EXPECT_EQ(after_losses("transfers", 10, 4).decision().verdict, Verdict::could_not_tell);
}

TEST_F(Capabilities, AFixOfStaleReadsMayStopFollowersFromServing) {
    Decider decider = after_losses("follower-reads", 100);
    EXPECT_FALSE(decider.settled());
    EXPECT_EQ(decider.decision().verdict, Verdict::introduces_failures);

    for (int i = 0; i < 20; ++i) {
        decider.add(PairOutcome{.base = {.judged = true, .safety = {"linearizable"}},
                                .patch = {.judged = true}});
    }
    EXPECT_EQ(decider.decision().verdict, Verdict::fixes_failures);
}

TEST_F(Capabilities, RecoveryAndCatchingUpAreTimedFromTheEndOfTheFault) {
    const auto apply = [&](int at, NodeId node, std::uint64_t index) {
        traces.push_back({.node = node,
                          .raw_time_ns = Time(Ms(at)).count(),
                          .body = checker::TraceApply{.first = index, .terms = {1}}});
    };
    read(500, 1, 1);
    request_transfer();
    event(3000, history::EventType::note).text =
        history::to_text(history::PhaseBegan{history::RunPhase::heal});
    read(3250, 1, 1);
    apply(1100, 1, 1);
    apply(1200, 1, 2);
    apply(1130, 2, 1);
    apply(2400, 3, 2);
    for (std::size_t i = 0; i < record.events.size(); ++i) {
        record.events[i].index = i;
        record.events[i].client = record.events[i].function.empty() ? -1 : 1;
    }
    const SimulatorFacts facts;

    const Measured measured = measure(record, traces, &facts);

    EXPECT_DOUBLE_EQ(measured[10].value(), 250);
    EXPECT_DOUBLE_EQ(measured[11].value(), 400);
}

}  // namespace
}  // namespace squall::harness::compare
