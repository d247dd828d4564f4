// The user's own Raft in the simulator, behind the lock-step protocol.
#pragma once

#include "harness/systems/system.hpp"

namespace squall::harness::systems {

[[nodiscard]] const System& host();

}  // namespace squall::harness::systems
