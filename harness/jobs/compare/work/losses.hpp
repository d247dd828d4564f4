// Finds capabilities that work on the base and not with the patch. Faults can make either side miss
// a request, so an ordinary pair only raises the suspicion, and new pairs without faults decide.
#pragma once

#include <array>
#include <cstdint>

#include "harness/jobs/compare/capabilities.hpp"
#include "harness/jobs/compare/work/confirm.hpp"

namespace squall::harness::compare::work {

struct SuspectedLoss {
    std::size_t capability = 0;  ///< Index into `capabilities`.
    Plan plan;                   ///< From `calm_plan`.
};

/// Watches the pairs of one tier.
class LossWatch {
  public:
    /// Returns the losses in this pair that are worth examining. Chance causes many, so their share
    /// decreases.
    [[nodiscard]] std::vector<SuspectedLoss> add(const CompareSession& session,
                                                 const PairOutcome& pair,
                                                 const Plan& plan,
                                                 const campaign::Trial& base,
                                                 const campaign::Trial& patch);

  private:
    std::array<std::uint64_t, capabilities.size()> losses_{};
    std::array<std::uint64_t, capabilities.size()> requests_{};  ///< In pairs that differ.
};

/// Stores both runs of a pair that violates no check, as the failure that is described.
void keep_loss_example(CompareSession& session,
                       KeptFailure failure,
                       campaign::Trial& base,
                       campaign::Trial& patch);

/// Runs the plan with new seeds on both sides, and reports to the session's decider. Keeps an
/// example of a proven loss as a failure.
void examine_loss(CompareSession& session, const SideExecutors& sides, const SuspectedLoss& loss);

}  // namespace squall::harness::compare::work
