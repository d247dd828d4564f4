// Any service whose nodes listen on ports, as a file describes it (docs/reference/services.md).
#pragma once

#include "harness/systems/system.hpp"

namespace squall::harness::systems {

[[nodiscard]] const System& service();

}  // namespace squall::harness::systems
