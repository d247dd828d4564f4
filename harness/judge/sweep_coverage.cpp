#include "harness/judge/sweep_coverage.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/coverage.hpp"
#include "harness/judge/judge.hpp"
#include "harness/judge/trial_verdict.hpp"

namespace squall::harness {

bool lacks_only_coverage(const Results& results) {
    return results.verdict == RunVerdict::unknown &&
           std::ranges::all_of(results.checks, [](const checker::Check& check) {
               return check.verdict == checker::Verdict::valid || check.name == "coverage";
           });
}

void SweepCoverage::add(const Results& results) {
    ++runs;
    unknown += results.verdict == RunVerdict::unknown ? 1U : 0U;
    uncovered += lacks_only_coverage(results) ? 1U : 0U;
    // Reads alone prove little.
    const bool unwritten =
        results.plan.audit && results.basis && results.basis->serving.with_writes == 0;
    ok_operations += unwritten ? 0 : results.operations.ok;
    effective.merge(effective_classes(results));
}

std::string SweepCoverage::gap(const Plan& plan) const {
    return gap(plan, runs * answers_wanted(plan));
}

std::string SweepCoverage::gap(const Plan& plan, std::uint64_t ok_operations_min) const {
    if (unknown == 0) {
        return "";
    }
    if (unknown > uncovered) {
        return fmt::format("{} of {} seeds were undecided", unknown - uncovered, runs);
    }
    std::vector<std::string> missing;
    for (const std::string& name : plan.fault_classes) {
        if (!effective.contains(name)) {
            missing.push_back(fmt::format("no {} took effect {}in any seed",
                                          name,
                                          plan.faults_wait ? "on a serving cluster " : ""));
        }
    }
    if (ok_operations < ok_operations_min) {
        missing.push_back(fmt::format(
            "only {} operations succeeded of {} wanted", ok_operations, ok_operations_min));
    }
    return missing.empty() ? "" : fmt::format("coverage: {}", fmt::join(missing, "; "));
}

std::string SweepCoverage::explanation(const Plan& plan) const {
    if (unknown == 0) {
        return "";
    }
    const std::string reason = gap(plan);
    return fmt::format(
        "\n  {}",
        reason.empty()
            ? "coverage: the unknown seeds lack only coverage, which the sweep as a whole has"
            : reason);
}

}  // namespace squall::harness
