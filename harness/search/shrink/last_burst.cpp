#include "harness/search/shrink/last_burst.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "history/assert.hpp"

namespace squall::harness::shrink {
namespace {

bool is_transient(const nemesis::PlannedFault& fault) {
    constexpr std::array<std::string_view, 12> names{"kill",
                                                     "restart",
                                                     "pause",
                                                     "stall",
                                                     "power",
                                                     "partition",
                                                     "packet",
                                                     "bandwidth",
                                                     "duplicate",
                                                     "message",
                                                     "ramp",
                                                     "transfer"};
    return std::ranges::count(names, fault.name) > 0;
}

/// Such a fault belongs to no burst, and would join all of them into one.
bool is_background(const nemesis::PlannedFault& fault) {
    return fault.name == "packet" && fault.shape == "delay" && fault.at == Time{};
}

std::optional<Plan> bare_burst(const ObservedRun& run) {
    const Duration election = run.plan.timing.election_max;
    Plan plan = run.plan;
    plan.faults.clear();
    plan.fault_classes.clear();
    Time end{};
    for (const nemesis::PlannedFault& fault : run.plan.faults) {
        if (is_background(fault)) {
            continue;
        }
        if (!fault.continues && fault.at > end) {
            if (fault.at >= run.violation.value_or(run.plan.time_limit)) {
                break;
            }
            if (fault.at > end + election / 2) {
                plan.faults.clear();
            }
        }
        plan.faults.push_back(fault);
        const Duration wait = fault.when ? fault.when->within + fault.when->delay : Duration{};
        end = std::max(end, fault.at + wait + fault.duration);
    }
    if (plan.faults.empty()) {
        return std::nullopt;
    }
    const Time served = run.served.value_or(Time{}) + 2 * election;
    const Duration earlier = std::max(Duration{}, plan.faults.front().at - served);
    for (nemesis::PlannedFault& fault : plan.faults) {
        fault.at -= earlier;
    }
    plan.time_limit = end - earlier + 2 * election;
    return plan;
}

Plan with_background(Plan plan, const Plan& original) {
    for (nemesis::PlannedFault fault : original.faults) {
        if (is_background(fault)) {
            fault.duration = plan.time_limit;
            plan.faults.insert(plan.faults.begin(), std::move(fault));
        }
    }
    return plan;
}

}  // namespace

std::optional<Plan> last_burst(const ObservedRun& run) {
    const std::optional<Plan> plan = bare_burst(run);
    return plan ? std::optional(with_background(*plan, run.plan)) : std::nullopt;
}

std::optional<Plan> last_burst_repeated(const ObservedRun& run) {
    const std::optional<Plan> once = bare_burst(run);
    if (!once || !std::ranges::all_of(once->faults, is_transient)) {
        return std::nullopt;
    }
    const Duration period = once->time_limit - once->faults.front().at;
    SQUALL_ASSERT(period > Duration{});
    const auto copies = std::min<std::int64_t>(5, 3 * run.plan.time_limit / 2 / period);
    if (copies < 2) {
        return std::nullopt;
    }
    Plan plan = *once;
    const nemesis::FaultId ids = next_fault_id(run.plan);
    for (std::uint32_t copy = 1; copy < copies; ++copy) {
        for (nemesis::PlannedFault fault : once->faults) {
            fault.id += copy * ids;
            fault.at += copy * period;

            plan.faults.push_back(std::move(fault));
        }
        plan.time_limit += period;
    }
    return with_background(std::move(plan), run.plan);
}

}  // namespace squall::harness::shrink
