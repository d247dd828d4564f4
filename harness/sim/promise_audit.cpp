#include "harness/sim/promise_audit.hpp"

#include <algorithm>
#include <variant>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"

namespace squall::harness::sim {

using raft::Index;
using raft::NodeId;
using raft::Term;

namespace {

constexpr std::size_t sentences_max = 10;
/// Deleted entries of a node that are remembered; more at once are no longer told apart.
constexpr std::size_t deleted_max = 1000;

}  // namespace

FoundOnDisk FoundOnDisk::of(const raft::Recovered& recovered) {
    FoundOnDisk found;
    found.hard_state = recovered.hard_state;
    found.snapshot = recovered.snapshot ? recovered.snapshot->last : raft::LogId{};
    found.first =
        recovered.entries.empty() ? found.snapshot.index + 1 : recovered.entries.front().index;
    for (const raft::Entry& entry : recovered.entries) {
        found.terms.push_back(entry.term);
    }
    return found;
}

Index FoundOnDisk::last() const {
    return std::max(snapshot.index, first + terms.size() - 1);
}

std::optional<Term> FoundOnDisk::term_at(Index index) const {
    if (index < first || index >= first + terms.size()) {
        return std::nullopt;
    }
    return terms[index - first];
}

void PromiseAudit::asked(NodeId node, std::span<const raft::Persist> writes) {
    if (writes.empty()) {
        return;
    }
    Word& word = words_[node];
    for (const raft::Persist& write : writes) {
        word.term = write.hard_state ? write.hard_state->term : word.term;
        if (write.snapshot && write.discard_log) {
            replace_from(word, write.snapshot->last.index + 1);
            word.first = write.snapshot->last.index + 1;
            word.terms.clear();
        }
        if (write.truncate_from) {
            replace_from(word, *write.truncate_from);
        }
        for (const raft::Entry& entry : write.append) {
            if (word.terms.empty()) {
                word.first = entry.index;
            }
            replace_from(word, entry.index);
            word.terms.push_back(entry.term);
            if (!word.deleted.empty() || !word.gone.empty()) {
                word.deleted.erase(entry.id());
                word.gone.erase(entry.id());
            }
        }
        while (write.compact_to && !word.terms.empty() && word.first <= *write.compact_to) {
            word.terms.pop_front();
            ++word.first;
        }
    }
}

/// Entries from `index` on are no longer owed.
void PromiseAudit::replace_from(Word& word, Index index) {
    if (word.acknowledged.index >= index) {
        word.acknowledged = {term_at(word, index - 1), index - 1};
    }
    if (index >= word.first && index - word.first < word.terms.size()) {
        for (Index each = index; each < word.first + word.terms.size(); ++each) {
            if (word.deleted.size() < deleted_max) {
                word.deleted.insert_or_assign({term_at(word, each), each}, index);
            }
        }
        word.terms.resize(index - word.first);
    }
}

Term PromiseAudit::term_at(const Word& word, Index index) {
    const bool known = index >= word.first && index - word.first < word.terms.size();
    return known ? word.terms[index - word.first] : 0;
}

void PromiseAudit::said(const raft::Envelope& envelope) {
    if (const auto* vote = std::get_if<raft::VoteReply>(&envelope.message)) {
        if (vote->granted && !vote->pre_vote) {
            promise(words_[envelope.from], vote->request_term, envelope.to);
            ++promises_;
        }
    } else if (const auto* campaign = std::get_if<raft::VoteRequest>(&envelope.message)) {
        if (!campaign->pre_vote) {
            promise(words_[envelope.from], campaign->term, envelope.from);
            ++promises_;
        }
    } else if (const auto* append = std::get_if<raft::AppendReply>(&envelope.message)) {
        if (append->success) {
            acknowledge(words_[envelope.from], append->term, append->match);
            ++promises_;
        }
    } else if (const auto* snapshot = std::get_if<raft::SnapshotReply>(&envelope.message)) {
        if (snapshot->installed) {
            acknowledge(words_[envelope.from], snapshot->term, snapshot->match);
            ++promises_;
        }
    }
}

void PromiseAudit::promise(Word& word, Term term, NodeId vote) {
    if (term > word.vote.term) {
        word.vote = {term, vote};
    } else if (term == word.vote.term && vote != raft::no_node) {
        word.vote.to = vote;
    }
}

void PromiseAudit::acknowledge(Word& word, Term term, Index index) {
    // What an earlier term's reply speaks of may have been replaced since.
    if (term < word.term) {
        return;
    }
    promise(word, term, raft::no_node);
    // An entry in the place of others is on the disk only if they are not.
    for (auto each = word.deleted.begin(); each != word.deleted.end();) {
        if (each->second <= index && word.gone.size() < deleted_max) {
            word.gone.insert(each->first);
            each = word.deleted.erase(each);
        } else {
            ++each;
        }
    }
    const Index end = word.first + word.terms.size();
    if (index > word.acknowledged.index && (index < end || word.terms.empty())) {
        word.acknowledged = {term_at(word, index), index};
    }
}

void PromiseAudit::started(NodeId node, std::uint64_t incarnation, const FoundOnDisk& found) {
    Word& word = words_[node];
    restarts_ += incarnation > 1 ? 1 : 0;
    const raft::HardState& state = found.hard_state;
    if (state.term < word.vote.term) {
        broken(node,
               incarnation,
               fmt::format("had spoken in term {}, but its disk knows only term {}",
                           word.vote.term,
                           state.term));
    } else if (state.term == word.vote.term && word.vote.to != raft::no_node &&
               state.voted_for != word.vote.to) {
        broken(node,
               incarnation,
               fmt::format("had given n{} its vote in term {}, but its disk says {}",
                           word.vote.to,
                           word.vote.term,
                           state.voted_for == raft::no_node ? std::string("no node")
                                                            : fmt::format("n{}", state.voted_for)));
    }
    const raft::LogId& owed = word.acknowledged;
    if (owed.index > found.last()) {
        broken(node,
               incarnation,
               fmt::format("had acknowledged index {} of term {}, but its disk ends at index {}",
                           owed.index,
                           owed.term,
                           found.last()));
    } else if (owed.index > found.snapshot.index && owed.term != 0 &&
               found.term_at(owed.index) != owed.term) {
        broken(node,
               incarnation,
               fmt::format("had acknowledged index {} of term {}, but its disk has term {} there",
                           owed.index,
                           owed.term,
                           found.term_at(owed.index).value_or(0)));
    }
    find_deleted(node, incarnation, found);
    word.term = state.term;
    word.first = found.first;
    word.terms.assign(found.terms.begin(), found.terms.end());
    word.acknowledged.index = std::min(word.acknowledged.index, found.last());
}

void PromiseAudit::find_deleted(NodeId node, std::uint64_t incarnation, const FoundOnDisk& found) {
    Word& word = words_[node];
    word.deleted.clear();  // Whether the disk got so far is not known.
    for (const raft::LogId& entry : word.gone) {
        if (entry.index > found.snapshot.index && found.term_at(entry.index) == entry.term) {
            broken(node,
                   incarnation,
                   fmt::format("had acknowledged the replacement of index {} of term {}, but its "
                               "disk has the old entry again",
                               entry.index,
                               entry.term));
            break;
        }
    }
    std::erase_if(word.gone,
                  [&](const raft::LogId& entry) { return entry.index <= found.snapshot.index; });
}

void PromiseAudit::broken(NodeId server, std::uint64_t incarnation, const std::string& what) {
    const history::NodeId node = node_of(server);
    if (broken_.empty()) {
        first_broken_ = {node, incarnation, 0};
    }
    if (broken_.size() < sentences_max) {
        broken_.push_back(fmt::format("n{} {} (start of incarnation {})", node, what, incarnation));
    }
}

checker::Check PromiseAudit::check() const {
    checker::Check check;
    check.name = "durable-acknowledgement";
    check.detector = "trace";
    if (!broken_.empty()) {
        check.verdict = checker::Verdict::invalid;
        check.reason = broken_.front();
        check.details = broken_;
        check.traced = {first_broken_};
    } else if (promises_ == 0) {
        check.verdict = checker::Verdict::unknown;
        check.reason = "no node promised anything";
    } else {
        check.idle = restarts_ == 0;
        check.details.push_back(fmt::format("{} promises, {} restarts", promises_, restarts_));
    }
    return check;
}

}  // namespace squall::harness::sim
