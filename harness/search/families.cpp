#include "harness/search/families.hpp"

#include <algorithm>

#include "history/assert.hpp"

namespace squall::harness::search {
namespace {

struct Family {
    const char* name;
    double share;  ///< Of the cost, in percent.
    double cost;   ///< The expected cost of a run, in short plans. Measured costs replace it.
};

// In the order of Method.
constexpr std::array<Family, method_count> families{{{"general", 10, 5},
                                                     {"short", 25, 1},
                                                     {"branch", 25, 1},
                                                     {"change", 0, 1},
                                                     {"loaded", 15, 10},
                                                     {"idle", 8, 1},
                                                     {"background", 17, 2},
                                                     {"escalation", 0, 1}}};

}  // namespace

const char* to_string(Method method) {
    return families.at(static_cast<std::size_t>(method)).name;
}

std::optional<Method> find_family(std::string_view name) {
    const auto* found = std::ranges::find(families, name, &Family::name);
    const auto method = static_cast<Method>(found - families.begin());
    return found == families.end() || is_branch(method) ? std::nullopt : std::optional(method);
}

void Portfolio::add(Method method, double cost, std::uint64_t new_states) {
    SQUALL_ASSERT(cost > 0);
    // All records fade together, so that they describe the same period of the search.
    constexpr double kept = 0.998;
    for (Record& each : records_) {
        each = {each.runs * kept, each.cost * kept, each.new_states * kept};
    }
    Record& record =
        records_.at(static_cast<std::size_t>(is_branch(method) ? Method::branch : method));
    record.runs += 1;
    record.cost += cost;
    record.new_states += static_cast<double>(new_states);
}

Method Portfolio::choose(Draws& draws, bool swarms, bool branches) const {
    Record all;
    for (std::size_t i = 0; i < method_count; ++i) {
        all.runs += records_.at(i).runs * families.at(i).cost;
        all.cost += records_.at(i).cost;
        all.new_states += records_.at(i).new_states;
    }
    const double short_cost = all.runs > 0 ? all.cost / all.runs : 1;
    std::array<double, method_count> ends{};
    double total = 0;
    for (std::size_t i = 0; i < method_count; ++i) {
        const Record& record = records_.at(i);
        const auto method = static_cast<Method>(i);
        // One imagined run of average yield keeps both estimates defined.
        const double imagined = families.at(i).cost * short_cost;
        const double run_cost = (record.cost + imagined) / (record.runs + 1);
        const double expected = all.runs > 0 ? all.new_states * record.cost / all.cost : 0;
        const double yield = std::clamp((record.new_states + 1) / (expected + 1), 0.5, 2.0);
        const bool open = method == Method::swarm ? swarms : branches || !is_branch(method);
        total += open ? families.at(i).share * yield / run_cost : 0;
        ends.at(i) = total;
    }
    const double point = total * static_cast<double>(draws.bits()) / (UINT32_MAX + 1.0);
    const auto* chosen = std::ranges::upper_bound(ends, point);
    SQUALL_ASSERT(chosen != ends.end());
    return static_cast<Method>(chosen - ends.begin());
}

}  // namespace squall::harness::search
