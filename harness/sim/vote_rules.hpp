// Check "vote-rules": when a node may vote, campaign and lead. Sections are the dissertation's.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "checker/trace/invariant.hpp"
#include "harness/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class VoteRules {
  public:
    void observe(const ObservedStep& step, const ObservedNode& node);

    void forget(raft::NodeId server) { states_.erase(server); }

    [[nodiscard]] checker::Check check() const { return invariant_.check(); }

  private:
    /// The latest heartbeat that a node acknowledged.
    struct Heard {
        raft::Time at{};
        raft::Term term = 0;  ///< 0: none.
        raft::NodeId leader = raft::no_node;
        raft::Duration lease{};
    };

    /// Term, candidate, and whether it is a pre-vote.
    using Ballot = std::tuple<raft::Term, raft::NodeId, bool>;

    struct State {
        Heard heard;
        /// Why the node must not grant a request that it received; null if it may.
        std::map<Ballot, const char*> objections;
        std::set<std::pair<raft::Term, raft::NodeId>> votes;  ///< Received, by term and voter.
    };

    [[nodiscard]] static const char* objection(const State& state,
                                               const ObservedNode& node,
                                               const raft::VoteRequest& request);
    void check_grants(const State& state, const ObservedStep& step, const ObservedNode& node);
    void check_requests(const ObservedStep& step, const ObservedNode& node);
    void check_roles(const State& state, const ObservedStep& step, const ObservedNode& node);

    checker::TraceInvariant invariant_{
        "vote-rules", "Voting (dissertation §3.4, §3.6, §4.2.3)", "election", {}};
    std::map<raft::NodeId, State> states_;
};

}  // namespace squall::harness::sim
