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
        found_.patch_runs += patch == TrialVerdict::inconclusive ? 0U : 1U;
        found_.patch_again += patch == TrialVerdict::failed ? 1U : 0U;
        if (pairing == BaseRun::planned && base == TrialVerdict::passed &&
            patch == TrialVerdict::failed) {
            ++fair_repeats_;
        }
    }

    /// Returns whether more runs are needless. If both sides had the bug, each fair repeat would
    /// have been the base's with probability 1/2.
    [[nodiscard]] bool settled() const {
        constexpr std::uint64_t enough = 3;
        return found_.base_failed > 0 || fair_repeats_ >= enough;
    }

  private:
    Confirmation found_;
    std::uint64_t fair_repeats_ = 0;
};

}  // namespace squall::harness::compare::work
