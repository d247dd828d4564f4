// The search samples a service's settings and times its faults by them, so both sides must follow.
#pragma once

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/compare/work/options.hpp"
#include "harness/jobs/compare/work/sides.hpp"

namespace squall::harness::compare::work {

/// Returns whether the sides are services that can share sampled settings. They cannot if a command
/// replaces the definition's arguments, or if a sample could hide their difference.
[[nodiscard]] bool share_samples(const CompareOptions& options, const ComparedSides& sides);

/// Returns the side with the settings that were sampled for `plan`.
[[nodiscard]] campaign::NodeProgram with_samples(campaign::NodeProgram side,
                                                 const Plan& like,
                                                 const Plan& plan);

/// The real processes of one side.
class SideProcesses final : public campaign::Executor {
  public:
    /// `sides` must outlive it.
    SideProcesses(const ComparedSides& sides, bool patch)
        : sides_(sides), side_(patch ? sides.real_patch : sides.real_base) {}

    [[nodiscard]] campaign::Trial run(const Plan& plan,
                                      const campaign::TrialOptions& options) override {
        return processes(plan).run(plan, options);
    }

    [[nodiscard]] bool deterministic() const override { return false; }

    void prepare(const Plan& plan) override { processes(plan).prepare(plan); }

    [[nodiscard]] std::vector<std::string> command(const Plan& plan) const override {
        return processes(plan).command(plan);
    }

  private:
    [[nodiscard]] campaign::Processes processes(const Plan& plan) const {
        return campaign::Processes(
            sides_.sampled && sides_.like ? with_samples(side_, *sides_.like, plan) : side_);
    }

    const ComparedSides& sides_;
    const campaign::NodeProgram& side_;
};

/// The same programs in the simulator. Allows concurrent calls.
class SideEmulator final : public campaign::Executor {
  public:
    /// `sides` must outlive it.
    SideEmulator(const ComparedSides& sides, bool patch)
        : sides_(sides), side_(patch ? sides.real_patch : sides.real_base) {}

    [[nodiscard]] campaign::Trial run(const Plan& plan,
                                      const campaign::TrialOptions& options) override {
        const bool sampled = sides_.sampled && sides_.like;
        return simulator_.run(
            (sampled ? with_samples(side_, *sides_.like, plan) : side_).applied_to(plan), options);
    }

    [[nodiscard]] bool deterministic() const override { return true; }

  private:
    const ComparedSides& sides_;
    const campaign::NodeProgram& side_;
    campaign::Simulator simulator_{campaign::short_run_budget};
};

}  // namespace squall::harness::compare::work
