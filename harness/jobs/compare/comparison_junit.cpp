// The comparison as a suite of one case for the patch and one for every kind of plans.
#include <fmt/format.h>

#include "harness/jobs/compare/comparison.hpp"
#include "harness/verdict/report/junit_suite.hpp"

namespace squall::harness::compare {

std::string to_junit(const Comparison& comparison) {
    const Verdict verdict = comparison.decision.verdict;
    report::JunitCase patch{.classname = "squall.compare",
                            .name = "patch",
                            .seconds = comparison.compare_seconds,
                            .details = comparison.decision.reasons};
    if (verdict == Verdict::introduces_failures) {
        patch.result = report::JunitCase::Result::failure;
        patch.type = "introduces-failures";
    } else if (verdict == Verdict::could_not_tell || verdict == Verdict::not_built) {
        patch.result = report::JunitCase::Result::error;
        patch.type = verdict == Verdict::not_built ? "does-not-build" : "could-not-tell";
    }
    for (const KeptFailure& failure : comparison.failures) {
        patch.details.push_back(failure.check + ": " + failure.reason);
        patch.details.insert(patch.details.end(), failure.details.begin(), failure.details.end());
    }
    patch.message = patch.details.empty() ? to_string(verdict) : patch.details.front();
    report::JunitSuite suite{.name = "squall.compare",
                             .seconds = comparison.build_seconds + comparison.compare_seconds,
                             .cases = {patch}};
    for (const auto& [where, tally] : comparison.decider.tallies()) {
        suite.cases.push_back(
            {.classname = fmt::format("squall.compare.{}", word_of(where.first)),
             .name = where.second,
             .output = fmt::format("{} pairs; only the patch failed in {}, only the base in {}",
                                   tally.pairs,
                                   tally.safety.against + tally.service.against,
                                   tally.safety.opposite + tally.service.opposite)});
    }
    return report::to_xml(suite);
}

}  // namespace squall::harness::compare
