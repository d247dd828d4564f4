// Checks that a restart keeps the entries that the node had reported as durable; part of
// TraceChecker.
#pragma once

#include <cstdint>
#include <map>

#include "checker/trace/invariant.hpp"
#include "checker/trace/trace.hpp"

namespace squall::checker {

/// Only entries count that the node has also applied. No Raft truncates those, so the
/// verdict holds even if a crash took the end of the trace with it.
class KeptEntries {
  public:
    /// Adds a violation to `invariant` if the record shows that its node has recovered too little.
    void add(const TraceRecord& record, TraceInvariant& invariant);

  private:
    struct Log {
        std::uint64_t durable = 0;
        std::uint64_t applied = 0;
        std::uint64_t kept = 0;  ///< The highest index that was both.
        TraceEventId durable_by{};
        TraceEventId kept_by{};
    };

    std::map<NodeId, Log> logs_;  ///< Of each node's latest life.
};

}  // namespace squall::checker
