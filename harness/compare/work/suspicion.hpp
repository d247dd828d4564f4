// A safety violation that only the patch has shown, examined by the runs that follow it. Unlike
// `confirm` it runs nothing itself, so all clusters keep working in parallel.
#pragma once

#include <optional>
#include <string>

#include "harness/compare/decider.hpp"
#include "harness/judge/trial_verdict.hpp"

namespace squall::harness::compare::work {

class Suspicion {
  public:
    explicit Suspicion(std::string check)
        : found_{.check = std::move(check), .tier = Tier::processes} {}

    [[nodiscard]] const Confirmation& found() const { return found_; }

    /// The base's run of the plan that raised the suspicion.
    void add_first(TrialVerdict base) {
        found_.base_runs += base == TrialVerdict::inconclusive ? 0U : 1U;
        found_.base_failed += base == TrialVerdict::failed ? 1U : 0U;
    }

    void add(BaseRun pairing, TrialVerdict base, TrialVerdict patch) {
        add_first(base);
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
        return found_.base_failed > 0 ||
               (found_.patch_again >= enough && found_.base_runs >= enough);
    }

  private:
    Confirmation found_;
};

}  // namespace squall::harness::compare::work
