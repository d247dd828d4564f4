#include "harness/run/serving.hpp"

#include <algorithm>
#include <chrono>

#include "workloads/workload.hpp"

namespace squall::harness {
namespace {

bool step_writes(const history::Value& step) {
    const history::Value::List* parts = step.as_list();
    const std::string* function =
        parts == nullptr || parts->empty() ? nullptr : parts->front().as_string();
    return function != nullptr && (*function == "w" || *function == "append");
}

}  // namespace

bool is_write(const history::Event& event) {
    if (event.function != "txn") {
        return !event.function.empty() && workloads::is_mutation(event.function);
    }
    const history::Value::List* steps = event.value.as_list();
    return steps != nullptr && std::ranges::any_of(*steps, step_writes);
}

bool is_successful_write(const history::Event& event) {
    return event.type == history::EventType::ok && event.applied.value_or(true) &&
           is_write(event) && !(event.function == "dequeue" && event.value.is_null());
}

bool shows_service(const Plan& plan, const history::Event& event) {
    return event.type == history::EventType::ok &&
           (is_successful_write(event) || plan.workload == "election");
}

void ServingMeter::served(Time now) {
    constexpr std::chrono::seconds second(1);
    if (!latest_) {
        first_second_ = now / second;
    }
    seconds_ += !latest_ || *latest_ / second < now / second ? 1 : 0;
    latest_ = now;
}

double ServingMeter::share(Time now) const {
    return static_cast<double>(seconds_) /
           static_cast<double>(now / std::chrono::seconds(1) - first_second_ + 1);
}

}  // namespace squall::harness
