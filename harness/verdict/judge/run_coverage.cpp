#include "harness/verdict/judge/run_coverage.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "checker/coverage.hpp"
#include "harness/run/serving.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness {
namespace {

using checker::Check;
using checker::Verdict;

std::uint64_t answers_wanted_in(const Evidence& evidence) {
    std::uint64_t asked = operations_asked(evidence.record.plan);
    if (asked == 0) {
        asked = static_cast<std::uint64_t>(
            std::ranges::count(evidence.operations, false, &history::Operation::final_read));
    }
    return answers_wanted_of(asked);
}

/// Returns why too few writes succeeded for a verdict, or nothing.
std::string lack_of_writes(const RunRecord& record) {
    if (!record.plan.audit || record.plan.operations) {
        return {};
    }
    if (const ServingTime serving = serving_time(record); served_too_little(record.plan, serving)) {
        return fmt::format(
            "writes succeeded in only {} of {} seconds", serving.with_writes, serving.seconds);
    }
    const bool written = std::ranges::any_of(record.events, is_successful_write);
    return !written && std::ranges::any_of(record.events, is_write)
               ? "no write of the workload succeeded"
               : "";
}

/// Returns why the rolling upgrade is incomplete, or nothing.
std::string lack_of_upgrades(const RunRecord& record) {
    const auto steps = [](const Plan& plan) {
        return std::ranges::count(
            plan.faults, nemesis::upgrade_fault, &nemesis::PlannedFault::name);
    };
    const bool required = std::ranges::count(record.plan.fault_classes, nemesis::upgrade_fault) > 0;
    return required && steps(record.realised) < steps(record.plan)
               ? fmt::format("only {} of {} steps of the upgrade happened; raise --time-limit",
                             steps(record.realised),
                             steps(record.plan))
               : "";
}

/// The requested classes, without those of links if the nodes need none, and without kills if
/// the nodes were spared.
std::vector<std::string> classes_required(const RunRecord& record) {
    std::vector<std::string> classes = record.plan.fault_classes;
    if (std::ranges::count(record.wiring_checks, unused_links_check, &Check::name) > 0) {
        std::erase_if(classes, [](const std::string& name) {
            const nemesis::FaultClass* found = nemesis::find_fault_class(name);
            return found != nullptr && found->needs().abilities.has(Ability::links);
        });
    }
    if (std::ranges::count(record.wiring_checks, no_kills_check, &Check::name) > 0) {
        std::erase_if(classes, kills_nodes);
    }
    return classes;
}

}  // namespace

std::vector<Check> run_coverage(const Evidence& evidence) {
    checker::CoverageRequirements required{
        .fault_classes = classes_required(evidence.record),
        .answered_min = answers_wanted_in(evidence),
        .serving = evidence.record.plan.faults_wait,
    };
    if (evidence.record.plan.swarm) {
        // Nobody asked for this plan in particular: what its seeds reach together is what counts.
        required.answered_min = 0;
    }
    Check check = checker::coverage_check(evidence.record.events, required);
    for (const std::string& gap :
         {lack_of_writes(evidence.record), lack_of_upgrades(evidence.record)}) {
        if (!gap.empty()) {
            check.verdict = Verdict::unknown;
            check.reason += (check.reason.empty() ? "" : "; ") + gap;
        }
    }
    return {std::move(check)};
}

}  // namespace squall::harness
