// One seed of a state machine test: its plan, and the executor of that plan and of the smaller ones
// that shrinking derives from it.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/testing/state_machine_test.hpp"
#include "harness/testing/texts.hpp"

namespace squall::testing {

class MachineSimulator final : public harness::campaign::Executor {
  public:
    /// `test` outlives the object. Reports name the shell command `repeat`. Throws what the test's
    /// generators throw.
    MachineSimulator(const StateMachineTest& test, std::uint64_t seed, const std::string& repeat);

    [[nodiscard]] const harness::Plan& plan() const { return plan_; }

    /// Traces are wanted only for the report of a failure. A state machine that is not
    /// deterministic may pass that run by chance; the plan's earlier failure then takes its place.
    [[nodiscard]] harness::campaign::Trial run(
        const harness::Plan& plan, const harness::campaign::TrialOptions& options) override;

    [[nodiscard]] bool deterministic() const override { return true; }

  private:
    const StateMachineTest& test_;
    harness::Plan plan_;
    Inputs inputs_;
    /// The latest run that violated each check.
    std::map<std::string, harness::experiment::SimulatedRun> failures_;
};

}  // namespace squall::testing
