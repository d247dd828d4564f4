#include "checker/trace/commits.hpp"

#include <algorithm>
#include <functional>
#include <ranges>
#include <vector>

#include <fmt/format.h>

namespace squall::checker {

namespace {

/// What is known of those whose majority has to agree.
struct Holdings {
    std::size_t voters = 0;
    std::size_t holders = 0;        ///< Of what is committed.
    std::uint64_t by_majority = 0;  ///< The furthest index that a majority holds.
};

Holdings holdings_of(std::vector<std::uint64_t> held, std::uint64_t committed) {
    if (held.empty()) {
        return {};
    }
    const auto holders = std::ranges::count_if(
        held, [committed](std::uint64_t index) { return index >= committed; });
    const auto majority = held.begin() + static_cast<std::ptrdiff_t>(held.size() / 2);
    std::ranges::nth_element(held, majority, std::greater<>());
    return {held.size(), static_cast<std::size_t>(holders), *majority};
}

Holdings holdings(NodeId leader,
                  const TraceCommit& commit,
                  const TraceConfiguration* configuration) {
    // A leader that leaves itself out holds all that the others have.
    const std::uint64_t own = std::ranges::max(std::views::values(commit.match));
    if (configuration == nullptr) {
        std::vector<std::uint64_t> held;
        held.reserve(commit.match.size() + 1);
        for (const auto& [node, index] : commit.match) {
            held.push_back(index);
        }
        if (!commit.match.contains(leader)) {
            held.push_back(own);
        }
        return holdings_of(std::move(held), commit.index);
    }
    const auto of = [&](const std::vector<NodeId>& voters) {
        std::vector<std::uint64_t> held;
        held.reserve(voters.size());
        for (const NodeId voter : voters) {
            const auto found = commit.match.find(voter);
            const std::uint64_t unlisted = voter == leader ? own : 0;
            held.push_back(found == commit.match.end() ? unlisted : found->second);
        }
        return holdings_of(std::move(held), commit.index);
    };
    const Holdings after = of(configuration->voters);
    if (configuration->outgoing.empty()) {
        return after;
    }
    // Joint (§6): of two majorities the one that holds less decides.
    const Holdings before = of(configuration->outgoing);
    return before.by_majority < after.by_majority ? before : after;
}

}  // namespace

void CommitCertificate::durable(const TraceRecord& record, std::uint64_t index) {
    reached(record, index);
    durable_[record.node].told = true;
}

void CommitCertificate::reached(const TraceRecord& record, std::uint64_t index) {
    Reach& reach = durable_[record.node];
    if (index >= reach.index) {
        reach.index = index;
        reach.event = TraceEventId::of(record);
    }
}

bool CommitCertificate::is_inherited(const TracedLife& life, const TraceCommit& commit) const {
    if (life.strict || life.log.term_at(commit.index).value_or(0) >= commit.term) {
        return false;
    }
    const auto reaches = [&commit](const auto& entry) { return entry.second >= commit.index; };
    // A crash between persisting and tracing a commit index leaves no earlier event. The leader
    // cannot have counted replicas if it knows of none but its own.
    if (commit.index <= life.recovered && std::ranges::count_if(commit.match, reaches) <= 1) {
        return true;
    }
    return std::any_of(commit_by_term_.begin(), commit_by_term_.lower_bound(commit.term), reaches);
}

void CommitCertificate::note_commit(const TracedLife& life, const TraceCommit& commit) {
    if (!life.strict) {
        std::uint64_t& highest = commit_by_term_[commit.term];
        highest = std::max(highest, commit.index);
    }
}

void CommitCertificate::leader_commit(const TraceRecord& record,
                                      const TracedLife& life,
                                      const TraceCommit& commit,
                                      const TraceConfiguration* configuration) {
    invariant_.seen();
    if (commit.omits_match) {
        uncounted_ = true;
    } else {
        check_match(record, life, commit, configuration);
    }
    const std::uint64_t end = std::min(commit.index + 1, life.log.end());
    for (std::uint64_t index = std::max(life.commit + 1, life.log.first()); index < end; ++index) {
        committed(TraceEventId::of(record), index, life.log.term_within(index));
    }
}

void CommitCertificate::check_match(const TraceRecord& record,
                                    const TracedLife& life,
                                    const TraceCommit& commit,
                                    const TraceConfiguration* configuration) {
    const TraceEventId event = TraceEventId::of(record);
    for (const auto& [node, index] : commit.match) {
        // Another Raft may acknowledge entries that a later leader has replaced before their sync.
        // Those lie beyond any commit of this leader.
        claim(event, node, life.strict ? index : std::min(index, commit.index));
    }
    const auto [voters, holders, held] = holdings(record.node, commit, configuration);
    const auto term_held = life.log.term_at(held);
    if (2 * holders <= voters) {
        invariant_.violate(event,
                           fmt::format("n{} committed index {} in term {}, which only {} of {} "
                                       "nodes were known to hold durably",
                                       record.node,
                                       commit.index,
                                       commit.term,
                                       holders,
                                       voters),
                           Anomaly::committed_without_majority);
    } else if (term_held && *term_held < commit.term) {
        // Terms rise along a log: a majority holds nothing of the leader's own term.
        invariant_.violate(event,
                           fmt::format("n{} committed index {} in term {}, though of that term a "
                                       "majority was not known to hold anything, only up to index "
                                       "{} of term {} (§5.4.2: entries of earlier terms do not "
                                       "commit by counting)",
                                       record.node,
                                       commit.index,
                                       commit.term,
                                       held,
                                       *term_held),
                           Anomaly::committed_by_earlier_term);
    }
}

void CommitCertificate::committed(const TraceEventId& event,
                                  std::uint64_t index,
                                  std::uint64_t term) {
    const auto [known, first] = committed_.try_emplace(index, Entry{term, event});
    if (!first && known->second.term != term) {
        invariant_.violate(event,
                           known->second.event,
                           fmt::format("index {} was committed with an entry of term {} on n{} and "
                                       "of term {} on n{}",
                                       index,
                                       known->second.term,
                                       known->second.event.node,
                                       term,
                                       event.node),
                           Anomaly::committed_two_entries);
    }
}

void CommitCertificate::claim(const TraceEventId& event, NodeId node, std::uint64_t index) {
    Reach& claimed = claimed_[node];
    if (index <= claimed.index) {
        return;
    }
    claimed.index = index;
    claimed.event = event;
    if (order_ == TraceOrder::real) {
        compare(invariant_, node, claimed, durable_[node]);
    }
}

void CommitCertificate::compare(TraceInvariant& invariant,
                                NodeId node,
                                const Reach& claimed,
                                const Reach& durable) {
    if (claimed.index <= durable.index) {
        return;
    }
    const std::string sentence = fmt::format(
        "n{} counted on n{} for a durable log up to index {}, but that node had reported {} "
        "at most",
        claimed.event.node,
        node,
        claimed.index,
        durable.index);
    if (durable.event.node == 0) {
        invariant.violate(claimed.event, sentence, Anomaly::counted_on_lost_entries);
    } else {
        invariant.violate(claimed.event, durable.event, sentence, Anomaly::counted_on_lost_entries);
    }
}

Check CommitCertificate::check() const {
    TraceInvariant judged = invariant_;
    std::vector<NodeId> exempt;
    for (const auto& [node, claimed] : claimed_) {
        if (order_ == TraceOrder::real) {
            break;  // Each claim was compared when it was made.
        }
        const auto durable = durable_.find(node);
        if (durable != durable_.end() && durable->second.told) {
            compare(judged, node, claimed, durable->second);
        } else if (claimed.index > 0) {
            exempt.push_back(node);
        }
    }
    Check result = judged.check();
    for (const NodeId node : exempt) {
        result.details.push_back(fmt::format(
            "the log of n{} was assumed durable, because it traces no durable events", node));
    }
    if (uncounted_) {
        result.details.emplace_back(
            "leaders trace no match, so only the rule commit-quorum can check their quorums");
    }
    return result;
}

void MonotoneIndices::commits(const TraceRecord& record, TracedLife& life, std::uint64_t index) {
    invariant_.seen();
    const TraceEventId event = TraceEventId::of(record);
    if (index < life.commit) {
        invariant_.violate(event,
                           life.committed_by,
                           fmt::format("the commit index of n{} went from {} back to {}",
                                       record.node,
                                       life.commit,
                                       index));
    }
    if (index >= life.commit) {
        life.commit = index;
        life.committed_by = event;
    }
}

void MonotoneIndices::applies(const TraceRecord& record, TracedLife& life, std::uint64_t first) {
    invariant_.seen();
    if (first <= life.applied) {
        invariant_.violate(TraceEventId::of(record),
                           life.applied_by,
                           fmt::format("n{} applied index {} after it had applied index {}",
                                       record.node,
                                       first,
                                       life.applied));
    }
}

void MonotoneIndices::installs(const TraceRecord& record, TracedLife& life, std::uint64_t index) {
    invariant_.seen();
    if (index < life.applied) {
        invariant_.violate(TraceEventId::of(record),
                           life.applied_by,
                           fmt::format("n{} installed a snapshot up to index {} after it had "
                                       "applied index {}",
                                       record.node,
                                       index,
                                       life.applied));
    }
}

}  // namespace squall::checker
