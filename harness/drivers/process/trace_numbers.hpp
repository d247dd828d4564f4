// Programs that are called n0, n1, ... number themselves in their traces as they like: n0 may be 0,
// or 1 as with `raft-node --stdio`. Squall's own number of n0 is the last one (NodeNames); here the
// traces get those, so that a trace, the history and the faults speak of the same nodes.
#pragma once

#include <map>
#include <string>

#include "checker/trace/trace.hpp"
#include "harness/run/node_names.hpp"

namespace squall::harness::process {

class TraceNumbers {
  public:
    /// Looks at the first line of each node's trace. Where nodes are called from 1, numbers are
    /// taken as they are, except for the new ids of replaced nodes (server_ids.hpp).
    TraceNumbers(const std::string& run_directory, const NodeNames& names);

    /// With Squall's numbers.
    [[nodiscard]] checker::TraceRecord translated(checker::TraceRecord record) const;

  private:
    [[nodiscard]] history::NodeId ours(history::NodeId theirs) const;

    std::map<history::NodeId, history::NodeId> ours_;  ///< Empty: the same.
};

}  // namespace squall::harness::process
