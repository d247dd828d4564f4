#include "harness/experiment/described.hpp"

#include <fmt/format.h>

#include "harness/services/description.hpp"
#include "harness/services/offers.hpp"
#include "harness/systems/service.hpp"

namespace squall::harness::experiment {

const systems::System& described_system(const systems::System& system, const Plan& plan) {
    const bool members = !plan.service.empty() &&
                         services::read_description(plan.service, plan.service_file).members;
    return members ? systems::service_with_members() : system;
}

const systems::System& require_described(const PlanSource& source,
                                         const systems::System& system,
                                         const Plan& plan) {
    if (plan.service.empty()) {
        return system;
    }
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    const std::string missing = services::missing_for(service, plan.workload);
    if (!missing.empty()) {
        source.fail("workload", "workload", fmt::format("{}: {}", plan.service_file, missing));
    }
    return described_system(system, plan);
}

std::string usual_workload(const Plan& plan) {
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    return service.queue && !service.has_reads() ? "queue" : "register";
}

}  // namespace squall::harness::experiment
