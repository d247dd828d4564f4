// Which nodes can serve clients under the active faults. Pure. Bit 0 of a set of nodes is node 1.
#pragma once

#include <cstdint>
#include <set>

#include "harness/run/plan/plan.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness {

/// Returns the members of all majorities of running nodes with healthy disks that hear one another.
[[nodiscard]] std::uint32_t connected_majorities(const nemesis::ActiveFaults& faults,
                                                 const std::set<NodeId>& gone,
                                                 std::uint32_t nodes);

/// Returns whether all `members` hear one another, and no other running node reaches any of them.
[[nodiscard]] bool is_undisturbed(std::uint32_t members,
                                  const nemesis::ActiveFaults& faults,
                                  std::uint32_t nodes);

}  // namespace squall::harness
