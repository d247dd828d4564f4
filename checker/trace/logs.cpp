#include "checker/trace/logs.hpp"

#include <utility>

#include <fmt/format.h>

namespace squall::checker {

void TracedLog::append(const TraceAppend& append) {
    if (terms_.empty() || append.first < first_ || append.first > end()) {
        first_ = append.first;
        terms_.clear();
    }
    terms_.resize(append.first - first_);
    terms_.insert(terms_.end(), append.terms.begin(), append.terms.end());
}

void TracedLog::install(std::uint64_t index, std::uint64_t term) {
    // An entry of an earlier term cannot follow the snapshot, so it was discarded.
    if (!terms_.empty() && first_ == index + 1 && terms_.front() >= term) {
        first_ = index;
        terms_.insert(terms_.begin(), term);
    } else if (term_at(index) == term) {
        terms_.erase(terms_.begin(), terms_.begin() + static_cast<std::ptrdiff_t>(index - first_));
        first_ = index;
    } else {
        reset(index, term);
    }
}

void LogInvariants::appended(const TraceRecord& record,
                             TracedLife& life,
                             const TraceAppend& append) {
    const TraceEventId event = TraceEventId::of(record);
    if (life.leads) {
        append_only_.seen();
        if (append.first < life.log.end()) {
            append_only_.violate(event,
                                 life.leads_since,
                                 fmt::format("n{} led and replaced its own entries from index {} "
                                             "on",
                                             record.node,
                                             append.first));
        }
        if (!append.terms.empty() && append.terms.back() < life.leads_term) {
            life.foreign_append = {TraceEventId::of(record), append.terms.back()};
        }
    }
    life.appended_term = append.terms.empty() ? 0 : append.terms.back();
    life.log.append(append);
    life.unconfirmed.erase(life.unconfirmed.lower_bound(append.first), life.unconfirmed.end());
    const bool doubtful = life.snapshot_untold(append.first);
    life.committed_since_append = false;
    for (std::size_t i = 0; i < append.terms.size(); ++i) {
        const std::uint64_t index = append.first + i;
        if (i == 0 && doubtful) {
            life.unconfirmed[index] = {append.terms[i], event};
        } else if (const auto before = life.log.term_at(index - 1)) {
            follows(event, index, append.terms[i], *before);
        }
    }
}

/// A program may trace its role at the start or at the end of a step. An append may therefore begin
/// with entries that the node received as a follower, or belong to the leader that deposed it.
/// Only a later commit in the same term shows that the node still led.
void LogInvariants::still_leads(const TraceRecord& record, TracedLife& life, std::uint64_t term) {
    if (const auto foreign = std::exchange(life.foreign_append, std::nullopt);
        foreign && term == life.leads_term) {
        append_only_.violate(foreign->first,
                             life.leads_since,
                             fmt::format("n{} led term {} and appended an entry of term {}",
                                         record.node,
                                         life.leads_term,
                                         foreign->second),
                             Anomaly::impossible_term);
    }
}

void LogInvariants::current_term(const TraceRecord& record,
                                 const TracedLife& life,
                                 std::uint64_t term) {
    if (term < life.appended_term) {
        matching_.violate(TraceEventId::of(record),
                          fmt::format("n{} was in term {} with an entry of term {} in its log",
                                      record.node,
                                      term,
                                      life.appended_term),
                          Anomaly::impossible_term);
    }
}

/// Log matching, one step: the entry (index, term) has the same predecessor everywhere. By
/// induction two logs that hold it agree on all that precedes it.
void LogInvariants::follows(const TraceEventId& event,
                            std::uint64_t index,
                            std::uint64_t term,
                            std::uint64_t before,
                            std::int64_t origin) {
    matching_.seen();
    const auto [known, first] =
        predecessors_.try_emplace({index, term}, Predecessor{before, event});
    if (!first && known->second.term != before) {
        matching_.violate(event,
                          known->second.event,
                          fmt::format("entry {} of term {} follows an entry of term {} on n{} but "
                                      "of term {} on n{}",
                                      own_index(index, origin),
                                      term,
                                      before,
                                      event.node,
                                      known->second.term,
                                      known->second.event.node));
    } else if (first && before > term) {
        matching_.violate(
            event,
            fmt::format("entry {} of term {} follows an entry of the later term {} on n{}",
                        own_index(index, origin),
                        term,
                        before,
                        event.node),
            Anomaly::impossible_term);
    }
}

void LogInvariants::confirm(TracedLife& life, std::uint64_t index, std::uint64_t term) {
    const auto found = life.unconfirmed.find(index + 1);
    if (found != life.unconfirmed.end()) {
        follows(found->second.event, found->first, found->second.term, term);
    }
    life.unconfirmed.erase(life.unconfirmed.begin(), life.unconfirmed.upper_bound(index + 1));
}

}  // namespace squall::checker
