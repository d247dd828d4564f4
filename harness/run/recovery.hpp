// The observations of a healed cluster, and the check `convergence` over them. Run collects them on
// both tiers (convergence.hpp). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness {

/// The comparison of the replicas before any new request (idle_replicas.hpp).
struct IdleFacts {
    checker::Verdict verdict = checker::Verdict::valid;
    NodeId node = 0;
    std::string reason{};
    bool unobservable = false;  ///< The system does not reveal the state of a replica.
    Duration withheld{};        ///< For so long, the comparison delayed the final reads.
};

struct RecoveryFacts {
    bool observed = false;  ///< False if the run ended early or its final reads failed.
    /// The nodes that neither served nor redirected, with their last error.
    std::map<NodeId, std::string> failing;
    /// Followers whose errors were assumed to be redirects.
    std::vector<NodeId> assumed_redirects;
    NodeId behind = 0;  ///< It did not apply `committed`.
    std::uint64_t committed = 0;
    bool members_missing = false;
    std::vector<NodeId> away;  ///< The missing members, if they are known.
    /// No membership change has ever completed, so the requests for one may be wrong.
    bool members_unproven = false;
    bool write_missing = false;
    bool failed_over = false;
    std::vector<NodeId> irreplaceable;  ///< No request succeeded while they were paused.
    IdleFacts idle;
    std::vector<NodeId> rival_leaders{};  ///< Their status kept saying that they lead.
};

/// Returns the verdict without excuses for a stalled machine. `quorum_only` means that some nodes
/// were not healed.
[[nodiscard]] checker::Check convergence_check(const Plan& plan,
                                               const RecoveryFacts& facts,
                                               bool quorum_only);

}  // namespace squall::harness
