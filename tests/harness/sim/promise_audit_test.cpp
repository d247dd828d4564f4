#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "harness/drivers/sim/rule_audit.hpp"

namespace squall::harness::sim {
namespace {

using checker::Verdict;
using raft::AppendReply;
using raft::VoteReply;
using raft::VoteRequest;

/// Records the steps of one node, so that a test can continue a copy in another way.
class PromiseAudit {
  public:
    void started(raft::NodeId /*node*/, std::uint64_t incarnation, const FoundOnDisk& found) {
        term_ = found.hard_state.term;
        events_.push_back({.term = term_, .incarnation = incarnation, .found = found});
    }

    void asked(raft::NodeId /*node*/, std::span<const raft::Persist> writes) {
        term_ = writes[0].hard_state ? writes[0].hard_state->term : term_;
        events_.push_back({.term = term_, .writes = {writes[0]}});
    }

    void said(const raft::Envelope& envelope) {
        events_.push_back({.term = term_, .messages = {envelope}});
    }

    [[nodiscard]] checker::Check check() const {
        RuleAudit audit;
        raft::CoreConfig config;
        config.id = 1;
        for (const Event& event : events_) {
            if (event.incarnation != 0) {
                audit.started(1, event.incarnation, event.found);
            }
            raft::replica::Output output;
            output.messages = event.messages;
            audit.observe({config,
                           1,
                           {},
                           {},
                           event.writes,
                           output,
                           {raft::Role::follower, event.term, 0},
                           {},
                           event.found});
        }
        return audit.checks().front();
    }

  private:
    struct Event {
        raft::Term term = 0;
        std::uint64_t incarnation = 0;
        FoundOnDisk found{};
        std::vector<raft::Persist> writes{};
        std::vector<raft::Envelope> messages{};
    };

