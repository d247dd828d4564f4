// A failure that only the patch has shown, examined by the runs that follow it. Unlike
// `confirm` it runs nothing itself, so all clusters keep working in parallel.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "harness/jobs/compare/decider.hpp"
#include "harness/verdict/judge/trial_verdict.hpp"

namespace squall::harness::compare::work {

class Suspicion {
  public:
    /// `alpha` is the error rate of the test for a liveness failure.
    Suspicion(std::string check, double alpha)
        : found_{.check = std::move(check), .tier = Tier::processes, .alpha_around = alpha} {}

    [[nodiscard]] bool of_liveness() const { return kind_of(found_.check) == FindingKind::service; }

    [[nodiscard]] const Confirmation& found() const { return found_; }

    /// A base with defects probably has rare ones, too, so that a few repeats may be chance.
    void distrust_base() { found_.again_min = 8; }

    /// The base's run of the plan that raised the suspicion.
    void add_first(TrialVerdict base) {
        found_.base_runs += base == TrialVerdict::inconclusive ? 0U : 1U;
        found_.base_failed += base == TrialVerdict::failed ? 1U : 0U;
    }

    /// `repeat`: the plan was chosen because the patch had failed it.
    void add(BaseRun pairing, bool repeat, TrialVerdict base, TrialVerdict patch) {
        if (of_liveness() && repeat && pairing == BaseRun::planned &&
            base != TrialVerdict::inconclusive && patch != TrialVerdict::inconclusive) {
            add_around(found_, patch == TrialVerdict::failed, base == TrialVerdict::failed);
        } else {
            add_first(base);
        }
        // A failure of the patch alone is no repeat, because the base had no equal chance.
        const bool failed = patch == TrialVerdict::failed;
        if (patch == TrialVerdict::passed || (failed && pairing == BaseRun::planned)) {
            ++found_.patch_runs;
            found_.patch_again += failed ? 1U : 0U;
        }
    }

    /// Returns whether more runs are needless. If both sides had the bug, each repeat would
    /// have been the base's with probability 1/2.
    [[nodiscard]] bool settled() const {
        constexpr std::uint64_t enough = 3;
        constexpr std::uint64_t pairs_max = 40;
        if (of_liveness()) {
            // Until the base fails too, the patch cannot pass, so there is no reason to give up.
            return convicts(found_.around, found_.alpha_around) ||
                   (found_.base_failed > 0 && !worth_going_on(found_, enough, pairs_max));
        }
        return found_.base_failed > 0 ||
               (found_.patch_again >= std::max(enough, found_.again_min) &&
                found_.base_runs >= enough);
    }

  private:
    Confirmation found_;
};

}  // namespace squall::harness::compare::work
