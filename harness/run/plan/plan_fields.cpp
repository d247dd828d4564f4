#include "harness/run/plan/plan_fields.hpp"

#include <nlohmann/json.hpp>

namespace squall::harness {

PlanFields PlanFields::object(const char* name) {
    return reading() ? PlanFields(input_->nested(name, *input_->find(name)))
                     : PlanFields(&output()[name]);
}

void PlanFields::write(const char* name, const Written& value) {
    std::visit([&](const auto& held) { output()[name] = held; }, value);
}

std::size_t PlanFields::begin_list(const char* name, std::size_t written) {
    if (reading()) {
        return input_->array(name, *input_->find(name)).size();
    }
    output()[name] = Json::array();
    return written;
}

PlanFields PlanFields::element(const char* name, std::size_t index) {
    if (!reading()) {
        return PlanFields(&output()[name][index]);
    }
    const Json& entry = input_->find(name)->at(index);
    return PlanFields(input_->nested(JsonFields::element(name, index), entry));
}

}  // namespace squall::harness
