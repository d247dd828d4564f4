#include "harness/jobs/compare/pair_outcome.hpp"

#include <algorithm>

#include "checker/catalogue.hpp"
#include "harness/jobs/compare/capabilities.hpp"
#include "harness/jobs/compare/setbacks.hpp"
#include "harness/support/tier.hpp"
#include "harness/verdict/judge/trial_verdict.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare {

const char* word_of(Tier tier) {
    return tier == Tier::simulation ? "simulator" : "processes";
}

FindingKind kind_of(const std::string& check) {
    return check == never_ended || find_capability(check) != nullptr ||
                   find_setback(check) != nullptr || checker::is_of_service(check)
               ? FindingKind::service
               : FindingKind::safety;
}

bool SideOutcome::quarantined() const {
    return !groups.empty() && std::ranges::count(groups, "", &FailedGroup::quarantine) == 0;
}

bool failed(const SideOutcome& side, const std::string& check) {
    const std::vector<std::string>& findings = side.findings(kind_of(check));
    return std::ranges::find(findings, check) != findings.end();
}

SideOutcome outcome_of(const Results& results) {
    SideOutcome outcome;
    for (const checker::Check& check : results.checks) {
        outcome.deviations.insert(
            outcome.deviations.end(), check.deviations.begin(), check.deviations.end());
        if (check.verdict == checker::Verdict::invalid) {
            (kind_of(check.name) == FindingKind::safety ? outcome.safety : outcome.service)
                .push_back(check.name);
        }
    }
    // A broken model program also makes a run void, which says nothing about the system.
    if (results.command == "sim" && results.verdict == RunVerdict::void_run &&
        results.plan.model_program.empty()) {
        outcome.service.emplace_back(never_ended);
    }
    outcome.judged =
        trial_verdict(results) != TrialVerdict::inconclusive || !outcome.service.empty();
    if (!outcome.judged) {
        outcome.problem = harness::to_string(results.verdict);
        if (!results.reasons.empty()) {
            outcome.problem += ": " + report::without_commands(results.reasons.front());
        }
    }
    return outcome;
}

}  // namespace squall::harness::compare
