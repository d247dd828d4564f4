#include "harness/verdict/triage/symptom.hpp"

#include <algorithm>

#include "checker/catalogue.hpp"
#include "harness/verdict/triage/outage.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::triage {
namespace {

std::string group_name(const checker::Check& violation, Evidence evidence, const Outage& outage) {
    evidence.site = without_data(evidence.site);
    if (!violation.rule.empty()) {
        evidence.shape = violation.rule;
    } else if (!violation.anomaly) {
        evidence.shape = checker::is_of_service(violation.name) ? "" : without_data(evidence.shape);
    }
    if (outage.repeated_snapshots) {
        // The state of the node's log depends on where the loop was when the run ended.
        return violation.name + ": a node receives snapshots repeatedly";
    }
    const std::string state = to_text(outage);
    return history::visible_line(signature(evidence) + (state.empty() ? "" : " (" + state + ")"));
}

}  // namespace

bool harms_consistency(const std::string& check) {
    const checker::CheckEntry* entry = checker::find_check(check);
    return entry != nullptr && entry->severity && *entry->severity < checker::Severity::crash;
}

std::vector<Symptom> symptoms_of(const Results& results,
                                 std::span<const history::Event> events,
                                 std::span<const checker::TraceRecord> records,
                                 std::span<const NodeMessage> messages) {
    std::vector<Symptom> symptoms;
    const auto add = [&](const Results& part) {
        const checker::Check* violation = nearest_violation(part);
        if (violation == nullptr) {
            return;
        }
        Symptom& symptom = symptoms.emplace_back();
        symptom.evidence = evidence_of(part, events, records, messages);
        Evidence named = symptom.evidence;
        // A cluster that serves nobody converges only in some runs, which must not split a group.
        const checker::Check* progress = violated_check(part, "progress");
        if (named.property == "convergence" && progress != nullptr && progress->anomaly &&
            progress->node == 0) {
            violation = progress;
            named = {.property = progress->name,
                     .shape = std::string(in_words(*progress->anomaly))};
        }
        symptom.check = violation->name;
        symptom.group =
            group_name(*violation, named, outage_of(part, *violation, events, {records, messages}));
        for (const checker::Check& check : part.checks) {
            if (check.verdict == checker::Verdict::invalid && check.name != symptom.check) {
                symptom.also.push_back(check.name);
            }
        }
    };
    add(results);
    if (!symptoms.empty() && !harms_consistency(symptoms.front().check) &&
        std::erase_if(symptoms.front().also, harms_consistency) > 0) {
        Results rest = results;
        std::erase_if(rest.checks, [](const auto& each) { return !harms_consistency(each.name); });
        add(rest);
    }
    return symptoms;
}

}  // namespace squall::harness::triage
