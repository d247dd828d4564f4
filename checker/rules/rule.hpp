// The table of Raft's rules, with the evidence that each needs.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string_view>

namespace squall::checker::rules {

/// rule.cpp describes each. A status names the first one that is missing, in this order.
enum class Evidence : std::uint8_t {
    pre_vote,
    check_quorum,
    stickiness,
    read_index,
    steps,
    votes,
    candidate_logs,
    appends,
    acknowledgements,
    tokens,
    commits,
    all_messages,
    members,
    intact_disks,
    intact_history,
    restarts,
    durable_votes,
    durable_log,
    timeouts,
    leases,
    reads,
    read_positions,
    lease_clocks,
};

using EvidenceSet = std::uint32_t;

[[nodiscard]] constexpr EvidenceSet evidence_set(std::initializer_list<Evidence> list) {
    EvidenceSet set = 0;
    for (const Evidence evidence : list) {
        set |= EvidenceSet{1} << static_cast<unsigned>(evidence);
    }
    return set;
}

/// Returns a noun phrase for the first element, or "" for the empty set.
[[nodiscard]] std::string_view first_evidence(EvidenceSet set);

enum class Rule : std::uint8_t {
    one_vote,
    one_leader,
    vote_up_to_date,
    vote_current_term,
    vote_after_sync,
    candidate_log,
    election_quorum,
    leader_stickiness,
    lease_promise,
    transfer_requested,
    stable_entries,
    matching_entries,
    complete_leader,
    commit_quorum,
    commit_own_term,
    append_current_term,
    append_consistency,
    keep_acknowledged,
    acknowledge_after_sync,
    recover_durable,
    follower_commit,
    snapshot_committed,
    latest_configuration,
    persistent_vote,
    persistent_log,
    read_committed,
    read_quorum,
    lease_after_transfer,
    pre_vote,
    check_quorum,
    answer_candidates,
    removed_leader,
};

struct RuleEntry {
    Rule rule;
    std::string_view name;
    std::string_view check;
    std::string_view section;  ///< Of Ongaro's dissertation.
    EvidenceSet needs;
    std::string_view headline;  ///< "{}" is the node.
    /// It infers state from messages. A source with steps has traces of that state instead.
    bool inferred = false;
};

/// In the order of the enumeration.
[[nodiscard]] std::span<const RuleEntry> rule_table();

[[nodiscard]] inline const RuleEntry& entry_of(Rule rule) {
    return rule_table()[static_cast<std::size_t>(rule)];
}

}  // namespace squall::checker::rules
