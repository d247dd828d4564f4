// Compares the promises in a node's messages with the state that it recovers. An acknowledged entry
// is owed until a later leader may have replaced it.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "checker/rules/cluster.hpp"

namespace squall::checker::rules {

/// Records a term, and a vote if there is one, that must survive a restart.
void promise(Node& node, Vote vote, const Claim& claim);

/// The exact log that a node owes, for sources with steps.
class OwedLog {
  public:
    void write(const LogWrite& write);
    void acknowledge(Index index);
    /// Continues from the recovered log. Returns a replaced entry that has come back, if any.
    std::optional<LogId> restart(const Recovered& found);

    /// Its term is 0 if a snapshot covers it.
    [[nodiscard]] LogId owed() const { return owed_; }

    /// Returns 0 if the log does not have that index.
    [[nodiscard]] Term term_at(Index index) const;

  private:
    void truncate_from(Index index);

    LogId owed_;
    Index first_ = 1;
    std::deque<Term> terms_;
    std::map<LogId, Index> deleted_;  ///< With the first index of their truncation.
    std::set<LogId> replaced_;        ///< Their replacements were acknowledged.
};

/// `log` is null without steps.
void check_recovery(Cluster& cluster,
                    const Node& node,
                    const TraceEventId& start,
                    const Recovered& found,
                    OwedLog* log);

}  // namespace squall::checker::rules
