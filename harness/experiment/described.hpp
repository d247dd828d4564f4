// What a file says that describes a service, as far as a plan depends on it.
#pragma once

#include <string>

#include "harness/experiment/plan_check.hpp"

namespace squall::harness::experiment {

/// Returns the system with the capabilities of the plan's service; other systems as they are.
[[nodiscard]] const systems::System& described_system(const systems::System& system,
                                                      const Plan& plan);

/// The file must say how the service is asked for what the workload wants. Returns the system with
/// all that this service can do; other systems as they are.
[[nodiscard]] const systems::System& require_described(const PlanSource& source,
                                                       const systems::System& system,
                                                       const Plan& plan);

/// What clients of the plan's service do if nobody chooses.
[[nodiscard]] std::string usual_workload(const Plan& plan);

}  // namespace squall::harness::experiment
