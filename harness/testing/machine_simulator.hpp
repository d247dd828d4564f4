// One seed of a state machine test: its plan, and the executor of that plan and of the smaller ones
// that shrinking derives from it.
#pragma once

#include <cstdint>
#include <string>

#include "harness/campaign/executor.hpp"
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
    /// deterministic may pass by chance, so a run with traces is repeated a few times until it
    /// fails.
    [[nodiscard]] harness::campaign::Trial run(
        const harness::Plan& plan, const harness::campaign::TrialOptions& options) override;

    [[nodiscard]] bool deterministic() const override { return true; }

  private:
    [[nodiscard]] harness::campaign::Trial run_once(const harness::Plan& plan, bool traces) const;

    const StateMachineTest& test_;
    harness::Plan plan_;
    Inputs inputs_;
};

}  // namespace squall::testing
