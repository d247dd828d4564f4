// Part of the check "step-rules": election timeouts (dissertation §3.4).
#pragma once

#include <map>
#include <set>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class TimerRules {
  public:
    /// `deadline` is the time at which the node wants its next step, on its own clock.
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster,
                 raft::Time deadline,
                 Findings& findings);

  private:
    void judge_timeout(const ObservedNode& node, raft::Duration timeout, Findings& findings);

    std::map<raft::NodeId, raft::Time> reset_at_;  ///< The latest reset of the election timer.
    std::set<raft::Duration> timeouts_;            ///< Of the campaigns, until two differ.
    std::set<history::NodeId> candidates_;
    int campaigns_ = 0;
};

}  // namespace squall::harness::sim
