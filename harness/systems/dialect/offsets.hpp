// Derives from the traffic the offsets by which a guessed mapping may be wrong. Pure.
//
// An empty log is often written as 0 whatever a field counts, so the first messages cannot show
// every offset. Idle leaders decide that of the commit field: once everything is replicated, an
// index equals the last index of the log, and a count exceeds it.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checker/rules/message.hpp"

namespace squall::harness::dialect {

/// Amounts that are added to decoded indices. The empty log keeps index 0.
struct Offsets {
    std::int64_t commit = 0;
    std::int64_t previous = 0;   ///< The index before the entries of an append.
    std::int64_t match = 0;      ///< It was calibrated with `previous`, and may share its offset.
    std::int64_t candidate = 0;  ///< The last index in a vote request.
    std::int64_t snapshot = 0;

    friend auto operator<=>(const Offsets&, const Offsets&) = default;
};

[[nodiscard]] checker::rules::Message with_offsets(checker::rules::Message message,
                                                   const Offsets& offsets);

class OffsetEvidence {
  public:
    using Message = checker::rules::Message;

    void sent(const Message& message);
    void delivered(const Message& message);

    /// Returns the offsets that are worth trying, those in fewer fields first.
    [[nodiscard]] std::vector<Offsets> plausible() const;

    /// Returns the most by which the commit field of an idle leader has exceeded its last index, if
    /// the positions of appends have this offset. Nothing: it has never reached that index.
    [[nodiscard]] std::optional<std::int64_t> idle_excess(std::int64_t previous) const;

    /// Whether that is one, and was so in most idle periods.
    [[nodiscard]] bool commit_counts() const;

  private:
    using Index = checker::rules::Index;
    using LogId = checker::rules::LogId;
    using NodeId = history::NodeId;

    void follow_commit(const Message& request);
    void follow_candidate(const Message& request);
    void hold(NodeId node, const Message& request);
    [[nodiscard]] std::set<std::int64_t> previous_offsets() const;
    [[nodiscard]] std::set<std::int64_t> commit_offsets(std::int64_t previous) const;

    LogId end_;  ///< The newest leader's term, and the last index that it has sent.
    /// By receiver: `end_` and the commit field of the latest request without entries.
    std::map<NodeId, std::pair<LogId, Index>> heartbeats_;
    /// By the `end_` of each idle period: how far the commit field exceeded it.
    std::map<LogId, std::int64_t> excesses_;
    /// The highest such excess, and that of all requests. An offset in `end_` makes them negative.
    std::optional<std::int64_t> idle_excess_;
    std::optional<std::int64_t> any_excess_;
    bool commit_was_zero_ = false;
    std::optional<std::int64_t> commit_excess_max_;  ///< That the first nonzero value allows.

    std::set<Index> first_ends_;  ///< Of the appends that start the log.
    Index previous_min_ = 0;      ///< The lowest nonzero one.

    /// By node and term of an entry: the highest index that the node has sent or received.
    std::map<std::pair<NodeId, checker::rules::Term>, Index> held_;
    std::set<std::pair<NodeId, checker::rules::Term>> leaders_;
    std::optional<std::int64_t> candidate_excess_;  ///< The highest one over `held_`.
    bool snapshots_ = false;
};

}  // namespace squall::harness::dialect
