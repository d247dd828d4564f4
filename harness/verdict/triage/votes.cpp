#include "harness/verdict/triage/votes.hpp"

#include <algorithm>
#include <compare>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

namespace squall::harness::triage {
namespace {

using checker::TraceAppend;
using checker::TraceHardState;
using checker::TraceInit;
using checker::TraceRecord;
using checker::TraceRole;
using checker::TraceSnapshot;
using history::NodeId;

/// A log as an election looks at it.
struct LogEnd {
    std::uint64_t term = 0;
    std::uint64_t index = 0;
    friend auto operator<=>(const LogEnd&, const LogEnd&) = default;
};

/// The end of a node's log, record by record.
void follow(LogEnd& end, const TraceRecord& record) {
    if (const auto* init = std::get_if<TraceInit>(&record.body)) {
        end = {init->last_term, init->last_index};
    } else if (const auto* append = std::get_if<TraceAppend>(&record.body)) {
        if (!append->terms.empty()) {
            end = {append->terms.back(), append->first + append->terms.size() - 1};
        }
    } else if (const auto* snapshot = std::get_if<TraceSnapshot>(&record.body)) {
        if (snapshot->installed && snapshot->index > end.index) {
            end = {snapshot->term, snapshot->index};
        }
    }
}

/// A vote for a candidate whose log was behind the voter's.
struct WrongVote {
    std::uint64_t term = 0;
    NodeId candidate = 0;
    LogEnd of_candidate;
    LogEnd of_voter;
};

std::vector<WrongVote> wrong_votes(std::span<const TraceRecord> records) {
    std::vector<const TraceRecord*> by_time;
    for (const TraceRecord& record : records) {
        by_time.push_back(&record);
    }
    std::ranges::stable_sort(by_time, {}, &TraceRecord::raw_time_ns);
    std::map<NodeId, LogEnd> logs;
    std::map<std::pair<std::uint64_t, NodeId>, LogEnd> candidates;  // By term and node.
    std::vector<WrongVote> votes;
    for (const TraceRecord* record : by_time) {
        LogEnd& own = logs[record->node];
        follow(own, *record);
        if (const auto* role = std::get_if<TraceRole>(&record->body)) {
            if (role->role == "candidate") {
                candidates[{role->term, record->node}] = own;
            }
        } else if (const auto* state = std::get_if<TraceHardState>(&record->body)) {
            const auto found = candidates.find({state->term, state->vote});
            if (state->vote == record->node || found == candidates.end() || found->second >= own) {
                continue;
            }
            votes.push_back({state->term, state->vote, found->second, own});
        }
    }
    return votes;
}

}  // namespace

std::optional<WrongElection> last_wrong_election(std::span<const TraceRecord> records,
                                                 std::uint64_t term) {
    std::set<std::pair<std::uint64_t, NodeId>> winners;
    for (const TraceRecord& record : records) {
        const auto* role = std::get_if<TraceRole>(&record.body);
        if (role != nullptr && role->role == "leader" && role->term <= term) {
            winners.emplace(role->term, record.node);
        }
    }
    std::optional<WrongElection> last;
    for (const WrongVote& vote : wrong_votes(records)) {
        // A vote may become durable only after the winner's first entries have arrived.
        if (winners.contains({vote.term, vote.candidate}) && vote.of_voter.term < vote.term) {
            last = {.leader = vote.candidate, .older = vote.of_candidate.term < vote.of_voter.term};
        }
    }
    return last;
}

LogBehind voted_for_behind(std::span<const TraceRecord> records) {
    bool in_length = false;
    bool in_term = false;
    for (const WrongVote& vote : wrong_votes(records)) {
        const bool older = vote.of_candidate.term < vote.of_voter.term;
        const bool shorter = vote.of_candidate.index < vote.of_voter.index;
        in_length = in_length || !older;
        in_term = in_term || (older && !shorter);
    }
    if (in_length) {
        return LogBehind::in_length;
    }
    return in_term ? LogBehind::in_term : LogBehind::not_one_way;
}

}  // namespace squall::harness::triage
