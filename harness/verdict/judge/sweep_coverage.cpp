#include "harness/verdict/judge/sweep_coverage.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "checker/coverage.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/judge/trial_verdict.hpp"

namespace squall::harness {

namespace {

/// Such a check is unknown only if the run traced no event that it could judge.
bool is_trace_invariant(const checker::Check& check) {
    return check.detector == "trace" && checker::find_check(check.name) != nullptr;
}

void merge_rules(std::vector<checker::RuleStatus>& rules,
                 const std::vector<checker::RuleStatus>& more) {
    for (const checker::RuleStatus& status : more) {
        const auto known = std::ranges::find(rules, status.rule, &checker::RuleStatus::rule);
        if (known == rules.end()) {
            rules.push_back(status);
        } else if (status.missing.empty()) {
            known->missing.clear();
        }
    }
}

}  // namespace

bool lacks_only_coverage(const Results& results) {
    return results.verdict == RunVerdict::unknown &&
           std::ranges::all_of(results.checks, [](const checker::Check& check) {
               return check.verdict == checker::Verdict::valid || check.name == "coverage";
           });
}

void SweepCoverage::add(const Results& results) {
    ++runs;
    ignored_violations.merge(harness::ignored_violations(results.checks));
    unknown += results.verdict == RunVerdict::unknown ? 1U : 0U;
    uncovered += lacks_only_coverage(results) ? 1U : 0U;
    // Reads alone prove little.
    const bool unwritten =
        results.plan.audit && results.basis && results.basis->serving.with_writes == 0;
    ok_operations += unwritten ? 0 : results.operations.ok;
    effective.merge(effective_classes(results));
    if (results.basis) {
        merge_rules(rules, results.basis->rules);
    }
    const bool foreign = !traits_of(results.plan).own_core;
    bool covered = true;
    bool lacks_only_traces =
        results.verdict == RunVerdict::unknown && !lacks_only_coverage(results);
    for (const checker::Check& check : results.checks) {
        const bool valid = check.verdict == checker::Verdict::valid;
        if (foreign && is_trace_invariant(check)) {
            traced[check.name] |= valid;
        } else if (check.name == "coverage") {
            covered = valid;
        } else if (!valid) {
            lacks_only_traces = false;
        }
        for (const std::string& deviation : check.deviations) {
            ++deviations[deviation];
        }
    }
    untraced += lacks_only_traces ? 1U : 0U;
    untraced_only += lacks_only_traces && covered ? 1U : 0U;
}

std::uint64_t SweepCoverage::hollow() const {
    const bool supplied =
        std::ranges::all_of(traced, [](const auto& check) { return check.second; });
    return uncovered + (supplied ? untraced : 0);
}

std::string SweepCoverage::gap(const Plan& plan) const {
    return gap(plan, runs * answers_wanted(plan));
}

std::string SweepCoverage::gap(const Plan& plan, std::uint64_t ok_operations_min) const {
    if (unknown == 0) {
        return "";
    }
    if (unknown > hollow()) {
        return fmt::format("{} of {} seeds were undecided", unknown - hollow(), runs);
    }
    if (unknown == untraced_only) {
        return "";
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
    std::string text;
    if (unknown > 0) {
        const std::string reason = gap(plan);
        text =
            "\n  " +
            (reason.empty()
                 ? "coverage: the unknown seeds lack only coverage, which the sweep as a whole has"
                 : reason);
    }
    return text + rule_lines();
}

std::string SweepCoverage::rule_lines() const {
    std::string text;
    if (!rules.empty()) {
        text += "\n  rules: " + rules_summary(rules);
    }
    for (const auto& [deviation, count] : deviations) {
        text += fmt::format(
            "\n  changed behaviour, not a failure: {} ({} of {} seeds)", deviation, count, runs);
    }
    return text;
}

}  // namespace squall::harness
