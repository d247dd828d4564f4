// Part of the check "step-rules": who may campaign, and the content of configurations
// (dissertation §4.2).
#pragma once

#include <set>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class MemberRules {
  public:
    /// `timer`: the node has a deadline for its next step.
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster,
                 bool timer,
                 Findings& findings);

  private:
    /// Returns whether the node began with an empty disk and has certainly not caught up since.
    [[nodiscard]] bool is_newcomer(const ObservedStep& step, const ObservedNode& node);

    std::set<raft::NodeId> newcomers_;
    std::set<raft::NodeId> ever_new_;  ///< Each server that may have been a newcomer.
};

}  // namespace squall::harness::sim
