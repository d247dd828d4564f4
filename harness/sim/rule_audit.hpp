// Checks each step of Squall's own Raft against the rules of the dissertation that traces cannot
// show. A mutation is thus detected when it first breaks a rule, even if no harm follows.
#pragma once

#include <vector>

#include "harness/sim/log_rules.hpp"
#include "harness/sim/observed_cluster.hpp"
#include "harness/sim/participation.hpp"
#include "harness/sim/read_rules.hpp"
#include "harness/sim/vote_rules.hpp"

namespace squall::harness::sim {

class RuleAudit {
  public:
    /// Returns the model of the node that took the step.
    const ObservedNode& observe(const ObservedStep& step) {
        reads_.before_step(cluster_);
        const ObservedNode& node = cluster_.observe(step);
        votes_.observe(step, node);
        logs_.observe(step, node, cluster_);
        reads_.observe(step, node, cluster_);
        participation_.observe(step, node, cluster_);
        return node;
    }

    [[nodiscard]] const ObservedCluster& cluster() const { return cluster_; }

    /// The server's disk was emptied on purpose.
    void forget(raft::NodeId server) {
        cluster_.forget(server);
        votes_.forget(server);
    }

    [[nodiscard]] std::vector<checker::Check> checks() const {
        return {votes_.check(), logs_.check(), reads_.check(), participation_.check()};
    }

  private:
    ObservedCluster cluster_;
    VoteRules votes_;
    LogRules logs_;
    ReadRules reads_;
    Participation participation_;
};

}  // namespace squall::harness::sim
