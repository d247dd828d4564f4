#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "checker/key_orders.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/page_data.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

/// There are thousands of states, and each is as long as a list or set has grown.
constexpr std::size_t state_bytes_max = 40;

/// A history that is checked alone has its model where a run has its workload.
const checker::Model* checked_model(const Plan& plan) {
    const workloads::Workload* workload = workloads::find_workload(plan.workload);
    return checker::find_model(workload == nullptr ? plan.workload : workload->model());
}

}  // namespace

Json page_linearization(const checker::PartialLinearization& order, std::size_t text_max) {
    Json steps = Json::array();
    for (const checker::LinearizedStep& step : order.steps) {
        steps.push_back({step.operation, shortened(step.state, text_max)});
    }
    Json blocked = Json::array();
    for (const checker::Blocked& operation : order.blocked) {
        blocked.push_back({operation.operation, shortened(operation.why, page_text_max)});
    }
    return Json::array({shortened(order.initial, text_max), std::move(steps), std::move(blocked)});
}

Json page_orders(const Results& results,
                 const Material& material,
                 std::span<const history::Operation> operations) {
    const checker::Model* model = material.whole && results.plan.model_program.empty()
                                      ? checked_model(results.plan)
                                      : nullptr;
    if (model == nullptr) {
        return Json::array();
    }
    const bool violated = std::ranges::any_of(results.checks, [](const checker::Check& check) {
        return check.name == "linearizable" && check.verdict == checker::Verdict::invalid;
    });
    Json orders = Json::array();
    for (const checker::PartialLinearization& order :
         checker::key_orders(history::compact(operations), *model)) {
        // The page never accuses what the verdict does not.
        if (order.blocked.empty() || violated) {
            orders.push_back(page_linearization(order, state_bytes_max));
        }
    }
    return orders;
}

}  // namespace squall::harness::report
