// What becomes of changes of membership in clusters whose former members can never return.
#pragma once

#include "nemesis/fault.hpp"

namespace squall::nemesis {

/// A node that the fault takes out of the cluster comes back with an empty disk, whatever the fault
/// had in mind for it. Other faults stay as they are.
[[nodiscard]] Fault with_empty_disks(Fault fault);

/// Removes the steps that the lock-step protocol cannot express, such as addresses and priorities.
[[nodiscard]] Fault without_procedure(Fault fault);

}  // namespace squall::nemesis
