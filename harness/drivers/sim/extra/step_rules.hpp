// Check "step-rules": rules that cost too much to be part of every simulation.
#pragma once

#include <map>
#include <span>

#include "harness/drivers/sim/extra/leader_rules.hpp"
#include "harness/drivers/sim/extra/member_rules.hpp"
#include "harness/drivers/sim/extra/response_rules.hpp"
#include "harness/drivers/sim/extra/session_rules.hpp"
#include "harness/drivers/sim/extra/timer_rules.hpp"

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

    /// Some disk has kept entries that its node had compacted in memory.
    [[nodiscard]] bool compaction_lags() const { return compaction_lags_; }

    static constexpr raft::Index compaction_lag_max = 2048;

    [[nodiscard]] checker::Check check() const { return findings_.check(); }

  private:
    void judge_compaction(const ObservedStep& step, const ObservedNode& node, raft::Index base);

    Findings findings_{
        "step-rules", "Protocol (dissertation §3.4, §3.5, §4.2, §5.1, §6.3)", "step"};
    ResponseRules responses_;
    LeaderRules leaders_;
    TimerRules timers_;
    MemberRules members_;
    SessionRules sessions_;
    bool compaction_lags_ = false;
    std::map<raft::NodeId, raft::LogId> term_starts_;  ///< A leader's first entry of its term.
};

}  // namespace squall::harness::sim
