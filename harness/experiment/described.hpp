// What a file says that describes a service, as far as a plan depends on it.
#pragma once

#include <string>

#include "harness/experiment/plan_check.hpp"

namespace squall::harness::experiment {

/// Throws UsageError unless the plan's service, if it has one, has the requests of its workload.
void require_described(const PlanSource& source, const Plan& plan);

/// What clients of the plan's service do if nobody chooses.
[[nodiscard]] std::string usual_workload(const Plan& plan);

}  // namespace squall::harness::experiment
