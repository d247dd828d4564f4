#include "harness/systems/dialect/offsets.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <vector>

namespace squall::harness::dialect {
namespace {

std::int64_t excess_over(checker::rules::Index index, checker::rules::Index base) {
    return static_cast<std::int64_t>(index) - static_cast<std::int64_t>(base);
}

/// Returns the last entry of a candidate. If it states one less, a single entry has index 0.
std::optional<checker::rules::LogId> last_entry_of(const checker::rules::Message& request) {
    return request.impossible && request.impossible->index == 0 ? request.impossible : request.log;
}

}  // namespace

checker::rules::Message with_offsets(checker::rules::Message message, const Offsets& offsets) {
    using checker::rules::Index;
    using enum checker::rules::Kind;
    const auto add = [](Index& index, std::int64_t amount) {
        index = static_cast<Index>(
            std::max<std::int64_t>(0, static_cast<std::int64_t>(index) + amount));
    };
    if (message.commit) {
        add(*message.commit, offsets.commit);
    }
    if (message.index && message.kind == append_response) {
        add(*message.index, offsets.match);
    }
    if (message.kind == vote_request && offsets.candidate > 0 && last_entry_of(message)) {
        message.log = last_entry_of(message);
        message.impossible.reset();
    }
    if (message.log && *message.log != checker::rules::LogId{}) {
        add(message.log->index, message.kind == append_request ? offsets.previous : 0);
        add(message.log->index, message.kind == vote_request ? offsets.candidate : 0);
        add(message.log->index, message.kind == snapshot ? offsets.snapshot : 0);
    }
    return message;
}

void OffsetEvidence::sent(const Message& message) {
    using enum checker::rules::Kind;
    if (message.kind == vote_request) {
        follow_candidate(message);
    } else if (is_leader_request(message.kind)) {
        snapshots_ = snapshots_ || message.kind == snapshot;
        leaders_.emplace(message.from, message.term);
        hold(message.from, message);
        follow_commit(message);
    }
    if (message.kind != append_request || !message.log) {
        return;
    }
    if (const Index previous = message.log->index; previous > 0) {
        previous_min_ = previous_min_ == 0 ? previous : std::min(previous_min_, previous);
    } else if (!message.entries.empty()) {
        first_ends_.insert(message.entries.size());
    }
}

void OffsetEvidence::delivered(const Message& message) {
    if (is_leader_request(message.kind)) {
        hold(message.to, message);
    }
}

void OffsetEvidence::hold(NodeId node, const Message& request) {
    if (!request.log) {
        return;
    }
    const auto raise = [&](checker::rules::Term term, Index index) {
        Index& held = held_[{node, term}];
        held = std::max(held, index);
    };
    if (request.kind == checker::rules::Kind::snapshot) {
        raise(request.log->term, request.log->index);
    }
    const auto& entries = request.entries;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        if (i + 1 == entries.size() || entries[i + 1].term != entries[i].term) {
            raise(entries[i].term == 0 ? request.term : entries[i].term,
                  request.log->index + i + 1);
        }
    }
}

void OffsetEvidence::follow_candidate(const Message& request) {
    const auto last = last_entry_of(request);
    const auto held = last ? held_.find({request.from, last->term}) : held_.end();
    if (!last || held == held_.end()) {
        return;
    }
    // A former leader may have entries that it never sent.
    const std::int64_t excess = excess_over(last->index, held->second);
    if (excess < 0 || !leaders_.contains(held->first)) {
        candidate_excess_ = std::max(candidate_excess_.value_or(excess), excess);
    }
}

void OffsetEvidence::follow_commit(const Message& request) {
    if (request.log) {
        end_ = std::max(end_, {request.term, request.log->index + request.entries.size()});
    }
    const Index commit = request.commit.value_or(0);
    if (commit == 0) {
        commit_was_zero_ = commit_was_zero_ || request.commit;
        return;
    }
    if (!commit_excess_max_) {
        commit_excess_max_ = excess_over(commit, commit_was_zero_ ? 1 : 0);
    }
    if (request.term != end_.term) {
        return;
    }
    const std::int64_t excess = excess_over(commit, end_.index);
    any_excess_ = std::max(any_excess_.value_or(excess), excess);
    const std::pair stated(end_, commit);
    if ((!request.log || request.log->index == end_.index) &&
        std::exchange(heartbeats_[request.to], stated) == stated) {
        if (excess >= 0) {
            excesses_[end_] = excess;
        }
        // A larger excess is no constant offset.
        if (excess <= std::max<std::int64_t>(1, *commit_excess_max_)) {
            idle_excess_ = std::max(idle_excess_.value_or(excess), excess);
        }
    }
}

std::optional<std::int64_t> OffsetEvidence::idle_excess(std::int64_t previous) const {
    return idle_excess_ >= previous ? std::optional(idle_excess_.value_or(0) - previous)
                                    : std::nullopt;
}

bool OffsetEvidence::commit_counts() const {
    const auto counting =
        std::ranges::count_if(excesses_, [](const auto& period) { return period.second == 1; });
    return idle_excess_ == 1 && 2 * counting > std::ssize(excesses_);
}

/// The lowest nonzero position follows a first batch or the first entry. That it equals the end of
/// a first batch proves nothing, because a new leader may probe any position before it sends one.
std::set<std::int64_t> OffsetEvidence::previous_offsets() const {
    constexpr std::size_t offsets_max = 4;
    std::set<std::int64_t> offsets{0};
    if (previous_min_ > 1) {
        offsets.insert({-1, excess_over(1, previous_min_)});
    }
    for (auto end = std::make_reverse_iterator(first_ends_.lower_bound(previous_min_));
         end != first_ends_.rend() && offsets.size() <= offsets_max;
         ++end) {
        offsets.insert(excess_over(*end, previous_min_));
    }
    return offsets;
}

std::set<std::int64_t> OffsetEvidence::commit_offsets(std::int64_t previous) const {
    // Under load, a large offset resembles a premature commit until it passes the end of the log.
    constexpr std::int64_t small = 4;
    const std::int64_t possible = commit_excess_max_.value_or(0);
    const std::int64_t widest = any_excess_ > previous ? possible : std::min(possible, small);
    return {0, -1, -widest, -idle_excess(previous).value_or(-previous)};
}

std::vector<Offsets> OffsetEvidence::plausible() const {
    std::set<Offsets> found;
    const auto add = [&](Offsets offsets) {
        for (const int snapshot : {0, -1, 1, -2, 2}) {
            offsets.snapshot = snapshots_ ? snapshot : 0;
            offsets.match = 0;
            found.insert(offsets);
            offsets.match = offsets.previous;
            found.insert(offsets);
        }
    };
    for (const std::int64_t previous : previous_offsets()) {
        // The evidence for the other fields rests on the positions of appends.
        const std::int64_t candidate = previous - candidate_excess_.value_or(0);
        for (const std::int64_t commit : commit_offsets(previous)) {
            add({.commit = commit, .previous = previous});
            // A candidate that is further behind has lost entries, or has not accepted them.
            add({.commit = commit,
                 .previous = previous,
                 .candidate = candidate > 1 ? 0 : candidate});
        }
    }
    std::vector<Offsets> ordered(found.begin(), found.end());
    std::ranges::stable_sort(ordered, std::greater<>(), [](const Offsets& each) {
        const std::array fields{
            each.commit, each.previous, each.match, each.candidate, each.snapshot};
        return std::ranges::count(fields, 0);
    });
    return ordered;
}

}  // namespace squall::harness::dialect
