#include "checker/rules/promises.hpp"

#include <fmt/format.h>

#include "history/assert.hpp"

namespace squall::checker::rules {

namespace {

/// A longer truncation is represented by its first entries.
constexpr std::size_t deleted_entries_max = 1000;

std::optional<Term> recovered_term(const Recovered& found, Index index) {
    const bool known = index > found.snapshot && index <= found.last.index &&
                       found.last.index - index < found.terms.size();
    return known ? std::optional(found.terms[found.terms.size() - 1 - (found.last.index - index)])
                 : std::nullopt;
}

}  // namespace

void promise(Node& node, Vote vote, const Claim& claim) {
    if (vote.term > node.promised.term ||
        (vote.term == node.promised.term && vote.candidate != 0)) {
        node.promised = vote;
        node.promised_by = claim;
    }
}

Term OwedLog::term_at(Index index) const {
    return index >= first_ && index - first_ < terms_.size() ? terms_[index - first_] : 0;
}

void OwedLog::truncate_from(Index index) {
    if (owed_.index >= index) {
        owed_ = {term_at(index - 1), index - 1};
    }
    if (index >= first_ && index - first_ < terms_.size()) {
        for (Index each = index;
             each < first_ + terms_.size() && deleted_.size() < deleted_entries_max;
             ++each) {
            deleted_.insert_or_assign({term_at(each), each}, index);
        }
        terms_.resize(index - first_);
    }
}

void OwedLog::write(const LogWrite& write) {
    const Index index = write.entry.index;
    switch (write.action) {
        case LogWrite::Action::append:
            first_ = terms_.empty() ? index : first_;
            truncate_from(index);
            terms_.push_back(write.entry.term);
            if (!deleted_.empty() || !replaced_.empty()) {
                deleted_.erase(write.entry);
                replaced_.erase(write.entry);
            }
            break;
        case LogWrite::Action::truncate_from:
            truncate_from(index);
            break;
        case LogWrite::Action::replace_by_snapshot:
            truncate_from(index + 1);
            first_ = index + 1;
            terms_.clear();
            break;
        case LogWrite::Action::compact_to:
            for (; !terms_.empty() && first_ <= index; ++first_) {
                terms_.pop_front();
            }
            break;
    }
}

void OwedLog::acknowledge(Index index) {
    // A replacement is durable only if the truncation before it is.
    for (auto each = deleted_.begin(); each != deleted_.end();) {
        if (each->second <= index && replaced_.size() < deleted_entries_max) {
            replaced_.insert(each->first);
            each = deleted_.erase(each);
        } else {
            ++each;
        }
    }
    if (index > owed_.index && (index < first_ + terms_.size() || terms_.empty())) {
        owed_ = {term_at(index), index};
    }
}

std::optional<LogId> OwedLog::restart(const Recovered& found) {
    SQUALL_ASSERT(found.terms.size() <= found.last.index + 1);
    deleted_.clear();  // The crash may have preceded these truncations.
    first_ = found.last.index + 1 - found.terms.size();
    terms_.assign(found.terms.begin(), found.terms.end());
    owed_.index = std::min(owed_.index, std::max(found.snapshot, found.last.index));
    std::erase_if(replaced_, [&](LogId entry) { return entry.index <= found.snapshot; });
    const auto back = std::ranges::find_if(
        replaced_, [&](LogId entry) { return recovered_term(found, entry.index) == entry.term; });
    return back == replaced_.end() ? std::nullopt : std::optional(*back);
}

void check_recovery(Cluster& cluster,
                    const Node& node,
                    const TraceEventId& start,
                    const Recovered& found,
                    OwedLog* log) {
    const auto report = [&](Rule rule, const std::string& predicate) {
        if (cluster.findings.applies(rule)) {
            cluster.findings.add(
                rule,
                {.node = node.name,
                 .reason = fmt::format(
                     "n{} {} (start of incarnation {})", node.name, predicate, start.incarnation),
                 .event = start,
                 .messages =
                     cluster.quote({rule == Rule::persistent_vote ? node.promised_by
                                                                  : node.acknowledged.claim})});
        }
    };
    const Vote& vote = node.promised;
    if (found.vote.term < vote.term) {
        report(Rule::persistent_vote,
               fmt::format("had spoken in term {}, but its disk knows only term {}",
                           vote.term,
                           found.vote.term));
    } else if (found.vote.term == vote.term && vote.candidate != 0 && found.vote != vote) {
        report(Rule::persistent_vote,
               fmt::format("had given n{} its vote in term {}, but its disk says {}",
                           vote.candidate,
                           vote.term,
                           found.vote.candidate == 0 ? "no node"
                                                     : fmt::format("n{}", found.vote.candidate)));
    }
    const Acknowledgement* inferred = node.owes(node.acknowledged.term + 1);
    LogId owed = inferred == nullptr ? LogId{} : inferred->entry;
    owed = log == nullptr ? owed : log->owed();
    const auto lost = [&](const std::string& fact) {
        report(Rule::persistent_log,
               fmt::format("had acknowledged index {} of term {}, but its disk {}",
                           owed.index,
                           owed.term,
                           fact));
    };
    if (const Index last = std::max(found.snapshot, found.last.index); owed.index > last) {
        lost(fmt::format("ends at index {}", last));
    } else if (const auto term = recovered_term(found, owed.index);
               term && owed.term != 0 && *term != owed.term) {
        lost(fmt::format("has term {} there", *term));
    } else if (!term && owed.index > found.snapshot && found.last.term < owed.term) {
        lost(fmt::format("ends in term {}", found.last.term));
    }
    if (const std::optional<LogId> back = log == nullptr ? std::nullopt : log->restart(found)) {
        report(Rule::persistent_log,
               fmt::format("had acknowledged the replacement of index {} of term {}, but its disk "
                           "has the old entry again",
                           back->index,
                           back->term));
    }
}

}  // namespace squall::checker::rules
