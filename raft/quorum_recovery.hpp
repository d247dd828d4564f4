// Recovery from the permanent loss of a majority: one survivor becomes the only voter of a new
// cluster that continues its log. Writes that it lacks are lost, and its uncommitted entries take
// effect.
#pragma once

#include <cstdint>

#include "raft/persist.hpp"
#include "raft/types.hpp"

namespace squall::raft {

struct QuorumRecovery {
    LogId last;         ///< Of the survivor's log. The survivor with the greatest one loses least.
    Membership before;  ///< Without voters if the log has no configuration.
    Persist write;      ///< To be stored while the node is stopped.
};

/// `disk` is a new random id, which the survivor must use from now on: former members would
/// recognize the old one.
[[nodiscard]] QuorumRecovery plan_quorum_recovery(const Recovered& stored,
                                                  NodeId self,
                                                  DiskId disk);

}  // namespace squall::raft
