#include "harness/experiment/described.hpp"

#include <algorithm>
#include <mutex>

#include <fmt/format.h>

#include "harness/remark.hpp"
#include "harness/services/description.hpp"
#include "harness/services/offers.hpp"

namespace squall::harness::experiment {
namespace {

/// Releases have differed in whether such a rule overrides a 2xx response.
void warn_of_open_rule_order(const services::Description& service, const std::string& file) {
    const auto rule = std::ranges::find_if(service.definite, [&](const services::Definite& one) {
        return !service.redis &&
               (one.status.empty() ||
                std::ranges::any_of(one.status, [](unsigned code) { return code / 100 == 2; }));
    });
    if (service.rules_first.has_value() || rule == service.definite.end()) {
        return;
    }
    static std::once_flag warned;  // Sweeps and suites check many plans of one definition.
    std::call_once(warned, [&] {
        remark(
            "squall: warning: {}: {} can match a 2xx response; under [client], set rules_first = "
            "true if that is a failure, or false if `ok` and `value` take precedence\n",
            file,
            rule->name);
    });
}

}  // namespace

void require_described(const PlanSource& source, const Plan& plan) {
    if (plan.service.empty()) {
        return;
    }
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    warn_of_open_rule_order(service, plan.service_file);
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
