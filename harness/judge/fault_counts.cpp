#include "harness/judge/fault_counts.hpp"

#include <algorithm>
#include <set>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/coverage.hpp"

namespace squall::harness {
namespace {

/// Returns the steps that continue a ramp. Consecutive steps have consecutive draws.
std::set<FaultId> later_ramp_steps(std::span<const nemesis::PlannedFault> faults) {
    std::set<FaultId> steps;
    const nemesis::PlannedFault* previous = nullptr;
    for (const nemesis::PlannedFault& fault : faults) {
        if (fault.name != "ramp") {
            continue;
        }
        if (previous != nullptr && previous->draw + 1 == fault.draw) {
            steps.insert(fault.id);
        }
        previous = &fault;
    }
    return steps;
}

void remark_on_retries(const RunRecord& record, Results& results) {
    if (!record.plan.retry_faults || record.realised.time_limit <= record.plan.time_limit) {
        return;
    }
    std::set<std::string> retried;
    for (const nemesis::PlannedFault& fault : record.realised.faults) {
        if (std::ranges::count(record.plan.faults, fault.id, &nemesis::PlannedFault::id) == 0) {
            retried.insert(fault.name);
        }
    }
    if (!retried.empty()) {
        results.remarks.push_back(
            fmt::format("the run continued for {:.1f} s to retry faults that had no effect: {}",
                        history::to_seconds(record.realised.time_limit - record.plan.time_limit),
                        fmt::join(retried, ", ")));
    }
}

}  // namespace

std::size_t count_faults(std::span<const nemesis::PlannedFault> faults) {
    return faults.size() - later_ramp_steps(faults).size();
}

void summarise_faults(const RunRecord& record, Results& results) {
    const std::set<FaultId> injected_steps = later_ramp_steps(record.realised.faults);
    const std::set<FaultId> planned_steps = later_ramp_steps(record.plan.faults);
    for (const history::Event& event : record.events) {
        if (!event.fault || event.fault->name == failover_fault) {
            continue;
        }
        FaultSummary& summary = results.faults[event.fault->name];
        switch (event.fault->phase) {
            case history::FaultPhase::begin:
                summary.injected += injected_steps.contains(event.fault->id) ? 0U : 1U;
                break;
            case history::FaultPhase::skipped:
                summary.skipped += planned_steps.contains(event.fault->id) ? 0U : 1U;
                break;
            case history::FaultPhase::end:
                for (const auto& [what, amount] : event.fault->effect) {
                    checker::add_effect(summary.effect, what, amount);
                }
                break;
        }
    }
    remark_on_retries(record, results);
}

}  // namespace squall::harness
