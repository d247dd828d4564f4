// Check "read-rules": when a node may answer a linearizable read (dissertation §6.4).
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "checker/trace/invariant.hpp"
#include "harness/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class ReadRules {
  public:
    /// To be called before `cluster` observes the step.
    void before_step(const ObservedCluster& cluster);

    void observe(const ObservedStep& step,
                 const ObservedNode& node,
                 const ObservedCluster& cluster);

    [[nodiscard]] checker::Check check() const { return invariant_.check(); }

  private:
    /// The state of the cluster when a read began.
    struct Read {
        std::uint64_t id = 0;  ///< A client's token or a follower's nonce.
        StepNumber step = 0;
        raft::Time at{};  ///< On the clock of the node that has to confirm it.
        raft::Index committed = 0;
        raft::Term led_term = 0;
    };

    struct State {
        std::vector<Read> reads;  ///< Unanswered ones of clients.
        std::map<raft::NodeId, Read> of_followers;
        raft::Time now{};
        raft::Index inherited = 0;   ///< The end of its log when it was last elected.
        StepNumber transferred = 0;  ///< Its first TimeoutNow in this term; 0: none.
    };

    static void follow_leadership(State& state, const ObservedStep& step, StepNumber number);
    void check_answer(const State& state,
                      const ObservedStep& step,
                      const ObservedNode& node,
                      const Read& read,
                      raft::Index index,
                      raft::NodeId follower);

    checker::TraceInvariant invariant_{
        "read-rules", "Read-only queries (dissertation §6.4)", "read", {}};
    std::map<raft::NodeId, State> states_;
    raft::Index committed_ = 0;
    raft::Term led_term_ = 0;
};

}  // namespace squall::harness::sim
