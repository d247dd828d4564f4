// Invariants about logs over the traces of a cluster, and what a trace tells of a node's log; parts
// of TraceChecker.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/trace/invariant.hpp"
#include "checker/trace/trace.hpp"
#include "history/random.hpp"

namespace squall::checker {

/// What is known of a node's in-memory log: the terms of a contiguous stretch of it.
class TracedLog {
  public:
    void reset(std::uint64_t index, std::uint64_t term) {
        first_ = index;
        terms_.assign(1, term);
    }

    void append(const TraceAppend& append);

    /// A snapshot up to `index` is in place: what follows an entry that it contains stays (figure
    /// 13, rule 6), also what came before the snapshot was durable, and so before it was told of.
    void install(std::uint64_t index, std::uint64_t term);

    [[nodiscard]] std::uint64_t first() const { return first_; }

    [[nodiscard]] std::uint64_t end() const { return first_ + terms_.size(); }

    [[nodiscard]] std::optional<std::uint64_t> term_at(std::uint64_t index) const {
        return index < first_ || index >= end() ? std::nullopt
                                                : std::optional{terms_[index - first_]};
    }

    /// For an index in [first, end).
    [[nodiscard]] std::uint64_t term_within(std::uint64_t index) const {
        return terms_[index - first_];
    }

  private:
    std::uint64_t first_ = 0;
    std::vector<std::uint64_t> terms_;
};

/// One life of a node, as far as its trace has been read.
struct TracedLife {
    std::uint64_t incarnation = 0;
    bool started = false;
    bool leads = false;
    bool strict = false;  ///< See TraceChecker::require_strict_conventions.
    /// The last index of the recovered log; 0 after the first commit.
    std::uint64_t recovered = 0;
    TracedLog log;
    std::uint64_t commit = 0;
    TraceEventId committed_by;
    bool committed_since_append = false;
    std::uint64_t applied = 0;
    TraceEventId applied_by;
    /// When the term of the leader's role began.
    TraceEventId leads_since;

    /// Entries by index whose predecessor's term only its application will tell.
    struct Unconfirmed {
        std::uint64_t term = 0;
        TraceEventId event;
    };

    std::map<std::uint64_t, Unconfirmed> unconfirmed;

    /// Entries from `first` on may stand behind a snapshot of which the trace does not tell yet: a
    /// follower that receives one moves its commit index there and replaces its log at once, but
    /// tells of it only when it is durable. `log` may then still have what was replaced.
    [[nodiscard]] bool snapshot_untold(std::uint64_t first) const {
        return committed_since_append && first == commit + 1 && applied < commit;
    }

    std::uint64_t leads_term = 0;
    std::uint64_t appended_term = 0;  ///< Of the last entry that it appended.
    /// An append since it became leader that ended in an earlier term, and that term.
    std::optional<std::pair<TraceEventId, std::uint64_t>> foreign_append{};
};

/// Leader append-only and log matching (§5.3).
class LogInvariants {
  public:
    /// The node appends; brings its log up to date.
    void appended(const TraceRecord& record, TracedLife& life, const TraceAppend& append);

    /// The node's entry at this index certainly has this term: what was appended after it in doubt
    /// can be judged.
    void confirm(TracedLife& life, std::uint64_t index, std::uint64_t term);

    /// The node reports its current term, which none of the entries that it appended may exceed.
    void current_term(const TraceRecord& record, const TracedLife& life, std::uint64_t term);

    /// The node commits as the leader of `term`.
    void still_leads(const TraceRecord& record, TracedLife& life, std::uint64_t term);

    /// The entry at `index` has `term`, and its predecessor has the term `before`. See
    /// `own_index` for `origin`.
    void follows(const TraceEventId& event,
                 std::uint64_t index,
                 std::uint64_t term,
                 std::uint64_t before,
                 std::int64_t origin = 0);

    void ignore(Anomaly anomaly) {
        matching_.ignore(anomaly);
        append_only_.ignore(anomaly);
    }

    [[nodiscard]] const TraceInvariant& matching() const { return matching_; }

    [[nodiscard]] const TraceInvariant& append_only() const { return append_only_; }

  private:
    using Entry = std::pair<std::uint64_t, std::uint64_t>;  ///< Index and term.

    struct Hash {
        std::size_t operator()(const Entry& entry) const {
            return history::mix(history::mix(entry.first) ^ entry.second);
        }
    };

    struct Predecessor {
        std::uint64_t term = 0;
        TraceEventId event;  ///< That told it first.
    };

    TraceInvariant matching_{"log-matching", "Log Matching (§5.3)", "append"};
    TraceInvariant append_only_{
        "leader-append-only", "Leader Append-Only (§5.3)", "leader's append"};
    std::unordered_map<Entry, Predecessor, Hash> predecessors_;
};

}  // namespace squall::checker
