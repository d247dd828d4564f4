// The evidence that a source gives the rules, and the optional features of the Raft under test.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checker/rules/message.hpp"
#include "checker/variants.hpp"

namespace squall::checker::rules {

/// A feature is required only if it is declared. Observing it does not declare it.
struct Features {
    bool pre_vote = false;
    bool check_quorum = false;
    bool stickiness = false;  ///< A node that hears its leader grants no vote.
    bool read_index = false;  ///< A quorum confirms each read, unless `leases` is set.
    bool leases = false;
};

/// The source of the quorums.
enum class Members : std::uint8_t {
    fixed,    ///< Setup::voters, for the whole run.
    traced,   ///< Those, and `configuration` events.
    unknown,  ///< Members may change unobserved, so no rule counts quorums.
};

struct Setup {
    std::vector<NodeId> voters{};
    Members members = Members::fixed;
    Features features{};
    bool reads = false;              ///< The source reports linearizable reads.
    bool traces_hard_state = false;  ///< Nodes trace `init` and `hard_state`.
    bool traces_durable = false;     ///< Nodes trace `init`, `durable` and any `snapshot`.
    bool steps = false;              ///< The source reports whole steps (step.hpp).
    /// Bounds of the election timeout, including any later setting. 0: unknown.
    Duration election_min{};
    Duration election_max{};
    /// The declared length of the lease that each acknowledgement promises. 0: only configurations
    /// can set one.
    Duration lease{};
    /// Out of Plan::ignored_checks: rules that report nothing.
    std::vector<std::string> ignored{};
    /// Maps a server id to its node, if a replacement gets a new id.
    NodeId (*node_of)(NodeId server) = nullptr;
    /// The configuration names the leader of term 1, which therefore needs no votes.
    bool appointed_leader = false;
    /// The program's index before its first entry. Findings use the program's numbers.
    std::int64_t origin = 0;
    Variants variants{};
};

}  // namespace squall::checker::rules
