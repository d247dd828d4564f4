// Part of the check "step-rules": a leader's knowledge of its followers, and its resignation
// (dissertation §3.5, §3.10, §6.2).
#pragma once

#include <map>
#include <optional>
#include <span>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class LeaderRules {
  public:
    /// `peers` is the node's own record of its followers, after the step.
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster,
                 std::span<const raft::Progress> peers,
                 Findings& findings);

  private:
    struct State {
        std::map<raft::NodeId, raft::Index> acknowledged;  ///< In this term.
        std::optional<raft::Time> behind_since;            ///< A voter has had more on its disk.
        raft::Index durable = 0;
        raft::Time role_since{};
    };

    static void judge_matches(State& state,
                              const ObservedStep& step,
                              const ObservedNode& node,
                              std::span<const raft::Progress> peers,
                              Findings& findings);
    static void judge_disk(State& state,
                           const ObservedStep& step,
                           const ObservedNode& node,
                           const ObservedCluster& cluster,
                           std::span<const raft::Progress> peers,
                           Findings& findings);

    std::map<raft::NodeId, State> states_;
    int early_resignations_ = 0;
};

}  // namespace squall::harness::sim
