// Finds the stage at which a cluster's recovery stopped: election, replication, commit, application
// or response. It reads the second half of the period that a liveness check has judged, so that the
// first attempts at recovery do not count. Each sentence states only what was observed. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/verdict/triage/assignments.hpp"
#include "harness/verdict/triage/states.hpp"

namespace squall::harness::triage {

struct Stoppage {
    std::string sentence;  ///< For the headline, such as "n2 rejects every append of leader n1".
    std::string figures;
    std::vector<NodeId> suspects;  ///< The nodes whose code to inspect, the likeliest first.
    ConcernedState state{};        ///< What should have changed.
    /// A request that keeps repeating, and a response if there is one. They point into the input.
    std::vector<const NodeMessage*> round{};
    bool is_paired = false;  ///< Otherwise, the response may belong to another request.
    std::size_t repeats = 0;
    NodeId mismatched = 0;  ///< A follower whose log the leader's requests do not fit.
    Time from{};
    Time to{};
    bool is_stage = true;  ///< Otherwise it only names a frequent exchange, which may be harmless.
};

/// Returns nothing unless the violation is a lack of progress that the messages explain.
[[nodiscard]] std::optional<Stoppage> stoppage_of(const Results& results,
                                                  const checker::Check& violation,
                                                  std::span<const history::Event> events,
                                                  const NodesSaid& nodes);

}  // namespace squall::harness::triage
