// Any service whose nodes listen on ports, as a file describes it (docs/reference/services.md).
#pragma once

#include "harness/systems/system.hpp"

namespace squall::harness::systems {

[[nodiscard]] const System& service();

/// Returns the fault classes whose hooks cannot be simulated, each with the reason.
[[nodiscard]] std::map<std::string, std::string> faults_left_out(const Plan& plan,
                                                                 const Machine& machine);

}  // namespace squall::harness::systems
