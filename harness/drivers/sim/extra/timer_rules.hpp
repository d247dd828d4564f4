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
    /// The lease that a leader counts on, for its heartbeats after a round.
    struct Counted {
        raft::Term term = 0;
        raft::Duration lease{};
        std::uint64_t after_round = 0;
        std::uint64_t last_round = 0;
    };

    /// The latest such heartbeat that a follower has received.
    struct Promise {
        raft::Term term = 0;
        raft::Duration lease{};
        raft::Time at{};
    };

    void follow_leader(const ObservedStep& step, const ObservedNode& node);
    void judge_promise(const ObservedStep& step,
                       const ObservedNode& node,
                       raft::Time deadline,
                       Findings& findings);
    void judge_timeout(const ObservedNode& node, raft::Duration timeout, Findings& findings);

    std::map<raft::NodeId, raft::Time> reset_at_;  ///< The latest reset of the election timer.
    std::set<raft::Duration> timeouts_;            ///< Of the campaigns, until two differ.
    std::set<history::NodeId> candidates_;
    int campaigns_ = 0;
    std::map<raft::NodeId, Counted> counted_;
    std::map<raft::NodeId, Promise> promises_;
    std::set<raft::NodeId> askers_;  ///< They have sent a request to a leader since their start.
};

}  // namespace squall::harness::sim
