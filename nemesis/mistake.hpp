// The careless part of the fault class `operator`: small, independent actions in random order.
#pragma once

#include <vector>

#include "nemesis/fault_class.hpp"

namespace squall::nemesis {

/// Returns the mistake of an entry.
[[nodiscard]] Mistake mistake_of(const PlannedFault& planned);

/// Returns whether the entry changes flags, the lease or the timeouts beyond what works, copies a
/// directory, or starts a learner with --join. Release 0.3 knows none of these.
[[nodiscard]] bool is_upkeep(const PlannedFault& planned);

/// Returns the entries of one random action on `node`, or on all `nodes` of the cluster, at the
/// time of `timing`. Their ids are unset.
[[nodiscard]] std::vector<PlannedFault> draw_mistake(const PlannedFault& timing,
                                                     NodeId node,
                                                     std::uint32_t nodes);

/// Returns an entry that asks the leader for a random change that concerns `node`. Its id is unset.
[[nodiscard]] PlannedFault draw_request(const PlannedFault& timing, NodeId node);

/// Returns the actions of a whole run, which overlap. Their ids are unset.
[[nodiscard]] std::vector<PlannedFault> schedule_mistakes(const ScheduleParameters& parameters);

}  // namespace squall::nemesis
