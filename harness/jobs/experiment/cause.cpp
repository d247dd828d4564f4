#include "harness/jobs/experiment/cause.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/report/story.hpp"
#include "harness/verdict/triage/evidence.hpp"
#include "harness/verdict/triage/headline.hpp"
#include "harness/verdict/triage/states.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::experiment {

namespace {

bool is_seen_by_clients(const checker::Check& check) {
    return check.name == "linearizable" || check.name == "claimed-order";
}

/// Returns the results without the violations that the headline must neither state nor blame.
Results headline_candidates(const Results& results,
                            const report::Material& material,
                            std::string_view only) {
    Results kept = results;
    std::erase_if(kept.checks, [only](const checker::Check& check) {
        return check.verdict != checker::Verdict::invalid || (!only.empty() && check.name != only);
    });
    // A crash or an outage is less severe than an inconsistency, and does not explain one.
    if (std::ranges::any_of(kept.checks, triage::harms_consistency, &checker::Check::name)) {
        std::erase_if(kept.checks, [](const checker::Check& check) {
            return !triage::harms_consistency(check.name);
        });
    }
    const auto found = std::ranges::find_if(kept.checks, is_seen_by_clients);
    if (found == kept.checks.end()) {
        return kept;
    }
    const std::optional<Severity> harm = severity_of(*found);
    const std::optional<Time> harmed =
        report::moment_of(*found, material, results.monotonic_origin);
    // A later finding cannot be the cause. The worse of the two makes the headline alone.
    const auto is_later = [&](const checker::Check& check) {
        return !is_seen_by_clients(check) &&
               (check.detector == "audit" || check.name == "user-checker" ||
                (harmed && report::moment_of(check, material, results.monotonic_origin) > harmed));
    };
    const bool outweighed = std::ranges::any_of(kept.checks, [&](const checker::Check& check) {
        return is_later(check) && severity_of(check) < harm;
    });
    std::erase_if(kept.checks, [&](const checker::Check& check) {
        return outweighed ? is_seen_by_clients(check) : is_later(check);
    });
    return kept;
}

}  // namespace

void name_cause(Results& results,
                std::span<const history::Event> events,
                std::span<const checker::TraceRecord> traces,
                std::span<const NodeMessage> messages,
                std::string_view only) {
    if (results.verdict != RunVerdict::invalid) {
        return;
    }
    const report::Material material{.events = events, .traces = traces};
    const Results candidates = headline_candidates(results, material, only);
    triage::Evidence evidence = triage::evidence_of(candidates, events, traces, messages);
    // Failure groups keep the names of released versions, but a reader needs the broken rule first.
    const checker::Check* stated = report::first_violation(candidates, material).check;
    if (stated != nullptr && report::is_raft_rule(*stated)) {
        evidence.property = stated->name;
        evidence.node = stated->node;
        evidence.account =
            stated->headline.empty() ? std::nullopt : std::optional(stated->headline);
    } else if (std::ranges::none_of(candidates.checks, is_seen_by_clients)) {
        stated = triage::nearest_violation(candidates);
    } else {
        stated = &*std::ranges::find_if(candidates.checks, is_seen_by_clients);
    }
    results.cause = triage::headline_of(candidates, events, evidence);
    if (stated != nullptr && results.cause) {
        results.cause->check = stated->name;
        std::ranges::stable_partition(results.reasons, [stated](const std::string& reason) {
            return reason == stated->name + ": " + stated->reason;
        });
    }
}

void name_necessary_faults(Results& results) {
    constexpr std::size_t classes_max = 3;
    std::set<std::string> classes;
    for (const auto& [name, summary] : results.faults) {
        if (summary.injected > 0) {
            classes.insert(name);
        }
    }
    if (results.cause && !classes.empty() && classes.size() <= classes_max) {
        results.cause->sentence +=
            fmt::format(" (shrinking could not remove: {})", fmt::join(classes, ", "));
    }
}

}  // namespace squall::harness::experiment
