#include "harness/search/shrink/observed_run.hpp"

#include <algorithm>
#include <set>

#include "checker/catalogue.hpp"
#include "harness/run/plan/client_slots.hpp"
#include "harness/verdict/judge/trial_verdict.hpp"

namespace squall::harness::shrink {
namespace {

using checker::Check;
using history::Event;
using history::EventType;

bool is_invalid(const Check& check) {
    return check.verdict == checker::Verdict::invalid;
}

bool is_safety_violation(const Check& check) {
    return is_invalid(check) && !checker::is_of_service(check.name);
}

/// One of the main phase.
bool begins_operation(const Event& event) {
    return event.type == EventType::invoke && !event.final_read && event.client >= 0;
}

}  // namespace

std::string failing_check(const Results& results) {
    auto found = std::ranges::find_if(results.checks, is_safety_violation);
    if (found == results.checks.end()) {
        found = std::ranges::find_if(results.checks, is_invalid);
    }
    return found == results.checks.end() ? std::string() : found->name;
}

bool fails(const Results& results, const std::string& check) {
    return trial_verdict(results, check) == TrialVerdict::failed;
}

std::optional<Time> violation_time(const Results& results,
                                   const std::string& check,
                                   std::span<const Event> events) {
    std::optional<Time> latest;
    for (const Check& each : results.checks) {
        if (!is_invalid(each) || each.name != check) {
            continue;
        }
        for (const std::uint64_t index : each.evidence) {
            if (index < events.size()) {
                latest = std::max(latest.value_or(Time{}), events[index].time);
            }
        }
        return latest;
    }
    return latest;
}

std::vector<PlannedOperation> involved_in(const Results& results,
                                          const std::string& check,
                                          std::span<const Event> events,
                                          std::span<const PlannedOperation> operations) {
    std::set<std::uint64_t> evidence;
    for (const Check& each : results.checks) {
        if (is_invalid(each) && each.name == check) {
            evidence.insert(each.evidence.begin(), each.evidence.end());
        }
    }
    std::vector<PlannedOperation> involved;
    std::size_t position = 0;
    for (const Event& event : events) {
        if (!begins_operation(event) || position == operations.size()) {
            continue;
        }
        if (evidence.contains(event.index)) {
            involved.push_back(operations[position]);
        }
        ++position;
    }
    return involved;
}

std::optional<Time> served_since(std::span<const Event> events) {
    const auto first = std::ranges::find(events, EventType::ok, &Event::type);
    return first == events.end() ? std::nullopt : std::optional(first->time);
}

std::vector<PlannedOperation> operations_of(std::span<const Event> events, const Plan& plan) {
    std::vector<PlannedOperation> operations;
    ClientSlots slots(plan);
    const auto* workload = workloads::find_workload(plan.workload);
    const auto object = workload == nullptr ? workloads::Object::value : workload->object();
    for (const Event& event : events) {
        if (event.final_read || event.client < 0) {
            continue;
        }
        if (begins_operation(event)) {
            operations.push_back({.slot = slots.of(event.client),
                                  .node = event.node,
                                  .at = event.time,
                                  .request = {event.function, event.key, event.value, object},
                                  .pinned = slots.pinned(event.client)});
        }
        slots.see(event);
    }
    return operations;
}

}  // namespace squall::harness::shrink
