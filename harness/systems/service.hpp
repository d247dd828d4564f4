// Any service whose nodes listen on ports, as a file describes it (docs/reference/services.md).
#pragma once

#include "harness/systems/system.hpp"

namespace squall::harness::systems {

[[nodiscard]] const System& service();

/// The same, where the file says how nodes leave the cluster and join it.
[[nodiscard]] const System& service_with_members();

}  // namespace squall::harness::systems
