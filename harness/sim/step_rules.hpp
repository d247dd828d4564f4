// Check "step-rules": rules that cost too much to be part of every simulation.
#pragma once

#include <map>
#include <span>

#include "harness/sim/leader_rules.hpp"
#include "harness/sim/member_rules.hpp"
#include "harness/sim/response_rules.hpp"
#include "harness/sim/session_rules.hpp"
#include "harness/sim/timer_rules.hpp"

namespace squall::harness::sim {

/// The node's account of itself after a step.
struct SelfReport {
    raft::Status status;
    raft::Time deadline{};  ///< Of its next step, on its own clock.
    std::span<const raft::Progress> peers;
};

class StepRules {
  public:
    explicit StepRules(const NodeLimits& limits) : sessions_(limits) {}

    /// `node` and `cluster` have observed the step.
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster,
                 const SelfReport& report);

    [[nodiscard]] checker::Check check() const { return invariant_.check(); }

  private:
    checker::TraceInvariant invariant_{
        "step-rules", "Protocol (dissertation §3.4, §3.5, §4.2, §5.1, §6.3)", "step", {}};
    ResponseRules responses_;
    LeaderRules leaders_;
    TimerRules timers_;
    MemberRules members_;
    SessionRules sessions_;
    std::map<raft::NodeId, raft::Index> term_starts_;  ///< A leader's first index of its term.
};

}  // namespace squall::harness::sim
