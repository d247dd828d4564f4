#include "harness/jobs/experiment/stored_verdict.hpp"

#include <algorithm>
#include <vector>

#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness::experiment {

void exclude_from_verdict(std::span<const std::string> names, Results& results) {
    for (const std::string& name : names) {
        add_ignored(name, results.plan.ignored_checks);
    }
    using checker::Check;
    using checker::Verdict;
    const auto passed = [&results] {
        return std::ranges::count(results.checks, Verdict::valid, &Check::verdict);
    };
    const auto before = passed();
    ignore_checks(names, results.checks);
    if (passed() == before || results.verdict == RunVerdict::void_run) {
        return;
    }
    // A run that did not reach its end has no coverage check.
    const bool complete = !results.ended_at_violation &&
                          std::ranges::count(results.checks, "coverage", &Check::name) > 0;
    results.cause.reset();
    results.reasons.clear();
    for (const Verdict verdict : {Verdict::invalid, Verdict::unknown}) {
        for (const Check& check : results.checks) {
            if (check.verdict == verdict) {
                results.reasons.push_back(check.name + ": " + check.reason);
            }
        }
    }
    if (checker::worst(results.checks) != Verdict::invalid) {
        if (!complete) {
            results.reasons.emplace_back("the run ended before its final checks");
        }
        results.verdict = results.reasons.empty() ? RunVerdict::valid : RunVerdict::unknown;
    }
}

}  // namespace squall::harness::experiment
