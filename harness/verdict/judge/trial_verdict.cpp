#include "harness/verdict/judge/trial_verdict.hpp"

#include <algorithm>

#include "checker/coverage.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness {

namespace {

bool covers(const Results& results, const FaultClassSet& needed) {
    // A correct system may leave all of a few listed operations unanswered, for example on a node
    // that is cut off. Its final reads show that it serves.
    const Plan& plan = results.plan;
    const bool served = plan.operations ? plan.operations->empty() ||
                                              results.operations.ok + results.final_reads.ok > 0
                                        : results.operations.ok >= answers_wanted(plan);
    return served && std::ranges::includes(effective_classes(results), needed);
}

}  // namespace

FaultClassSet effective_classes(const Results& results) {
    FaultClassSet classes;
    if (results.basis && served_too_little(results.plan, results.basis->serving)) {
        return classes;
    }
    for (const auto& [name, fault] : results.faults) {
        if (results.plan.faults_wait ? fault.effect.contains(std::string(checker::while_serving))
                                     : checker::took_effect(fault.effect)) {
            classes.insert(name);
        }
    }
    return classes;
}

TrialVerdict trial_verdict(const Results& results,
                           const std::string& check,
                           const std::optional<FaultClassSet>& needed) {
    if (check.empty()) {
        return results.verdict == RunVerdict::invalid ? TrialVerdict::failed
               : results.verdict == RunVerdict::valid ? TrialVerdict::passed
                                                      : TrialVerdict::inconclusive;
    }
    bool judged = false;
    bool covered = false;  // A void run has no coverage check.
    bool complete = !results.interrupted_after && !results.ended_at_violation &&
                    results.verdict != RunVerdict::void_run;
    for (const checker::Check& each : results.checks) {
        const bool violated = each.verdict == checker::Verdict::invalid;
        if (violated && each.name == check) {
            return TrialVerdict::failed;
        }
        const bool holds = each.verdict == checker::Verdict::valid && !each.idle;
        judged = judged || (holds && each.name == check);
        covered =
            covered || (each.name == "coverage" && (holds || (needed && covers(results, *needed))));
        complete = complete && !(violated && (each.name == "no-crash" || each.name == "progress"));
        complete = complete && each.name != capabilities_check;
    }
    return judged && covered && complete ? TrialVerdict::passed : TrialVerdict::inconclusive;
}

}  // namespace squall::harness
