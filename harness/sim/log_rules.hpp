// Check "log-rules": commit indices, acknowledgements, snapshots and the active configuration
// agree with the logs.
#pragma once

#include <vector>

#include "checker/trace/invariant.hpp"
#include "harness/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class LogRules {
  public:
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster);

    [[nodiscard]] checker::Check check() const { return invariant_.check(); }

  private:
    void check_acknowledgement(const ObservedNode& node, raft::Term term, raft::Index match);
    void check_snapshot(const ObservedNode& node,
                        const ObservedCluster& cluster,
                        const raft::Snapshot& snapshot);
    void check_members(const ObservedStep& step,
                       const ObservedNode& node,
                       const ObservedCluster& cluster);
    [[nodiscard]] bool matches(const raft::Membership& members,
                               const raft::Membership* entry) const;

    checker::TraceInvariant invariant_{
        "log-rules", "Logs and snapshots (dissertation §3.5, §3.8, §4.1, §5.1)", "step", {}};
    std::vector<raft::NodeId> founders_;
};

}  // namespace squall::harness::sim
