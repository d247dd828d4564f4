#include <cstdint>
#include <optional>

#include <nlohmann/json.hpp>

#include "harness/verdict/report/page_data.hpp"
#include "harness/verdict/report/story.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

std::int64_t microseconds(Time at) {
    return at.count() / 1000;
}

}  // namespace

Json page_moment(const checker::Check& check, const Material& material, Time origin) {
    const std::optional<Time> last = moment_of(check, material, origin);
    if (!last) {
        return {};
    }
    const Time first = begin_of(check, material.events).value_or(*last);
    return {microseconds(first), microseconds(*last)};
}

Json page_first_violation(const Results& results, const Material& material) {
    const FirstViolation first = first_violation(results, material);
    if (first.check == nullptr) {
        return {};
    }
    return {{"check", first.check - results.checks.data()},
            {"at", first.moment ? Json(microseconds(*first.moment)) : Json()}};
}

}  // namespace squall::harness::report
