#include "harness/experiment/described.hpp"

#include <fmt/format.h>

#include "harness/services/description.hpp"
#include "harness/services/offers.hpp"

namespace squall::harness::experiment {

void require_described(const PlanSource& source, const Plan& plan) {
    if (plan.service.empty()) {
        return;
    }
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    const std::string missing = services::missing_for(service, plan.workload);
    if (!missing.empty()) {
        source.fail("workload", "workload", fmt::format("{}: {}", plan.service_file, missing));
    }
}

std::string usual_workload(const Plan& plan) {
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    return service.queue && !service.has_reads() ? "queue" : "register";
}

}  // namespace squall::harness::experiment
