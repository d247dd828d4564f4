#include "harness/judge/trial_verdict.hpp"

namespace squall::harness {

TrialVerdict trial_verdict(const Results& results, const std::string& check) {
    if (check.empty()) {
        return results.verdict == RunVerdict::invalid ? TrialVerdict::failed
               : results.verdict == RunVerdict::valid ? TrialVerdict::passed
                                                      : TrialVerdict::inconclusive;
    }
    bool judged = false;
    // A void run has no coverage check, and a run that ended at a violation has an idle one.
    bool covered = false;
    bool complete = !results.interrupted_after;
    for (const checker::Check& each : results.checks) {
        const bool violated = each.verdict == checker::Verdict::invalid;
        if (violated && each.name == check) {
            return TrialVerdict::failed;
        }
        const bool holds = each.verdict == checker::Verdict::valid && !each.idle;
        judged = judged || (holds && each.name == check);
        covered = covered || (holds && each.name == "coverage");
        complete = complete && !(violated && (each.name == "no-crash" || each.name == "progress"));
    }
    return judged && covered && complete ? TrialVerdict::passed : TrialVerdict::inconclusive;
}

}  // namespace squall::harness
