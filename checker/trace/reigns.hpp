// Checks that a leader's term is durable before it replicates entries; part of TraceChecker.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "checker/trace/invariant.hpp"
#include "checker/trace/trace.hpp"

namespace squall::checker {

/// A candidate may request votes while it syncs its term. But a leader that forgets a term in which
/// it has sent entries can win that term again, and then create other entries with the same index
/// and term. The traces may arrive one node after another, so the verdict waits until the end.
class ForgottenReigns {
  public:
    void leads(const TraceRecord& record, std::uint64_t term);
    void appended(const TraceRecord& record, const TraceAppend& append);
    void started(const TraceRecord& record, const TraceInit& init);

    /// Returns the check of `invariant`, with a violation for each such term.
    [[nodiscard]] Check added_to(TraceInvariant invariant) const;

  private:
    struct Reign {
        std::optional<TraceEventId> elected;
        std::optional<TraceEventId> forgotten;  ///< The `init` with an earlier term.
        bool repeated = false;  ///< A second life led the term, and may have sent the entries.
        std::vector<NodeId> holders;  ///< Two at most, which include a follower if any has entries.
    };

    std::map<std::uint64_t, Reign> reigns_;   ///< By term.
    std::map<NodeId, std::uint64_t> latest_;  ///< The term that a node led last in its latest life.
};

}  // namespace squall::checker