    std::vector<Event> events_;
    raft::Term term_ = 0;
};

raft::Entry entry(raft::Term term, raft::Index index) {
    raft::Entry made;
    made.term = term;
    made.index = index;
    return made;
}

/// Node 1 in term 3 writes entries 1 to 3, the last two of them in term 3.
PromiseAudit with_a_log() {
    PromiseAudit audit;
    audit.started(1, 1, {});
    raft::Persist persist;
    persist.hard_state = raft::HardState{3, raft::no_node};
    persist.append = {entry(1, 1), entry(3, 2), entry(3, 3)};
    audit.asked(1, std::span(&persist, 1));
    return audit;
}

FoundOnDisk disk(raft::HardState state, std::vector<raft::Term> terms) {
    FoundOnDisk found;
    found.hard_state = state;
    found.terms = std::move(terms);
    return found;
}

AppendReply acknowledged(raft::Term term, raft::Index match) {
    AppendReply reply;
    reply.term = term;
    reply.success = true;
    reply.match = match;
    return reply;
}

TEST(PromiseAudit, KeptPromisesAreValid) {
    PromiseAudit audit = with_a_log();
    audit.said({1, 2, VoteReply{3, 3, false, true}});
    audit.said({1, 2, acknowledged(3, 3)});

    audit.started(1, 2, disk({3, 2}, {1, 3, 3}));
    audit.started(1, 3, disk({4, 0}, {1, 3, 3, 4}));

    EXPECT_EQ(audit.check().verdict, Verdict::valid) << audit.check().reason;
}

TEST(PromiseAudit, APreVotePromisesNothing) {
    PromiseAudit audit;
    audit.said({1, 2, VoteReply{3, 3, true, true}});
    audit.started(1, 2, {});

    EXPECT_EQ(audit.check().verdict, Verdict::valid);
}

TEST(PromiseAudit, AForgottenVoteIsFound) {
    for (const raft::HardState state : {raft::HardState{3, 0}, {3, 4}, {2, 2}}) {
        PromiseAudit audit = with_a_log();
        audit.said({1, 2, VoteReply{3, 3, false, true}});

        audit.started(1, 2, disk(state, {1, 3, 3}));

        EXPECT_EQ(audit.check().verdict, Verdict::invalid) << state.term << " " << state.voted_for;
    }
}

TEST(PromiseAudit, AForgottenCandidacyIsFound) {
    PromiseAudit audit = with_a_log();
    audit.said({1, 2, VoteRequest{5, {3, 3}, false}});

    audit.started(1, 2, disk({5, 0}, {1, 3, 3}));

    EXPECT_EQ(
        audit.check().reason,
        "n1 had given n1 its vote in term 5, but its disk says no node (start of incarnation 2)");
}

TEST(PromiseAudit, ALostEntryIsFoundAndSoIsAnotherInItsPlace) {
    for (const std::vector<raft::Term>& terms : {std::vector<raft::Term>{1, 3}, {1, 3, 2}, {}}) {
        PromiseAudit audit = with_a_log();
        audit.said({1, 2, acknowledged(3, 3)});

        audit.started(1, 2, disk({3, 0}, terms));

        EXPECT_EQ(audit.check().verdict, Verdict::invalid) << terms.size();
    }
}

TEST(PromiseAudit, WhatWasNeverAcknowledgedMayBeLost) {
    PromiseAudit audit = with_a_log();
    audit.said({1, 2, acknowledged(3, 2)});

    audit.started(1, 2, disk({3, 0}, {1, 3}));

    EXPECT_EQ(audit.check().verdict, Verdict::valid) << audit.check().reason;
}

TEST(PromiseAudit, ALaterLeaderMayOverwriteWhatWasAcknowledged) {
    PromiseAudit audit = with_a_log();
    audit.said({1, 2, acknowledged(3, 3)});
    raft::Persist persist;
    persist.hard_state = raft::HardState{4, raft::no_node};
    persist.truncate_from = 2;
    persist.append = {entry(4, 2)};
    audit.asked(1, std::span(&persist, 1));
    audit.said({1, 2, acknowledged(3, 3)});  // Held back until now; says nothing any longer.

    PromiseAudit before = audit;
    before.started(1, 2, disk({3, 0}, {1, 3, 3}));
    audit.started(1, 2, disk({4, 0}, {1, 4}));

    EXPECT_EQ(before.check().verdict, Verdict::valid) << before.check().reason;
    EXPECT_EQ(audit.check().verdict, Verdict::valid) << audit.check().reason;
}

TEST(PromiseAudit, WhatWasReplacedMustNotComeBack) {
    PromiseAudit audit = with_a_log();
    raft::Persist persist;
    persist.hard_state = raft::HardState{4, raft::no_node};
    persist.truncate_from = 2;
    persist.append = {entry(4, 2)};
    audit.asked(1, std::span(&persist, 1));

    // Until it has acknowledged the new entry, a crash may have come before all that.
    PromiseAudit before = audit;
    before.started(1, 2, disk({4, 0}, {1, 3, 3}));
    EXPECT_NE(before.check().verdict, Verdict::invalid) << before.check().reason;

    audit.said({1, 2, acknowledged(4, 2)});
    PromiseAudit kept = audit;
    kept.started(1, 2, disk({4, 0}, {1, 4}));
    EXPECT_EQ(kept.check().verdict, Verdict::valid) << kept.check().reason;
    audit.started(1, 2, disk({4, 0}, {1, 4, 3}));
    EXPECT_EQ(audit.check().reason,
              "n1 had acknowledged the replacement of index 3 of term 3, but its disk has the old "
              "entry again (start of incarnation 2)");
}

TEST(PromiseAudit, WhatWasReplacedMayBeWrittenAgain) {
    PromiseAudit audit = with_a_log();
    for (const raft::Term term : {raft::Term{4}, raft::Term{3}}) {
        raft::Persist persist;
        persist.truncate_from = 3;
        persist.append = {entry(term, 3)};
        audit.asked(1, std::span(&persist, 1));
        audit.said({1, 2, acknowledged(3, 3)});
    }
    audit.started(1, 2, disk({3, 0}, {1, 3, 3}));
    EXPECT_EQ(audit.check().verdict, Verdict::valid) << audit.check().reason;
}

TEST(PromiseAudit, ASnapshotKeepsWhatItCovers) {
    PromiseAudit audit = with_a_log();
    audit.said({1, 2, acknowledged(3, 3)});
    FoundOnDisk found = disk({3, 0}, {});
    found.snapshot = {3, 3};
    found.first = 4;

    audit.started(1, 2, found);

    EXPECT_EQ(audit.check().verdict, Verdict::valid) << audit.check().reason;
}

}  // namespace
}  // namespace squall::harness::sim
