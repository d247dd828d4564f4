// Part of the check "step-rules": election timeouts (dissertation §3.4).
#pragma once

#include <map>
#include <vector>

#include "checker/trace/invariant.hpp"
#include "harness/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class TimerRules {
  public:
    /// `deadline` is the time at which the node wants its next step, on its own clock.
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster,
                 raft::Time deadline,
                 checker::TraceInvariant& invariant);

  private:
    std::map<raft::NodeId, raft::Time> reset_at_;  ///< The latest reset of the election timer.
    std::vector<raft::Duration> first_timeouts_;
};

}  // namespace squall::harness::sim
