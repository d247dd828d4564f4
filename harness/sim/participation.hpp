// Check "participation": the rules that keep a cluster available. Sections are the dissertation's.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "checker/trace/invariant.hpp"
#include "harness/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class Participation {
  public:
    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster);

    [[nodiscard]] checker::Check check() const { return invariant_.check(); }

  private:
    struct State {
        raft::Time leader_heard_at{};  ///< The latest start or message of any leader.
        raft::Time quorum_checked_at{};
        bool mistaken = false;  ///< A peer has addressed it by another server's disk.
        std::set<std::pair<raft::Term, raft::NodeId>> pre_votes;  ///< By term and voter.
    };

    static void read_inputs(State& state, const ObservedStep& step);
    void check_responses(const State& state,
                         const ObservedStep& step,
                         const ObservedNode& node,
                         const ObservedCluster& cluster);
    void check_refusal(const ObservedStep& step, const ObservedNode& node);
    void check_pre_vote(const State& state, const ObservedStep& step, const ObservedNode& node);
    void check_resignation(const ObservedStep& step,
                           const ObservedNode& node,
                           const ObservedCluster& cluster);
    void check_quorum(State& state,
                      const ObservedStep& step,
                      const ObservedNode& node,
                      const ObservedCluster& cluster);

    checker::TraceInvariant invariant_{
        "participation", "Availability (dissertation §3.4, §4.1, §4.2.2, §6.2, §9.6)", "step", {}};
    std::map<raft::NodeId, State> states_;
};

}  // namespace squall::harness::sim
