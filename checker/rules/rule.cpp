#include "checker/rules/rule.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace squall::checker::rules {

std::string_view first_evidence(EvidenceSet set) {
    constexpr auto nouns = std::to_array<std::string_view>({
        "a declaration of pre-votes",
        "a declaration of check-quorum",
        "a declaration of leader stickiness",
        "a declaration of quorum reads",
        "the nodes' state between steps",
        "decoded vote responses",
        "log positions in vote requests",
        "log positions in append requests",
        "decoded append responses",
        "append responses that identify their requests",
        "commit indices in messages",
        "a decoding of all messages",
        "known members",
        "durable state throughout the run",
        "a cluster that keeps its terms and its committed entries",
        "a restart",
        "traces of durable votes",
        "traces of durable entries",
        "known election timeouts",
        "a node with a known lease",
        "observed reads",
        "log positions of reads",
        "the nodes' clocks, for leases",
    });
    static_assert(nouns.size() == static_cast<std::size_t>(Evidence::lease_clocks) + 1);
    return set == 0 ? "" : nouns.at(static_cast<std::size_t>(std::countr_zero(set)));
}

namespace table {

using enum Evidence;

// clang-format off
constexpr auto rows = std::to_array<RuleEntry>({
    {Rule::one_vote, "one-vote", "vote-once", "§3.4",
     evidence_set({votes}),
     "{} voted twice in one term", true},
    {Rule::one_leader, "one-leader", "election-safety", "§3.4",
     evidence_set({intact_disks, appends}),
     "two nodes sent appends or heartbeats as the leader of one term", true},
    {Rule::vote_up_to_date, "vote-up-to-date", "vote-rules", "§3.6.1",
     evidence_set({votes, candidate_logs, appends, acknowledgements, intact_history}),
     "{} voted for a candidate with an outdated log"},
    {Rule::vote_current_term, "vote-current-term", "vote-rules", "§3.3",
     evidence_set({votes}),
     "{} voted in an outdated term", true},
    {Rule::vote_after_sync, "vote-after-sync", "vote-rules", "§3.8",
     evidence_set({votes, durable_votes}),
     "{} granted a vote that was not durable"},
    {Rule::candidate_log, "candidate-log", "vote-rules", "§3.6.1",
     evidence_set({candidate_logs, appends, acknowledgements, intact_history}),
     "{} requested votes with a last entry that contradicts its log"},
    {Rule::election_quorum, "election-quorum", "vote-rules", "§3.4",
     evidence_set({votes, all_messages, members}),
     "{} led without the votes of a quorum"},
    {Rule::leader_stickiness, "leader-stickiness", "vote-rules", "§4.2.3",
     evidence_set({stickiness, votes, all_messages, members, timeouts}),
     "{} voted while it was hearing from a leader"},
    {Rule::lease_promise, "lease-promise", "vote-rules", "§6.4.1",
     evidence_set({leases}),
     "{} voted or campaigned during a lease that it had promised"},
    {Rule::transfer_requested, "transfer-requested", "vote-rules", "§3.10",
     evidence_set({stickiness, all_messages}),
     "{} claimed a leadership transfer that no leader had requested"},
    {Rule::stable_entries, "stable-entries", "leader-append-only", "§3.5",
     evidence_set({appends, intact_disks}),
     "leader {} sent two different entries for one index", true},
    {Rule::matching_entries, "matching-entries", "log-matching", "§3.5",
     evidence_set({appends, intact_disks}),
     "{} sent entries that contradict their position, another log or the order of terms", true},
    {Rule::complete_leader, "complete-leader", "leader-completeness", "§3.6",
     evidence_set({appends, commits, intact_disks}),
     "a leader lacked an entry that was committed in an earlier term", true},
    {Rule::commit_quorum, "commit-quorum", "commit-certificate", "§3.5",
     evidence_set({appends, acknowledgements, commits, all_messages, members, votes, intact_history}),
     "{} committed an entry that no quorum had acknowledged", true},
    {Rule::commit_own_term, "commit-own-term", "commit-certificate", "§3.6.2",
     evidence_set({appends, acknowledgements, commits, all_messages, members, votes, intact_history}),
     "{} committed an entry of an earlier term by counting replicas", true},
    {Rule::append_current_term, "append-current-term", "log-rules", "§3.3",
     evidence_set({acknowledgements}),
     "{} accepted an append from an outdated leader", true},
    {Rule::append_consistency, "append-consistency", "log-rules", "§3.5",
     evidence_set({appends, acknowledgements, votes, all_messages, members, intact_history}),
     "{} acknowledged an entry that it had never received", true},
    {Rule::keep_acknowledged, "keep-acknowledged", "log-rules", "§3.5",
     evidence_set({appends, acknowledgements, commits, all_messages, tokens, intact_history}),
     "{} rejected an append after an entry that it had accepted"},
    {Rule::acknowledge_after_sync, "acknowledge-after-sync", "log-rules", "§3.8",
     evidence_set({acknowledgements, durable_log}),
     "{} acknowledged entries that were not durable"},
    {Rule::recover_durable, "recover-durable", "log-rules", "§3.8",
     evidence_set({steps}),
     "{} lost durable entries in a restart"},
    {Rule::follower_commit, "follower-commit", "log-rules", "§3.5",
     evidence_set({steps}),
     "{} committed an entry that no leader had committed"},
    {Rule::snapshot_committed, "snapshot-committed", "log-rules", "§5.1",
     evidence_set({steps}),
     "{} stored a snapshot that contradicts the committed log"},
    {Rule::latest_configuration, "latest-configuration", "log-rules", "§4.1",
     evidence_set({steps}),
     "{} did not use the latest configuration in its log"},
    {Rule::persistent_vote, "persistent-vote", "durable-acknowledgement", "§3.8",
     evidence_set({votes, restarts}),
     "{} restarted without a term that it had accepted, or without its vote"},
    {Rule::persistent_log, "persistent-log", "durable-acknowledgement", "§3.8",
     evidence_set({appends, acknowledgements, restarts, intact_history}),
     "{} contradicted its own earlier acknowledgement of an entry"},
    {Rule::read_committed, "read-committed", "read-rules", "§6.4",
     evidence_set({reads, read_positions, commits}),
     "{} served a read from a state that may lack committed entries"},
    {Rule::read_quorum, "read-quorum", "read-rules", "§6.4",
     evidence_set({read_index, reads, all_messages, members, lease_clocks}),
     "{} served a read without confirming the leadership"},
    {Rule::lease_after_transfer, "lease-after-transfer", "read-rules", "§6.4.1",
     evidence_set({leases, reads, all_messages, members}),
     "{} served a read from its lease after starting a leadership transfer", true},
    {Rule::pre_vote, "pre-vote", "participation", "§9.6",
     evidence_set({pre_vote, all_messages, members}),
     "{} began a term without pre-votes from a quorum"},
    {Rule::check_quorum, "check-quorum", "participation", "§6.2",
     evidence_set({check_quorum, all_messages, members, timeouts}),
     "{} kept leading without responses from a quorum"},
    {Rule::answer_candidates, "answer-candidates", "participation", "§3.4, §4.1",
     evidence_set({steps}),
     "{} ignored or refused an eligible candidate"},
    {Rule::removed_leader, "removed-leader", "participation", "§4.2.2",
     evidence_set({steps}),
     "{} stepped down before its removal was committed"},
});
// clang-format on

static_assert(std::ranges::is_sorted(rows, {}, &RuleEntry::rule) &&
              static_cast<std::size_t>(rows.back().rule) + 1 == rows.size());

}  // namespace table

std::span<const RuleEntry> rule_table() {
    return table::rows;
}

}  // namespace squall::checker::rules
